import {
  decodeFrame,
  decodePayload,
  isRejection,
  portableHash,
  subjectsOf,
  wireLimits,
  type Genesis,
} from '@concordat/protocol';
import { until } from '@concordat/until';
import { connect } from 'nats';

/** Resolves when the last STATUS of every member announces the quiet interval. */
export async function untilQuiet(servers: string, { swarm, table }: Genesis): Promise<void> {
  const connection = await connect({ servers });
  const limits = wireLimits(table);
  const announcing = new Set<string>();
  for (const { nodeId } of table.members)
    connection.subscribe(subjectsOf(swarm).consensus(nodeId, 'status'), {
      callback: (_, { data }) => {
        const frame = decodeFrame(data, limits);
        const message = isRejection(frame) ? frame : decodePayload(portableHash, frame, limits);
        if ('quietIntervalMs' in message) announcing.add(nodeId);
        else announcing.delete(nodeId);
      },
    });
  try {
    await until('the swarm is quiet', () => announcing.size === table.members.length);
  } finally {
    await connection.close();
  }
}
