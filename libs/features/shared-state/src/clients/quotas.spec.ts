import { portableHash } from '@concordat/protocol';
import { BOUNDS } from '../limits';
import { provenEntry, proveKey } from '../proven';
import type { StateRequest } from '../requests';
import { basisIn, delegation, idOf, upgradedBasis } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import { ASK } from '../testing/ticket-bench';
import { TICKET_BOUNDS } from '../tickets/bounds';
import { splitArguments } from '../tickets/split-arguments';
import { POOL } from './types';

let bench: ClientBench;
let serial = 0;
beforeEach(() => (bench = new ClientBench({ budget: null })));

const GROW = {
  bytes: () => ({ op: 'put', key: `k${serial++}`, value: 'x'.repeat(10_000) }),
  keys: () => ({ op: 'put', key: `k${serial++}`, value: '' }),
  leases: () => ({ op: 'grant', ttl_ms: 1000 }),
  tickets: () => ({ ...ASK, key: `k${serial++}` }),
} satisfies Record<string, () => StateRequest>;
type Held = keyof typeof GROW;
const RESOURCES = Object.keys(GROW) as Held[];
const roomFor = (count: number, resource: Held) => ({ [resource]: resource === 'bytes' ? count * 12_000 : count });

/** Adds items until one is refused. Returns the failure and the number of added items. */
function fill(caller: string, resource: Held, fields = {}) {
  for (let count = 0; count < 20; count++) {
    const result = bench.run(caller, { ...GROW[resource](), ...fields });
    if (result.error !== undefined) return { ...result, count };
  }
  return undefined;
}

describe.each(RESOURCES)('the quota of %s', (limit) => {
  it('stops a client and its session keys, but no other client', () => {
    bench.admit('n0', 'eve', { quota: roomFor(2, limit) });
    bench.admit('n0', 'dan');
    expect(fill('session', limit, { as: delegation('eve', 'session') })).toMatchObject({
      error: 'STATE_FULL',
      limit,
      holder: 'n0/eve',
      count: 2,
    });
    expect(fill('eve', limit)?.count).toBe(0);
    expect(bench.run('dan', GROW[limit]()).error).toBeUndefined();
    bench.admit('n0', 'eve', { quota: roomFor(3, limit) });
    expect(fill('eve', limit)?.count).toBe(1);
  });

  it("divides a party's share, and stops all its callers at that share", () => {
    bench = new ClientBench({ budget: null }, upgradedBasis());
    bench.run('operator', { op: 'set_share', party: 'n0', ...roomFor(4, limit) });
    bench.admit('n0', 'dan');
    bench.admit('n0', 'eve', { quota: roomFor(100, limit) });
    expect(fill('dan', limit)).toMatchObject({ holder: 'n0/dan', count: 1 });
    expect(fill('n0', limit)).toMatchObject({ holder: 'n0', count: 2 });
    expect(fill('eve', limit)).toMatchObject({ holder: 'n0', count: 1 });
    for (const other of ['n1', 'stranger']) expect(bench.run(other, GROW[limit]()).error).toBeUndefined();
  });

  it('stops all keys that nobody admitted together, but not the operators', () => {
    bench.run('operator', { op: 'set_share', party: POOL, ...roomFor(4, limit) });
    bench.admit('n0', 'dan');
    expect(fill('eve', limit)).toMatchObject({ holder: POOL, limit, count: 4 });
    expect(fill('fay', limit)?.count).toBe(0);
    for (const other of ['dan', 'n0', 'operator']) expect(bench.run(other, GROW[limit]()).error).toBeUndefined();
  });
});

describe('the shares', () => {
  it('of a new swarm leave room for tickets before any client is admitted', () => {
    bench.run('operator', { op: 'set_limits', bytes: 16_000 });
    for (const size of [3000, 200, 0]) fill('eve', 'bytes', { value: 'x'.repeat(size) });
    expect(bench.put('eve', 'one more').error).toBe('STATE_FULL');
    expect(bench.ask().error).toBeUndefined();
  });

  it('of a new swarm divide the limits from the first admission on', () => {
    expect(bench.share(POOL)?.max).toEqual({ bytes: 2 ** 30 });
    bench.admit('n0', 'ann');
    expect(bench.share(POOL)?.max).toEqual({
      bytes: 240 * 2 ** 20,
      keys: 500_000,
      leases: 5000,
      tickets: 5000,
      records: 4687,
    });
    expect(bench.share('n3')?.max).toEqual({
      bytes: 180 * 2 ** 20,
      keys: 375_000,
      leases: 3750,
      tickets: 3750,
      records: 3515,
      clients: 25_000,
    });
  });

  it.each([
    [4, 11.25],
    [5, 120],
  ])(
    'of a swarm that was founded with protocol %i give a client %d MiB, also after an upgrade',
    (protocol, mebibytes) => {
      bench = new ClientBench({}, basisIn(protocol));
      bench.admit('n0', 'ann');
      bench.upgrade();
      const { clients } = bench.state;
      expect(clients.quotas(clients.get('n0/ann'))[0]?.max).toMatchObject({ bytes: mebibytes * 2 ** 20, keys: 93_750 });
    },
  );

  it('of an upgraded swarm are unlimited until the operators turn them on', () => {
    bench = new ClientBench({}, upgradedBasis());
    bench.admit('n0', 'ann');
    expect([bench.share(POOL)?.max, bench.share('n0')?.max]).toEqual([{}, { clients: 25_000 }]);
    bench.run('operator', { op: 'set_access', default_shares: true });
    expect(bench.share('n0')?.max.leases).toBe(3750);
  });

  it('never add up to more than the limits', () => {
    bench.admit('n0', 'ann');
    bench.run('operator', { op: 'set_share', party: 'n0', leases: 16_000 });
    expect(bench.state.clients.quotas().map(({ max }) => max.leases)).toEqual([16_000, 1000, 1000, 1000, 1000]);
    expect(bench.run('operator', { op: 'set_share', party: 'n1', leases: 4001 }).error).toBe('INVALID_FIELD');
    expect(bench.run('operator', { op: 'set_limits', leases: 15_999 }).error).toBe('INVALID_FIELD');
    bench.run('operator', { op: 'set_share', party: 'n0', leases: null });
    expect(bench.run('operator', { op: 'set_limits', leases: 15_999 }).error).toBeUndefined();
  });

  it('leave out what a departed party still holds', () => {
    bench.admit('n0', 'ann', { quota: { keys: 16 } });
    fill('ann', 'keys');
    bench.run('operator', { op: 'set_limits', keys: 32 });
    bench.nextEpoch(['n1', 'n2', 'n3', 'n4']);
    expect(bench.state.clients.quotas().map(({ max }) => max.keys)).toEqual([3, 3, 3, 3, 0, 4]);
  });
});

describe("a client's holdings", () => {
  const large = (text: string) =>
    splitArguments(portableHash, { op: 'ask', kind: 'pay', key: 'large', cost_max: 0 }, JSON.stringify(text));

  it('include the keys that it wrote last', () => {
    bench.admit('n0', 'ann', { quota: { keys: 1 } });
    bench.admit('n1', 'bob');
    for (const key of ['a', 'b']) bench.put('bob', key);
    expect(['a', 'a', 'b'].map((key) => bench.put('ann', key).error)).toEqual([undefined, undefined, 'STATE_FULL']);
    expect(bench.heldBy('bob')?.keys).toBe(1);
    const swap = [
      { op: 'delete', key: 'a' },
      { op: 'put', key: 'c', value: '' },
    ] as const;
    expect(bench.run('ann', { op: 'txn', then: swap }).error).toBeUndefined();
    expect(bench.heldBy('ann')?.keys).toBe(1);
  });

  it.each(['', 'ÿ', 'x'.repeat(BOUNDS.valueBytes)])('do not show in a value, comparison or proof (%#)', (value) => {
    const key = 'k'.repeat(BOUNDS.keyBytes);
    bench.admit('n0', 'ann');
    bench.put('ann', key, value);
    const version = bench.state.commit()!;
    expect(provenEntry(portableHash, version.digest, key, proveKey(version, key))).toMatchObject({ value });
    expect(bench.run('ann', { op: 'txn', if: [{ key, value }] })).toMatchObject({ succeeded: true });
  });

  it('do not change when items from before its admission end, or when an abandoned upload expires', () => {
    const { revision: lease } = bench.run('agent', GROW.leases());
    bench.run('agent', { op: 'put', key: 'old', value: 'v', lease });
    const ticket = bench.ticketIn('asked');
    bench.admit('n0', 'agent');
    bench.run('agent', large('x'.repeat(20_000)).uploads[0]!);
    bench.run('agent', { op: 'revoke', lease });
    bench.revoke(ticket);
    bench.time += TICKET_BOUNDS.uploadMs;
    bench.ask({}, 'eve');
    expect(bench.heldBy('agent')).toEqual({ bytes: 0, keys: 0, leases: 0, tickets: 0, clients: 0 });
  });

  it('include the values of its locks', () => {
    bench.admit('n0', 'ann', { quota: { bytes: 1000 } });
    const { revision: lease } = bench.run('ann', GROW.leases());
    expect(bench.run('ann', { op: 'acquire', name: 'a', lease, value: 'x'.repeat(1000) }).holder).toBe('n0/ann');
  });

  it('include its uploads, and each use of a repeated part', () => {
    const { ask, uploads } = large('x'.repeat(100_000));
    bench.admit('n0', 'eve', { quota: { bytes: 1000 } });
    expect(bench.run('eve', uploads[0]!).holder).toBe('n0/eve');
    bench.admit('n0', 'eve', { quota: { bytes: 50_000 } });
    for (const upload of uploads) bench.run('eve', upload);
    expect(bench.run('eve', ask).holder).toBe('n0/eve');
  });

  it('account for every byte that it adds, and return to zero', () => {
    bench.admit('n0', 'agent');
    bench.admit('n1', 'eve');
    const pool = bench.share(POOL);
    const leases = ['agent', 'eve'].map((client) => {
      const { revision: lease } = bench.run(client, { op: 'grant', ttl_ms: 1000, unordered: true });
      bench.run(client, { op: 'put', key: 'shared', value: client, lease });
      bench.run(client, { op: 'acquire', name: 'deploy', lease });
      bench.run('n2', { op: 'expire', leases: [[lease, 0]], epoch: 0 });
      return lease;
    });
    const refused = bench.ticketIn('refused', { key: 'again' });
    bench.expire(bench.ask({ key: 'again', again: refused }, 'eve').ticket!.id);
    const { ask, uploads } = large('x'.repeat(20_000));
    for (const upload of uploads) bench.run('agent', upload);
    expect(bench.share(POOL)).toEqual(pool);
    bench.revoke(bench.run('agent', ask).ticket!.id);
    for (const lease of leases) bench.run('operator', { op: 'revoke', lease });
    bench.time += 60_000;
    for (const key of ['a', 'b']) bench.ask({ key }, 'n3');
    for (const client of ['agent', 'eve'])
      expect(bench.heldBy(client)).toEqual({ bytes: 0, keys: 0, leases: 0, tickets: 0, clients: 0 });
    expect(bench.share(POOL)).toEqual(pool);
    expect(bench.run('eve', { op: 'get_quotas', client: idOf('eve') })).toMatchObject({
      quotas: [{ holder: 'n1/eve' }],
    });
  });
});
