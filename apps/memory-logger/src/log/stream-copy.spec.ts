import { LogChain } from '@concordat/audit-log';
import { nativeHash } from '@concordat/crypto';
import { utf8Text } from '@concordat/protocol';
import { headers, NatsError } from 'nats';
import { StreamCopy, type StreamCopyOptions } from './stream-copy';

const chain = new LogChain(nativeHash);
const texts = [1, 2, 3].map((at) => chain.append({ kind: 'gap', from: at, through: at }, at, false));
const files = {
  ...{ chain, durableSize: texts.length },
  read: (from: number, limit: number) => Promise.resolve(texts.slice(from, from + limit)),
  nextIntact: (index: number) => index,
};

/**
 * Sets up a fake JetStream broker that rejects messages while `isAway` returns true, and that can lose its newest
 * messages.
 */
function copyOf(isAway: (index: number) => boolean) {
  const stored: { readonly subject: string; readonly data: Uint8Array; readonly header: ReturnType<typeof headers> }[] =
    [];
  const broker = { status: 'connected', reconnects: 0 };
  const publish = (subject: string, data: Uint8Array, { msgID }: { readonly msgID: string }): Promise<unknown> => {
    const { index } = JSON.parse(utf8Text(data)) as { readonly index: number };
    if (isAway(index)) return Promise.reject(new Error('503'));
    const header = headers();
    header.set('Nats-Msg-Id', msgID);
    return Promise.resolve({ seq: stored.push({ subject, data, header }) });
  };
  const info = () => Promise.resolve({ config: { num_replicas: 3 }, state: { first_seq: 1, last_seq: stored.length } });
  const getMessage = (
    _: string,
    query: { readonly last_by_subj?: string; readonly seq?: number },
  ): Promise<unknown> => {
    const { seq, last_by_subj: subject } = query;
    const found = seq === undefined ? stored.findLast((message) => message.subject === subject) : stored[seq - 1];
    return found === undefined ? Promise.reject(new NatsError('no message found', '404')) : Promise.resolve(found);
  };
  const streams = { info, getMessage, update: () => Promise.resolve({}) };
  const bus = {
    connection: { jetstreamManager: () => Promise.resolve({ streams }), jetstream: () => ({ publish }) },
    status: () => broker.status,
    stats: () => ({ reconnects: broker.reconnects }),
  };
  const options = { files, bus, identity: { nodeId: 'logger', genesis: { swarm: 'test' } } };
  const bounds = { ageMaxMs: 1, criticalAgeMaxMs: 1, bytesMax: 1 };
  const memory = new StreamCopy({ ...options, ...bounds } as unknown as StreamCopyOptions);
  const indexes = (): number[] => stored.map(({ data }) => (JSON.parse(utf8Text(data)) as { index: number }).index);
  return { memory, indexes, stored, broker };
}

it("the audit logger reports the log's JetStream copy as unconfirmed after a disconnect, and resends lost entries", async () => {
  const { memory, indexes, stored, broker } = copyOf(() => false);
  await memory.copy();
  expect([memory.missing, indexes()]).toEqual([undefined, [0, 1, 2]]);
  broker.status = 'disconnected';
  expect(memory.missing).toBe('the broker is unreachable');
  stored.length = 1;
  Object.assign(broker, { status: 'connected', reconnects: 1 });
  expect(memory.missing).toMatch('may have lost part of the copy');
  await memory.copy();
  expect([memory.missing, indexes()]).toEqual([undefined, [0, 1, 2]]);
});

it('the audit logger copies all log entries to JetStream although the broker first rejects one', async () => {
  let isAway = true;
  const { memory, indexes } = copyOf((index) => isAway && index === 0);
  await memory.copy();
  expect(memory.missing).toBe('503');
  isAway = false;
  for (let times = 0; times < 3; times++) await memory.copy();
  expect([memory.missing, new Set(indexes())]).toEqual([undefined, new Set([0, 1, 2])]);
});
