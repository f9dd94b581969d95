import { type NodeId } from '@concordat/protocol';
import { type AttackedSwarm } from './attacked-swarm';

interface MemberHealth {
  readonly status: string;
  readonly leader_node?: NodeId;
}

/** Returns the health of a member, or undefined if it does not respond. */
export async function healthOf({ bus, subjects }: AttackedSwarm, nodeId?: NodeId): Promise<MemberHealth | undefined> {
  const reply = await bus
    .request(subjects.api('health', nodeId), Buffer.from('{}'), { timeoutMs: 1_000 })
    .catch(() => undefined);
  if (reply === undefined || reply.error !== undefined) return undefined;
  return JSON.parse(Buffer.from(reply.bytes).toString()) as MemberHealth;
}
