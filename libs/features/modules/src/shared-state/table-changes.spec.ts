import { namedOperators, operatorThresholdOf, type MemberChange, type TableStep } from '@concordat/protocol';
import type { OperatorChange } from '@concordat/shared-state';
import { joinOf, OperatedLedger, publicOf, statusOf } from '../testing/operators';

const SCORE: MemberChange = { kind: 'reputation', node_id: 'node-1', behavior_score: 0, reason: '' };
const LIMITS: OperatorChange = { kind: 'state', request: { op: 'set_limits', keys: 1 } };
const GUARD: TableStep = {
  kind: 'appoint',
  node_id: 'logger',
  role: 'memory-logger',
  public_key: publicOf('logger'),
  until: 5000,
};
const remove = (...names: string[]) => ({ kind: 'operators', remove: names.map(publicOf) }) as const;
const add = (name: string, owner = name) => ({ kind: 'operators', add: [{ name, key: publicOf(owner) }] }) as const;

let swarm: OperatedLedger;
const operators = () => namedOperators(swarm.table).map(({ name }) => name);
const members = () => swarm.table.members.map(({ nodeId }) => nodeId);
beforeEach(() => (swarm = new OperatedLedger()));

describe('cluster reconfiguration that requires several approvals', () => {
  it('rejects a change from a single operator, but accepts it from a quorum of members', () => {
    expect(swarm.system(SCORE, 'ann')).toBe('unauthorised');
    expect(swarm.system(SCORE, 'node-0', 'node-1', 'node-2')).toBe('accepted');
  });

  it('can add a member even if the approvals were given in different epochs', () => {
    swarm.approve(joinOf('node-4'), 'ann');
    swarm.approve(SCORE, 'ann', 'ben');
    swarm.startNextEpoch();
    expect(swarm.approve(joinOf('node-4'), 'cat')).toEqual(['applied']);
    expect(members()).toContain('node-4');
  });

  it('permanently rejects an approval to remove a member if the removal would lower the fault tolerance without saying so', () => {
    const leave = { kind: 'leave', node_id: 'node-3' } as const;
    const rejected = swarm.sign('ann', leave);
    expect(swarm.submit(rejected)).toBe('CHANGE_REFUSED');
    expect(swarm.approve({ ...leave, f: 0 }, 'ann')).toEqual(['pending']);
    swarm.approve(joinOf('node-4'), 'ann', 'ben');
    expect(swarm.submit(rejected)).toBe('STALE_APPROVAL');
  });

  it('does not exclude a member on invalid evidence of misbehaviour, even if enough operators approve', () => {
    expect(swarm.approve({ kind: 'isolate', node_id: 'node-3', proof: 'AA' }, 'ann', 'ben')).toEqual([
      'pending',
      'CHANGE_REFUSED',
    ]);
  });

  it('applies all steps of a combined change, or none', () => {
    const steps = [
      joinOf('node-4'),
      { kind: 'leave', node_id: 'node-3' },
      { ...remove('cat'), ...add('dan') },
    ] as const;
    const failing = { kind: 'isolate', node_id: 'node-0', proof: 'AA' } as const;
    expect(swarm.approve({ kind: 'together', changes: [...steps, failing] }, 'ann', 'ben')).toEqual([
      'pending',
      'CHANGE_REFUSED',
    ]);
    expect(swarm.ledger.nextTable).toBeUndefined();
    expect(swarm.approve({ kind: 'together', changes: steps }, 'ann', 'ben')).toEqual(['pending', 'applied']);
    expect([members().at(-1), members().length, swarm.table.f, operators()]).toEqual([
      'node-4',
      4,
      1,
      ['ann', 'ben', 'dan'],
    ]);
  });

  it("does not revoke a monitoring service's authorization when it removes an operator who approved that service", () => {
    swarm.approve(GUARD, 'ann', 'cat');
    swarm.approve(remove('cat'), 'ann', 'ben');
    swarm.startNextEpoch();
    expect(swarm.table.guards).toMatchObject([{ nodeId: 'logger', until: 5000 }]);
    swarm.approve({ kind: 'dismiss', node_id: 'logger' }, 'ann', 'ben');
    expect(swarm.table).not.toHaveProperty('guards');
  });
});

describe('operators (administrators) under an m-of-n approval threshold', () => {
  it.each<[string, OperatorChange]>([
    ['a threshold above the number of operators', { kind: 'operators', threshold: 4 }],
    ['a removal that leaves fewer operators than the threshold', remove('ben', 'cat')],
    ['the removal of all operators', { ...remove('ann', 'ben', 'cat'), threshold: 1 }],
    ['the removal of an unknown operator', remove('dan')],
    ['a second name for a key', add('dan', 'ann')],
    ['a second key for a name', add('ann', 'dan')],
    ["a member's key as an operator key", add('dan', 'node-0')],
    ['a key of the wrong size', { kind: 'operators', add: [{ name: 'dan', key: 'AA' }] }],
    ['a rotation to the same key', { ...remove('cat'), ...add('cat') }],
    ['adding a key that an earlier step removed', { kind: 'together', changes: [remove('cat'), add('cat')] }],
    ['a change without effect', { kind: 'operators', threshold: 2 }],
  ])('cannot approve %s', (_, change) => {
    expect(swarm.approve(change, 'ann')).toEqual(['CHANGE_REFUSED']);
  });

  it('need m approvals to lower the threshold m itself', () => {
    expect(swarm.approve({ ...remove('ben', 'cat'), threshold: 1 }, 'ann', 'ben')).toEqual(['pending', 'applied']);
    expect([operators(), operatorThresholdOf(swarm.table)]).toEqual([['ann'], 1]);
  });

  it('have their pending approvals discarded as soon as they are removed as operators', () => {
    swarm.approve(LIMITS, 'cat');
    swarm.approve(remove('cat'), 'ann', 'ben');
    expect(swarm.approve(LIMITS, 'ann', 'cat')).toEqual(['pending', 'NOT_PERMITTED']);
    expect(statusOf(swarm.request('cat', { op: 'halt', scope: 'all' }))).toBe('NOT_PERMITTED');
  });

  it("cannot reuse a removed operator's public key for a new operator or member", () => {
    swarm.approve({ ...remove('cat'), ...add('cat', 'new key') }, 'ann', 'ben');
    swarm.startNextEpoch();
    expect([...swarm.approve(add('dan', 'cat'), 'ann'), ...swarm.approve(joinOf('node-4', 'cat'), 'ann')]).toEqual([
      'CHANGE_REFUSED',
      'CHANGE_REFUSED',
    ]);
    expect(swarm.approve(LIMITS, 'new key', 'ann')).toEqual(['pending', 'applied']);
  });

  it('lose the right to act alone as soon as they are removed or m is raised above 1', () => {
    swarm = new OperatedLedger({ operatorThreshold: 1 });
    swarm.approve(remove('cat'), 'ann');
    expect([swarm.system(SCORE, 'cat'), swarm.system(SCORE, 'ben')]).toEqual(['unauthorised', 'accepted']);
    swarm.approve({ kind: 'operators', threshold: 2 }, 'ann');
    expect(swarm.system(SCORE, 'ben')).toBe('unauthorised');
    expect(statusOf(swarm.request('ben', { op: 'set_limits', keys: 1 }))).toBe('THRESHOLD_REQUIRED');
  });

  it.each([
    [2, 'not executed'],
    [3, 'ok'],
  ])(
    'are exempt from the limit on the number of clients only from protocol version 3 (version %i: %s)',
    (protocol, status) => {
      swarm = new OperatedLedger({ protocol, operatorThreshold: 1, operatorNames: [], clientsMax: 1 });
      const statuses = ['first', 'second', 'ann', 'node-0'].map((name) =>
        statusOf(swarm.request(name, { op: 'tick' })),
      );
      expect(statuses).toEqual(['ok', 'not executed', status, status]);
    },
  );
});

describe('consensus members that approve an administrative change in place of operators', () => {
  it('must reach a quorum among themselves, without counting approvals from operators', () => {
    expect(swarm.approve(SCORE, 'node-0', 'ann', 'node-1', 'node-2')).toEqual([
      'pending',
      'pending',
      'pending',
      'applied',
    ]);
  });

  it("cannot count an operator's approval toward their quorum, even if the operator has the same name as a member", () => {
    swarm = new OperatedLedger({ operatorNames: ['node-3', 'ben', 'cat'] });
    expect(swarm.approve(SCORE, 'node-0', 'node-1', 'ann')).toEqual(['pending', 'pending', 'pending']);
  });

  it.each<OperatorChange>([
    remove('cat'),
    { kind: 'operators', threshold: 1 },
    { kind: 'together', changes: [SCORE, add('dan')] },
    { kind: 'override', command: {} },
    GUARD,
    LIMITS,
  ])('are refused if that kind of change is reserved for operators (kind: $kind)', (change) => {
    expect(swarm.approve(change, 'node-0')).toEqual(['NOT_PERMITTED']);
  });

  it('have their pending approvals discarded as soon as they are removed from the cluster', () => {
    swarm.approve(SCORE, 'node-3');
    swarm.approve({ kind: 'leave', node_id: 'node-3', f: 0 }, 'ann', 'ben');
    expect(swarm.approve(SCORE, 'node-0', 'node-1', 'node-3')).toEqual(['pending', 'pending', 'NOT_PERMITTED']);
  });
});
