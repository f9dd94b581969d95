import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectBus, findNatsServer, type NatsBus, type NatsServer, startNatsServer } from '@concordat/nats';
import { type Committee, memberIndex, OBSERVER } from '@concordat/protocol';
import { until } from '@concordat/until';
import { FakeMember } from '../testing/fake-member';
import { DecisionStream, isTurnOf, rarelyWhileQuiet } from './decision-stream';

describe('the choice of members that publish a decision to the message broker', () => {
  it.each([
    [4, 1],
    [7, 2],
    [9, 2],
    [1, 0],
  ])('assigns f + 1 members to each decision, and spreads the work evenly (%i members, f = %i)', (n, f) => {
    const committee = { n, table: { f } } as unknown as Committee;
    const turns = Array.from({ length: n }, (_, self) =>
      Array.from({ length: n }, (__, sequence) => isTurnOf(memberIndex(self), committee, sequence)),
    );
    for (const own of turns) expect(own.filter(Boolean)).toHaveLength(f + 1);
    for (let sequence = 0; sequence < n; sequence++) expect(turns.filter((own) => own[sequence])).toHaveLength(f + 1);
    expect(isTurnOf(OBSERVER, committee, 0)).toBe(false);
  });
});

/**
 * A short request timeout. Requests sent while the broker is down get no response, and the default timeout would delay
 * the retry by 5 s.
 */
const IMPATIENT = { timeout: 500 };
/** The timeout for requests that must succeed at the first attempt. */
const PATIENT = { timeout: 60_000 };

describe('the JetStream stream of decisions', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-stream-'));
  const streams: DecisionStream[] = [];
  let broker: NatsServer;
  let bus: NatsBus;
  let troubles = 0;

  const start = (port?: number): Promise<NatsServer> => {
    const binary = findNatsServer(process.env);
    if (binary === undefined) throw new Error('these tests need nats-server: set NATS_SERVER_BIN');
    return startNatsServer({ binary, storeDir: folder, ...(port !== undefined && { port }) });
  };

  beforeAll(async () => {
    broker = await start();
    bus = await connectBus({ url: broker.url, name: 'stream', onStatus: () => undefined, onError: () => undefined });
  });
  afterAll(async () => {
    for (const stream of streams) stream.stop();
    await bus.close();
    await broker.stop();
    rmSync(folder, { recursive: true });
  });

  /** Starts a member that publishes its decisions to the stream. `self` is its index in the member table. */
  function publishing(self: number, member = new FakeMember(), waiting: Partial<typeof IMPATIENT> = {}): FakeMember {
    const { committee, decisions, genesis, live } = member;
    const port = { committee, decisions, genesis, live, self: memberIndex(self), state: () => member.state() };
    const logger = { warn: () => troubles++ };
    const connection = {
      jetstream: () => bus.connection.jetstream(waiting),
      jetstreamManager: () => bus.connection.jetstreamManager(waiting),
    } as NatsBus['connection'];
    const stream = new DecisionStream({
      bus: { connection, maxPayloadBytes: bus.maxPayloadBytes },
      member: port,
      bytesMax: 1 << 20,
      againAfterMs: 50 * (self + 1),
      logger,
    });
    streams.push(stream);
    stream.start();
    return member;
  }
  const propose = async (member: FakeMember, text: string): Promise<void> => {
    const value = new TextEncoder().encode(JSON.stringify(text));
    const fields = { category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
    await member.gateway.propose({ ...fields, value, timeoutMs: 1_000 });
    await new Promise((resolved) => setImmediate(resolved));
  };
  /** Waits until the stream contains `count` messages, then reads them as a late subscriber would. */
  async function read(count: number): Promise<{ readonly cursor: number; readonly decisions: { value: string }[] }[]> {
    const held = async (): Promise<number> => {
      const manager = await bus.connection.jetstreamManager(IMPATIENT);
      return (await manager.streams.info('decisions_fake')).state.messages;
    };
    await until(`${count} messages in the stream`, async () => (await held()) >= count);
    const consumer = await bus.connection.jetstream(PATIENT).consumers.get('decisions_fake');
    const frames = [];
    for await (const message of await consumer.fetch({ max_messages: count })) frames.push(message.json());
    return frames as Awaited<ReturnType<typeof read>>;
  }

  it('stores each decision once with several publishers, also after they restart', async () => {
    const members = [0, 1, 2].map((self) => publishing(self, new FakeMember(), PATIENT));
    const said = ['a', 'b', 'c', 'd', 'e', 'f'];
    for (const text of said.slice(0, 3)) for (const member of members) await propose(member, text);
    const first = await read(3);
    expect(first.map(({ cursor }) => cursor).sort()).toEqual([1, 2, 3]);
    for (const stream of streams.splice(0)) stream.stop();
    for (const text of said.slice(3, 5)) for (const member of members) await propose(member, text);
    for (const [self, member] of members.entries()) publishing(self, member, PATIENT);
    await read(5);
    for (const member of members) await propose(member, 'f');
    const all = (await read(6)).sort((a, b) => a.cursor - b.cursor);
    expect(all.map(({ cursor, decisions }) => [cursor, decisions[0]?.value])).toEqual(
      said.map((text, index) => [index + 1, text]),
    );
    expect(troubles).toBe(0);
  });

  it('is refilled with every decision after it is deleted on the broker', async () => {
    for (const stream of streams.splice(0)) stream.stop();
    const manager = await bus.connection.jetstreamManager(PATIENT);
    await manager.streams.delete('decisions_fake');
    const members = [0, 1, 2].map((self) => publishing(self));
    for (const member of members) await propose(member, 'before');
    await read(1);
    await manager.streams.delete('decisions_fake');
    for (let n = 0; n < 8; n++) for (const member of members) await propose(member, `meanwhile ${n}`);
    await eachOnce(9);
    expect(troubles).toBeGreaterThan(0);
  });

  /** Asserts that the stream contains each of `count` decisions exactly once, in any order. */
  async function eachOnce(count: number): Promise<void> {
    const all = await read(count);
    expect(all.map(({ cursor }) => cursor).sort((a, b) => a - b)).toEqual(
      Array.from({ length: count }, (_, n) => n + 1),
    );
    const { state } = await (await bus.connection.jetstreamManager(PATIENT)).streams.info('decisions_fake');
    expect(state.messages).toBe(count);
  }

  /** Simulates a power failure of the broker: kills it and restarts it from `copy`, so that later writes are lost. */
  async function losePower(copy: string): Promise<void> {
    const { port } = broker;
    await broker.stop('SIGKILL');
    rmSync(folder, { recursive: true });
    cpSync(copy, folder, { recursive: true });
    broker = await start(port);
  }

  it.each(['go on', 'are started again'])(
    'again contains every decision exactly once after the broker loses recent writes (the publishing members %s)',
    async (how) => {
      for (const stream of streams.splice(0)) stream.stop();
      const manager = await bus.connection.jetstreamManager(PATIENT);
      await manager.streams.delete('decisions_fake');
      const members = [0, 1, 2].map((self) => publishing(self, new FakeMember(), IMPATIENT));
      const decide = async (from: number, through: number): Promise<void> => {
        for (let n = from; n <= through; n++) for (const member of members) await propose(member, `${how} ${n}`);
        await eachOnce(through);
      };
      await decide(1, 90);
      const copy = mkdtempSync(join(tmpdir(), 'concordat-stream-copy-'));
      const { port } = broker;
      await broker.stop();
      cpSync(folder, copy, { recursive: true });
      broker = await start(port);
      await decide(91, 150);
      if (how === 'are started again') for (const stream of streams.splice(0)) stream.stop();
      await losePower(copy);
      if (how === 'are started again')
        for (const [self, member] of members.entries()) publishing(self, member, IMPATIENT);
      await eachOnce(150);
      await decide(151, 155);
      rmSync(copy, { recursive: true });
    },
  );
});

it("a member checks the broker's stream of decisions less often while idle, but checks promptly after a reconnect", () => {
  let turn = 0;
  const isDue = rarelyWhileQuiet(
    () => turn >= 2,
    () => (turn >= 20 ? 1 : 0),
  );
  const checked: number[] = [];
  for (; turn < 35; turn++) if (isDue()) checked.push(turn);
  expect(checked).toEqual([0, 1, 13, 20, 32]);
});
