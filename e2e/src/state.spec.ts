import {
  type Change,
  connect,
  type ConnectOptions,
  type SwarmClient,
  type SwarmState,
  UnprovenError,
} from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { LyingProxy } from './testing/lying-proxy';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

const CHECKPOINT_INTERVAL = 8;
const SNAPSHOT_GAP = 24;
/** Long enough for a slow machine to renew a lease. One test waits this long for a lease to expire. */
const LEASE_MS = 10_000;

async function first(count: number, changes: AsyncIterable<Change>): Promise<string[]> {
  const seen: string[] = [];
  for await (const { kind, key } of changes) if (seen.push(`${kind} ${key}`) === count) break;
  return seen;
}

describe('the key-value and lock store of a running swarm', () => {
  let swarm: Swarm;
  const clients: SwarmClient[] = [];

  beforeAll(async () => {
    swarm = await Swarm.start({
      checkpointInterval: CHECKPOINT_INTERVAL,
      environment: { SNAPSHOT_GAP: String(SNAPSHOT_GAP) },
    });
  });
  afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));
  afterAll(() => swarm.stop());

  const urls = (): string[] => swarm.members.map(({ url }) => url);
  async function stateOf(options: Partial<ConnectOptions> = {}): Promise<SwarmState> {
    const client = await connect({ servers: urls(), genesis: genesisToJson(swarm.genesis), ...options });
    clients.push(client);
    return client.state;
  }

  describe.each<[string, () => Partial<ConnectOptions>]>([
    ['HTTP', () => ({})],
    ['NATS', () => ({ servers: swarm.nats.url })],
    ['HTTP without a genesis', () => ({ genesis: undefined, unverified: true })],
    [
      'NATS without a genesis',
      () => ({ servers: swarm.nats.url, swarm: swarm.genesis.swarm, genesis: undefined, unverified: true }),
    ],
  ])('over %s', (way, options) => {
    it('creates, conditionally updates, reads and watches keys', async () => {
      const state = await stateOf(options());
      const [a, b] = [`${way}/a`, `${way}/b`];
      const after = (await state.list(way)).revision;
      const revision = await state.create(a, 'ü');
      await expect(state.create(a, 'again')).rejects.toMatchObject({
        code: 'CONFLICT',
        entry: { value: 'ü', revision },
      });
      const large = 'x'.repeat(64 * 1024);
      const atLeast = await state.update(a, large, revision);
      expect((await state.get(a, { atLeast })).entry).toMatchObject({ value: large, version: 2 });
      const moved = await state.txn({ if: [{ key: a, version: 2 }], then: [{ op: 'put', key: b, value: 'b' }] });
      expect(await state.list(`${way}/`, { keysOnly: true, atLeast: moved.revision })).toMatchObject({
        entries: [{ key: a, value: '' }, { key: b }],
      });
      expect(await state.deletePrefix(`${way}/`)).toMatchObject({ deleted: 2 });
      expect((await state.get(a)).entry).toBeNull();
      expect(await first(5, state.watch(`${way}/`, { after }))).toEqual([
        `put ${a}`,
        `put ${a}`,
        `put ${b}`,
        `delete ${a}`,
        `delete ${b}`,
      ]);
    });

    it('passes a released lock to the next waiter with a higher fencing token', async () => {
      const [one, other] = [await stateOf(options()), await stateOf(options())];
      const held = await one.elect(way, 'one');
      await expect(other.lock(way, { waitMs: 0 })).rejects.toMatchObject({ code: 'LOCK_TIMEOUT' });
      const next = other.lock(way);
      await until('the other waits', async () => ((await one.holders(way)).waiting === 1 ? true : undefined));
      expect((await other.holders(way)).holders).toEqual([
        { lease: held.lease, owner: one.id ?? '', value: 'one', fence: held.fence },
      ]);
      await held.release();
      await using second = await next;
      expect(second.fence).toBeGreaterThan(held.fence);
    });
  });

  it("lets two clients with the same identity attach entries to one lease, and deletes the entries when the lease's creator closes", async () => {
    const { privateKey } = swarm.operator;
    const [one, other, stranger] = [await stateOf({ privateKey }), await stateOf({ privateKey }), await stateOf()];
    await one.setNamespace('ours/', []);
    const lease = await one.lease(LEASE_MS);
    await Promise.all(
      Array.from({ length: 200 }, (_, n) => (n % 2 === 0 ? one : other).put(`ours/${n}`, '', { lease })),
    );
    await expect(stranger.put('ours/0', '')).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
    // Create a second lease with the same TTL, do not renew it, and wait until it expires. The first lease is renewed,
    // so it must still exist then.
    const { body } = await swarm.member(0).post('/api/v1/state/grant', { ttl_ms: LEASE_MS });
    await swarm.member(0).post('/api/v1/state/put', { key: 'unkept', value: '', lease: body['lease'] });
    expect(await first(2, stranger.watch('unkept', { after: Number(body['revision']) }))).toContain('delete unkept');
    expect([lease.signal.aborted, (await stranger.list('ours/')).entries.length]).toEqual([false, 200]);
    await clients[0]?.close();
    expect((await stranger.list('ours/')).entries).toEqual([]);
  });

  it("has clients reject a Byzantine member's forged proof that a key has another value or does not exist", async () => {
    const liar = await LyingProxy.before(swarm.member(1).url);
    try {
      const honest = await stateOf();
      const proven = { read: 'proven', atLeast: await honest.put('budget', 'one hundred') } as const;
      await swarm.decideEverywhere('catch up');
      const [there, absent] = [await honest.get('budget', proven), await honest.get('budgets', proven)];
      expect([there.entry?.value, absent.entry]).toEqual(['one hundred', null]);
      const forged = there.proof?.pages.map((page) =>
        Buffer.from(
          Buffer.from(page, 'base64url').toString('latin1').replace('one hundred', 'one million'),
          'latin1',
        ).toString('base64url'),
      );
      expect(forged).not.toEqual(there.proof?.pages);
      liar.lie = () => ({
        ...there,
        entry: { ...there.entry, value: 'one million' },
        proof: { ...there.proof, pages: forged },
      });
      const [alone, withOthers] = [
        await stateOf({ servers: liar.url }),
        await stateOf({ servers: [liar.url, ...urls()] }),
      ];
      await expect(alone.get('budget', proven)).rejects.toThrow(UnprovenError);
      liar.lie = () => ({ ...absent, proof: { ...there.proof, pages: [] } });
      await expect(alone.get('budget', proven)).rejects.toThrow(UnprovenError);
      const before = liar.answered;
      expect((await withOthers.get('budget', proven)).entry?.value).toBe('one hundred');
      expect(liar.answered).toBe(before + 1);
    } finally {
      liar.stop();
    }
  });

  it("has all keys after a member's state transfer, and after all members restart", async () => {
    const [state, away] = [await stateOf(), swarm.member(3)];
    await away.end('SIGKILL');
    const keys = Array.from({ length: 8 * SNAPSHOT_GAP }, (_, n) => `kept/${100 + n}`);
    const watched = first(keys.length + 1, state.watch('kept/', { after: (await state.list('kept/')).revision }));
    let atLeast = 0;
    for (const key of keys) atLeast = await state.put(key, key.repeat(20));
    const keysAt = async (url: string): Promise<string[]> =>
      (await (await stateOf({ servers: url })).list('kept/', { read: 'any', atLeast })).entries.map(({ value }) =>
        value.slice(-8),
      );
    away.start();
    expect(await keysAt(away.url)).toEqual(keys);
    expect(await metric(away, 'consensus_snapshots_installed_total')).toBeGreaterThan(0);

    await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
    for (const member of swarm.members) member.start();
    await swarm.healthy();
    expect(await Promise.all(urls().map(keysAt))).toEqual(urls().map(() => keys));
    expect(await state.put('kept/last', '')).toBe(atLeast + 1);
    expect(await watched).toEqual([...keys, 'kept/last'].map((key) => `put ${key}`));
  });
});
