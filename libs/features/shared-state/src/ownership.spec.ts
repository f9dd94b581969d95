import { Committee, portableHash } from '@concordat/protocol';
import type { StateRequest } from './requests';
import { basisIn, basisOf, Bench, keyOf } from './testing/bench';
import { outcomeOf, TicketBench } from './testing/ticket-bench';
import { splitArguments } from './tickets/split-arguments';

const LOCK = { op: 'lock', name: 'deploy', ttl_ms: 1000, call_id: 'c'.repeat(16) } as const;

let bench: TicketBench;
const setRule = (isOn: boolean) => bench.run('operator', { op: 'set_access', owners_by_party: isOn });
const lockAt = (member: string): number => (bench.run(member, LOCK) as { lease?: number }).lease ?? 0;

beforeEach(() => {
  bench = new TicketBench();
  setRule(true);
});

describe('a caller without a key at another party', () => {
  it('cannot use, renew or end a lease', () => {
    const lease = lockAt('n0');
    const requests: StateRequest[] = [
      { op: 'revoke', lease },
      { op: 'release', name: 'deploy', lease },
      { op: 'acquire', name: 'other', lease },
      { op: 'put', key: 'k', value: '', lease },
      { op: 'txn', then: [{ op: 'put', key: 'k', value: '', lease }] },
    ];
    for (const request of requests) expect(bench.run('n1', request).reason).toBe('lease_of_other_party');
    expect(['n1', 'n0'].map((member) => bench.run(member, { op: 'renew', leases: [lease] }))).toMatchObject([
      { ended: [lease] },
      { ended: [] },
    ]);
    expect(bench.run('n0', { op: 'revoke', lease }).error).toBeUndefined();
  });

  it('cannot take over or cancel a lock request, even before that request', () => {
    const cancel = { op: 'cancel_lock', name: 'deploy', call_id: LOCK.call_id } as const;
    bench.run('n1', cancel);
    const lease = lockAt('n0');
    expect(bench.run('n1', cancel)).toMatchObject({ released: false });
    expect(bench.run('n2', LOCK)).toMatchObject({ fence: null });
    expect(bench.state.lock('deploy').holders).toMatchObject([{ lease }]);
    expect(bench.run('n0', cancel)).toMatchObject({ released: true });
  });

  it('cannot revoke a ticket', () => {
    const { id, party } = bench.ask({}, 'n0').ticket!;
    expect([party, bench.revoke(id, 'n1').reason, outcomeOf(bench.revoke(id, 'n0'))]).toEqual([
      'n0',
      'may_not_revoke',
      'revoked',
    ]);
  });

  it('cannot use up uploaded parts', () => {
    const ask = { op: 'ask', kind: 'pay', key: 'large', cost_max: 0 } as const;
    const split = splitArguments(portableHash, ask, `"${'x'.repeat(20_000)}"`);
    for (const upload of split.uploads) bench.run('n0', upload);
    expect([bench.run('n1', split.ask).error, outcomeOf(bench.run('n0', split.ask))]).toEqual([
      'PARTS_MISSING',
      'asked',
    ]);
  });

  it("cannot use up the leases of this party's callers", () => {
    bench.run('operator', { op: 'set_limits', owner_leases: 1 });
    const errors = ['n1', 'n1', 'n0'].map((member) => bench.run(member, { op: 'grant', ttl_ms: 1000 }).error);
    expect(errors).toEqual([undefined, 'STATE_FULL', undefined]);
  });

  it('shares the items from before the rule, and all items once the rule is off', () => {
    const during = lockAt('n0');
    setRule(false);
    const before = bench.run('n0', { op: 'grant', ttl_ms: 1000 }).revision;
    expect(bench.run('n1', { op: 'revoke', lease: during }).error).toBeUndefined();
    setRule(true);
    expect(bench.run('n1', { op: 'revoke', lease: before }).error).toBeUndefined();
  });
});

it.each([
  [5, ['n0', 'n1', 'n2', 'n3'], true],
  [5, ['n0', 'ann', 'bob', 'cat'], undefined],
  [4, ['n0', 'n1', 'n2', 'n3'], undefined],
])('a new swarm of protocol %i with the operators %j has the rule: %s', (protocol, operatorNames, expected) => {
  const operators = operatorNames.map((name) => keyOf(`operator of ${name}`));
  const table = { ...basisIn(protocol).committee.table, operators, operatorNames, operatorThreshold: 3 };
  const { state } = new Bench({ ...basisOf(), committee: new Committee(table, portableHash) });
  expect(state.clients.rules.owners_by_party).toBe(expected);
});
