import { DAY_MS, ZERO_DIGEST } from '@concordat/protocol';
import { basisIn, Bench, idOf } from '../testing/bench';
import { RetentionBench } from '../testing/retention-bench';
import { ASK, outcomeOf, TERMS, type Answer } from '../testing/ticket-bench';
import { callerIdOf } from '../tickets/partial';
import { RECORD_BYTES } from './key-records';
import { maximumAfter, withValue, type Maxima } from './maxima';

let bench: RetentionBench;
beforeEach(() => (bench = new RetentionBench()));

describe('a ticket that has run', () => {
  it.each(['done', 'failed'] as const)('tells a retry that it is %s after it has shrunk', (state) => {
    const id = bench.pay('a', {}, state);
    bench.pass(29);
    expect(bench.stored('a')).toBe('whole');
    bench.pass(1);
    expect(bench.ask({ key: 'a' })).toMatchObject({ repeated: true, ticket: { id, state, partial: 'shrunk' } });
    expect(bench.state.tickets.registry.open.size).toBe(0);
  });

  it('keeps its key from other actions, and from `again`, after it has shrunk', () => {
    const again = bench.pay('a');
    bench.pass(30);
    const retries = [{ arguments: '{"amount":91}' }, { resource: 'shop' }, { again }];
    expect(retries.map((fields) => bench.ask({ key: 'a', ...fields }).error)).toEqual([
      'KEY_REUSED',
      'KEY_REUSED',
      'WRONG_STATE',
    ]);
    bench.policy({ kinds: ['pay', 'refund'] });
    expect(outcomeOf(bench.ask({ key: 'a', kind: 'refund' }))).toBe('granted');
  });

  it('tells its executor the outcome after it has shrunk, but only for its own action', () => {
    const ticket = bench.pay('a');
    const { kind, resource, digest } = bench.get(ticket);
    const start = { op: 'start', ticket, kind, resource, digest, store: 'disk' } as const;
    bench.pass(30);
    expect(bench.run('payer', start)).toMatchObject({ error: 'WRONG_STATE', ticket: { state: 'done' } });
    expect(bench.run('payer', { ...start, resource: 'shop' }).error).toBe('UNKNOWN_TICKET');
  });

  it('keeps the id of its caller and its requester, in at most 160 bytes', () => {
    bench.admit('n0', 'agent');
    bench.pay('first');
    bench.pass(30);
    const before = bench.heldBy('agent')!.bytes;
    bench.pay('k'.repeat(512), { purpose: 'rent [function pay #0123456789abcdef]' });
    bench.pay('plain', { purpose: 'rent' });
    bench.pass(30);
    expect(bench.heldBy('agent')!.bytes - before).toBe(2 * RECORD_BYTES + 8);
    expect(RECORD_BYTES + 8).toBeLessThanOrEqual(160);
    expect(callerIdOf(bench.find('k'.repeat(512))!)).toBe('0123456789abcdef');
    expect(bench.find('plain')).toMatchObject({ purpose: '', requester: idOf('agent') });
  });

  it('is remembered for 400 days, and then frees all its bytes', () => {
    bench.admit('n0', 'agent');
    bench.pay('a');
    bench.pass(409);
    expect(bench.stored('a')).toBe('shrunk');
    bench.pass(1);
    expect([bench.stored('a'), bench.heldBy('agent')?.bytes]).toEqual(['nothing', 0]);
    expect(outcomeOf(bench.ask({ key: 'a' }))).toBe('granted');
  });

  it('shrinks and is forgotten at new revisions, from which unordered reads report that', () => {
    bench.pay('a');
    const reads = [{ op: 'find_ticket', kind: 'pay', key: 'a' } as const];
    for (const days of [30, 380]) {
      const { revision } = bench.state;
      bench.pass(days);
      expect(bench.state.evaluate([{ nonce: ZERO_DIGEST, reads }])[0]?.since).toBe(revision + 1);
    }
  });

  it('stores no upload for its key after it has shrunk', () => {
    bench.pay('a');
    bench.pass(30);
    const { bytes } = bench.state.usage;
    expect(bench.run('agent', { op: 'upload_arguments', kind: 'pay', key: 'a', data: 'AAAA' }).error).toBeUndefined();
    expect(bench.state.usage.bytes).toBe(bytes);
  });
});

it('a ticket without an effect leaves no record', () => {
  bench.revoke(bench.ask({ key: 'a' }).ticket!.id);
  bench.pass(30);
  expect(bench.stored('a')).toBe('nothing');
});

it('a large batch shrinks more tickets than it requests', () => {
  const plain = new Bench();
  plain.ask('operator', { op: 'set_policy', ...TERMS, budget: null });
  const ids = Array.from({ length: 600 }, (_, serial) => plain.ask('agent', { ...ASK, key: `${serial}` })!.revision);
  for (const ticket of ids) plain.ask('agent', { op: 'revoke_ticket', ticket });
  plain.time += TERMS.keep_ms!;
  for (let serial = 0; serial < 300; serial++) plain.envelope('agent', [{ ...ASK, key: `new-${serial}` }]);
  expect(ids.filter((id) => plain.state.tickets.registry.get(id))).toEqual([]);
});

it.each([
  [{ keep_ms: DAY_MS, remember_ms: 2 * DAY_MS }, 1],
  [{ keep_ms: DAY_MS - 2, remember_ms: 2 * DAY_MS }, 0],
  [{ keep_ms: DAY_MS, remember_ms: 0 }, 0],
])('a ticket of a busy group waits up to ten minutes only if it is kept long and remembered: %j', (terms, waiting) => {
  const plain = new Bench();
  plain.time = DAY_MS + 1;
  plain.ask('operator', { op: 'set_policy', ...TERMS, rule: 0, budget: null, ...terms });
  const ids = Array.from({ length: 1001 }, (_, serial) => {
    const asked = plain.ask('agent', { ...ASK, key: `${serial}` }) as Answer;
    const { id: ticket, kind, resource, digest } = asked.ticket!;
    plain.ask('payer', { op: 'start', ticket, kind, resource, digest, store: 'disk' });
    plain.ask('payer', { op: 'finish', ticket, outcome: 'done' });
    return ticket;
  });
  const wholeAfter = (ms: number) => {
    plain.time += ms;
    for (let batch = 0; batch < 4; batch++) plain.ask('other', { op: 'renew', leases: [] });
    return ids.filter((id) => plain.state.tickets.registry.get(id)).length;
  };
  expect([terms.keep_ms - 1, 1, 599_999].map(wholeAfter)).toEqual([1001, waiting, 0]);
});

describe('the periods of a policy', () => {
  it.each([
    [{ remember_ms: 0 }, 'nothing'],
    [{ keep_ms: 29 * DAY_MS }, 'shrunk'],
    [{ keep_ms: 29 * DAY_MS, remember_ms: 0 }, 'nothing'],
    [{ keep_ms: 29 * DAY_MS, remember_ms: 60 * DAY_MS }, 'shrunk'],
    [{ keep_ms: 31 * DAY_MS }, 'whole'],
  ])('%j leave after 30 days: %s', (terms, stored) => {
    bench = new RetentionBench(terms);
    bench.admit('n0', 'agent');
    bench.pay('a');
    bench.pass(30);
    expect([bench.stored('a'), bench.heldBy('agent')!.bytes > 0]).toEqual([stored, stored !== 'nothing']);
  });

  it('keep their meaning from protocol 6 until the policy is set again', () => {
    bench = new RetentionBench({ keep_ms: DAY_MS }, basisIn(6));
    bench.upgrade();
    bench.pay('before');
    bench.pass(2);
    expect(bench.policy({ keep_ms: DAY_MS })).toMatchObject({ policy: { version: 2, remember_ms: 400 * DAY_MS } });
    bench.pay('after');
    bench.pass(2);
    expect([bench.stored('before'), bench.stored('after')]).toEqual(['nothing', 'shrunk']);
  });

  it('apply to existing tickets and records when they get longer', () => {
    bench.pay('record');
    bench.pass(30);
    bench.pay('ticket');
    bench.policy({ keep_ms: 60 * DAY_MS, remember_ms: 800 * DAY_MS });
    bench.pass(59);
    expect(bench.stored('ticket')).toBe('whole');
    bench.pass(700, 50);
    expect([bench.stored('ticket'), bench.stored('record')]).toEqual(['shrunk', 'shrunk']);
    bench.pass(100, 50);
    expect([bench.stored('ticket'), bench.stored('record')]).toEqual(['nothing', 'nothing']);
  });

  it('apply only to new tickets when they get shorter, also after they were longer', () => {
    bench.pay('old');
    bench.policy({ keep_ms: 60 * DAY_MS, remember_ms: 800 * DAY_MS });
    bench.policy({ keep_ms: DAY_MS, remember_ms: 0 });
    bench.pay('new');
    bench.pass(59);
    expect([bench.stored('old'), bench.stored('new')]).toEqual(['whole', 'nothing']);
    bench.pass(700, 50);
    expect(bench.stored('old')).toBe('shrunk');
  });

  it('stay with the records of a kind that moves to another policy', () => {
    bench.pay('a');
    bench.pass(30);
    bench.policy({ remember_ms: 800 * DAY_MS });
    bench.policy({ kinds: [], remember_ms: 800 * DAY_MS });
    bench.policy({ name: 'other', remember_ms: 0 });
    bench.pass(700, 50);
    expect(bench.stored('a')).toBe('shrunk');
  });
});

describe('a record', () => {
  it.each([0, 100])('survives a jump of log time by ten years on day %i, and ages afterwards', (day) => {
    bench.pay('a');
    bench.pass(day);
    bench.pass(3650, 3650);
    bench.pass(399 - day);
    expect(bench.stored('a')).toBe('shrunk');
    bench.pass(1);
    expect(bench.stored('a')).toBe('nothing');
  });

  it('is not prolonged by a jump before its ticket ended, nor by the records that the jump prolongs', () => {
    bench.pay('before');
    bench.pass(300, 300);
    bench.pay('after');
    bench.policy({ remember_ms: 100 * DAY_MS });
    bench.pay('short');
    bench.pass(110);
    expect(['before', 'after', 'short'].map((key) => bench.stored(key))).toEqual(['shrunk', 'shrunk', 'nothing']);
  });

  it('survives a succession whose log time is earlier, and ages there', () => {
    bench.pass(3650, 3650);
    bench.pay('a');
    bench.pass(30);
    bench.succeed();
    bench.time = 1_000_000;
    bench.run('operator', { op: 'resume', scope: 'all' });
    expect(bench.ask({ key: 'a' })).toMatchObject({ repeated: true, ticket: { state: 'done' } });
    bench.pass(380);
    expect(bench.stored('a')).toBe('nothing');
  });

  it('survives the freeing of its requester', () => {
    bench.admit('n0', 'agent');
    bench.pay('a');
    bench.pass(30);
    bench.revokeClient('n0', 'agent');
    expect(bench.run('n0', { op: 'free_client', id: idOf('agent') })).toMatchObject({ next: null });
    expect(bench.ask({ key: 'a' }, 'newcomer')).toMatchObject({ repeated: true, ticket: { state: 'done' } });
  });
});

describe('the upgrade to protocol 5', () => {
  it('remembers the keys of stored tickets, also of those whose time has passed', () => {
    bench = new RetentionBench({}, basisIn(4));
    bench.pay('forgotten');
    bench.pass(30);
    bench.pay('due');
    bench.pass(20);
    bench.pay('recent');
    bench.time += 10 * DAY_MS;
    bench.upgrade();
    expect(bench.ask({ key: 'due' })).toMatchObject({ repeated: true, ticket: { partial: 'shrunk' } });
    expect([bench.stored('forgotten'), bench.stored('recent')]).toEqual(['nothing', 'whole']);
    bench.pass(390);
    expect([bench.stored('due'), bench.stored('recent')]).toEqual(['shrunk', 'shrunk']);
  });

  it('keeps the periods under which a ticket was requested, although its policy was shortened before', () => {
    bench = new RetentionBench({}, basisIn(4));
    bench.pay('a');
    bench.policy({ keep_ms: DAY_MS });
    bench.upgrade();
    bench.pass(390);
    bench.pass(500, 500);
    expect(bench.stored('a')).toBe('shrunk');
  });
});

describe('a full quota', () => {
  const fill = (from = 0): number => {
    let count = from;
    while (count < 100 && bench.ask({ key: `k${count}` }).error === undefined) bench.pay(`k${count++}`);
    return count;
  };
  beforeEach(() => void bench.admit('n0', 'agent', { quota: { bytes: 6000 } }));

  it('refuses new tickets, and has room again when tickets shrink', () => {
    const count = fill();
    expect([count, bench.ask({ key: 'more' }).error, bench.stored('k0')]).toEqual([7, 'STATE_FULL', 'whole']);
    bench.pass(30);
    expect(outcomeOf(bench.ask({ key: 'more' }))).toBe('granted');
  });

  it('shrinks the oldest tickets early if the policy allows it, and never forgets a key', () => {
    const whole = fill();
    bench.policy({ shrink_early: true, remember_ms: 0 });
    bench.pay('more');
    expect(['k0', 'k1', 'k2', 'more'].map((key) => bench.stored(key))).toEqual(['shrunk', 'shrunk', 'whole', 'whole']);
    const count = fill(whole);
    expect(count).toBeGreaterThan(35);
    expect(bench.ask({ key: 'last' }).error).toBe('STATE_FULL');
    for (let index = 0; index < count; index++)
      expect(bench.ask({ key: `k${index}` })).toMatchObject({ repeated: true, ticket: { state: 'done' } });
  });

  it('shrinks no ticket for a write that would still lack a byte afterwards', () => {
    bench.policy({ shrink_early: true });
    bench.policy({ name: 'wires', kinds: ['wire'] });
    bench.pay('wire', { kind: 'wire' });
    for (const key of ['a', 'b', 'c']) bench.pay(key);
    const { revision } = bench.state;
    for (let length = 4600; bench.put('agent', 'large', 'x'.repeat(length)).error !== undefined; length--)
      expect(bench.state.revision).toBe(revision);
    expect(bench.stored('c')).toBe('shrunk');
    expect(bench.put('agent', 'large', `${bench.state.get('large')!.value}x`).error).toBe('STATE_FULL');
  });

  it("shrinks only the writer's own tickets, of the kinds that allow it, for any write", () => {
    bench.policy({ shrink_early: true });
    bench.policy({ name: 'wires', kinds: ['wire'] });
    const wire = bench.pay('wire', { kind: 'wire' });
    const foreign = bench.ask({ key: 'foreign' }, 'other').ticket!.id;
    bench.start(foreign);
    bench.finish(foreign, 'done');
    bench.pay('own');
    expect(bench.put('agent', 'large', 'x'.repeat(4400)).error).toBeUndefined();
    expect([bench.stored('own'), bench.stored('foreign'), bench.get(wire).state]).toEqual(['shrunk', 'whole', 'done']);
  });

  it('keeps a key for `keep_ms` if its ticket shrinks early under a policy that allows reuse', () => {
    bench.policy({ shrink_early: true, remember_ms: 0 });
    fill();
    bench.pass(29, 1);
    expect(bench.stored('k0')).toBe('shrunk');
    bench.pass(2, 1);
    expect(bench.stored('k0')).toBe('nothing');
  });
});

it('a full list of maxima never reports less than was added', () => {
  const values = Array.from({ length: 40 }, (_, position) => 100 - position);
  const maxima = values.reduce<Maxima>((list, value, position) => withValue(list, position + 1, value), []);
  expect(maxima).toHaveLength(16);
  expect(values.filter((value, position) => maximumAfter(maxima, position) < value)).toEqual([]);
  expect(maximumAfter(maxima, 40)).toBe(0);
});
