import { until } from '@concordat/until';
import type { Answer, Swarm } from './swarm';

/**
 * Waits until every member named in the response to a membership change is in the new epoch, and returns the swarm's
 * size and thresholds.
 */
export async function shapeOf(swarm: Swarm, { status, body }: Answer): Promise<unknown> {
  if (status !== 200 || body['status'] !== 'effective') throw new Error(JSON.stringify({ status, body }));
  const { effective_epoch: epoch, cluster_size: n, byzantine_threshold: f, quorum, current_nodes: nodes } = body;
  for (const node of nodes as string[]) {
    const member = swarm.named(node);
    await until(`${node} is in epoch ${String(epoch)}`, async () => {
      const { body: its } = await member.get('/api/v1/cluster/status');
      const same = its['total_nodes'] === n && its['byzantine_threshold'] === f && its['quorum'] === quorum;
      return its['epoch'] === epoch && same ? true : undefined;
    });
  }
  return { epoch, n, f, quorum };
}
