import { Committee, toBase64Url } from '@concordat/protocol';
import { BOUNDS } from '../limits';
import { isFailure } from '../results';
import { basisOf, Bench, delegation, idOf, keyOf } from '../testing/bench';
import { admissionOf, ClientBench } from '../testing/client-bench';
import { ASK, TERMS } from '../testing/ticket-bench';
import { TICKET_BOUNDS } from '../tickets/bounds';

const GRANT = { op: 'grant', ttl_ms: 1000 } as const;
const FREE = { op: 'free_client', id: idOf('eve') } as const;
const smallPart = (serial: number) =>
  ({ op: 'upload_arguments', kind: 'pay', key: 'large', data: toBase64Url(Uint8Array.of(serial)) }) as const;

let bench: ClientBench;
beforeEach(() => {
  bench = new ClientBench({ budget: null });
  bench.admit('n0', 'eve');
});

describe("a batch's work limit", () => {
  it.each([
    ['a client', (serial: number) => [`s${serial}`, delegation('eve', `s${serial}`)] as const],
    ["a party's callers without a key", () => ['n0', undefined] as const],
    ['keys that nobody admitted', (serial: number) => [`s${serial}`, undefined] as const],
  ])('cannot be used up by %s', (_, callerOf) => {
    const batches = new Bench();
    for (const client of ['eve', 'dan']) batches.ask('n0', admissionOf('n0', client));
    batches.ask('eve', { op: 'put', key: 'large', value: 'x'.repeat(BOUNDS.valueBytes) });
    const conflict = (serial: number) => {
      const [signer, as] = callerOf(serial);
      return batches.envelope(signer, [{ op: 'delete', key: 'large', if_revision: 0, ...(as && { as }) }])[0];
    };
    const results = Array.from({ length: 70 }, (_, serial) => conflict(serial));
    expect(['dan', 'n1', 'operator'].flatMap((other) => batches.envelope(other, [GRANT])).filter(isFailure)).toEqual(
      [],
    );
    expect(results.slice(15, 17)).toMatchObject([{ error: 'CONFLICT' }, { error: 'ENVELOPE_FULL' }]);
    batches.state.endBatch();
    expect(conflict(0)).toMatchObject({ error: 'CONFLICT' });
  });

  it("leaves a part for each party after another party's clients have used it up", () => {
    const batches = new Bench();
    const clients = ['a', 'b', 'c', 'd', 'e'];
    for (const client of [...clients, 'idle']) batches.ask('n0', admissionOf('n0', client));
    batches.ask('n1', admissionOf('n1', 'dan'));
    batches.ask('a', { op: 'put', key: 'large', value: 'x'.repeat(BOUNDS.valueBytes) });
    for (const client of clients)
      for (let count = 0; count < 16; count++)
        batches.envelope(client, [{ op: 'delete', key: 'large', if_revision: 0 }]);
    const refused = ['idle', 'dan', 'stranger', 'operator'].filter((each) =>
      batches.envelope(each, [GRANT]).some(isFailure),
    );
    expect(refused).toEqual(['idle']);
  });
});

describe('callers without a key', () => {
  it("count a lock against the party that signs for them, also with another party's lease", () => {
    const { revision: lease } = bench.run('n0', GRANT);
    const before = bench.share('n0');
    bench.run('n1', { op: 'acquire', name: 'deploy', lease, value: 'x'.repeat(1000) });
    expect(bench.share('n0')).toEqual(before);
    expect(bench.share('n1')?.used.bytes).toBeGreaterThan(1000);
    bench.nextEpoch(['n1', 'n2', 'n3', 'n4']);
    expect(bench.run('n1', { op: 'acquire', name: 'other', lease }).error).toBeUndefined();
    bench.run('n2', { op: 'revoke', lease });
    expect(bench.share('n1')?.used.bytes).toBe(0);
  });

  it("have one owner's limit of leases at each party", () => {
    bench.run('operator', { op: 'set_limits', owner_leases: 1 });
    expect(['n0', 'n0', 'n1'].map((party) => bench.run(party, GRANT).limit)).toEqual([
      undefined,
      'owner_leases',
      undefined,
    ]);
  });

  it("have one requester's limit of tickets at each party", () => {
    const large = new Bench();
    large.ask('operator', { op: 'set_policy', ...TERMS, budget: null });
    for (const party of ['n0', 'n1']) large.ask('operator', { op: 'set_share', party, leases: 1 });
    for (let serial = 0; serial < TICKET_BOUNDS.openOfOne; serial++) large.ask('n0', { ...ASK, key: `${serial}` });
    expect(['n0', 'n1'].map((party) => large.ask(party, ASK))).toMatchObject([
      { limit: 'requester_tickets' },
      { repeated: false },
    ]);
  });
});

describe('the room for large arguments', () => {
  beforeEach(() => bench.run('operator', { op: 'set_limits', bytes: 16 * TICKET_BOUNDS.smallPartBytes }));

  it('remains within a share when other keys have used up the common limit', () => {
    bench.admit('n1', 'dan', { quota: { bytes: 20_000 } });
    for (const stranger of ['a', 'b', 'c', 'd']) bench.run(stranger, smallPart(0));
    expect(['e', 'dan', 'dan'].map((caller, serial) => bench.run(caller, smallPart(serial)).limit)).toEqual([
      undefined,
      undefined,
      'requester_arguments',
    ]);
  });

  it("remains for callers without a key when another party's have used theirs", () => {
    const refusals = Array.from({ length: 40 }, (_, serial) => bench.run('n0', smallPart(serial)).error);
    expect([refusals.at(-1), bench.run('n1', smallPart(40)).error]).toEqual(['STATE_FULL', undefined]);
  });
});

it('a requester cannot exceed its quota with the reasons for revoking its tickets', () => {
  bench.admit('n0', 'eve', { quota: { bytes: 4000 } });
  const reasons = ['not needed', '\u0001'.repeat(TICKET_BOUNDS.reasonBytes)];
  const ids = ['a', 'b'].map((key) => bench.ask({ key }, 'eve').ticket!.id);
  const tickets = ids.map(
    (ticket, at) => bench.run('eve', { op: 'revoke_ticket', ticket, reason: reasons[at]! }).ticket,
  );
  expect(bench.heldBy('eve')?.bytes).toBeLessThanOrEqual(4000);
  expect(tickets).toMatchObject([{ reason: 'not needed' }, { state: 'revoked', reason: '' }]);
});

it("freeing a client deletes its uploaded parts, but nobody else's", () => {
  bench.admit('n0', 'dan');
  for (const client of ['eve', 'dan']) bench.run(client, smallPart(0));
  const other = bench.heldBy('dan');
  bench.revokeClient('n0', 'eve');
  bench.run('n0', FREE);
  expect([bench.heldBy('eve')?.bytes, bench.heldBy('dan')]).toEqual([0, other]);
});

it('a party cannot free the items of a client whose key now belongs to an operator', () => {
  const basis = basisOf();
  const promoted = new Bench(basis);
  promoted.ask('n0', admissionOf('n0', 'eve'));
  const table = { ...basis.committee.table, operators: [keyOf('eve')] };
  promoted.state.beginEpoch({ ...basis, committee: new Committee(table, basis.hash) });
  promoted.ask('n0', { ...FREE, op: 'revoke_client' });
  promoted.grant('eve');
  expect([promoted.ask('n0', FREE), promoted.state.leases.size]).toMatchObject([{ error: 'WRONG_STATE' }, 1]);
});

it.each([
  ['a client', 'eve', [undefined, 'LEASE_ENDED', 'LEASE_ENDED']],
  ['a key that nobody admitted', 'stranger', ['LEASE_ENDED', 'LEASE_ENDED', undefined]],
])('only the cancelled lock calls of its own share are displaced by %s', (_, flooder, errors) => {
  const locks = new Bench();
  locks.ask('n0', admissionOf('n0', 'eve'));
  locks.ask('n1', admissionOf('n1', 'dan'));
  const callers = ['eve', 'dan', 'stranger'];
  for (const name of callers) locks.ask(name, { op: 'cancel_lock', name, call_id: 'the-delayed-call' });
  for (let serial = 0; serial < BOUNDS.cancelledCalls; serial++)
    locks.ask(flooder, { op: 'cancel_lock', name: 'other', call_id: `${serial}`.padEnd(16, '-') });
  const results = callers.map((name) =>
    locks.ask(name, { op: 'lock', name, call_id: 'the-delayed-call', ttl_ms: 1000 }),
  );
  expect(results.map((result) => (result && isFailure(result) ? result.error : undefined))).toEqual(errors);
});
