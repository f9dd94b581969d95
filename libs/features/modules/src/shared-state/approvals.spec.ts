import { DAY_MS, type Digest } from '@concordat/protocol';
import {
  BOUNDS,
  CHANGE_BOUNDS,
  changeId,
  signApproval,
  signWithdrawal,
  type OperatorChange,
} from '@concordat/shared-state';
import { keyOf, OperatedLedger, publicOf, statusOf, SWARM } from '../testing/operators';

const put = (value: string, key = '~other/key'): OperatorChange => ({
  kind: 'state',
  request: { op: 'put', key, value },
});
const ON = put('on');
const OFF = put('off');
const OTHER_SWARM = '1'.repeat(64) as Digest;

let swarm: OperatedLedger;
const value = () => swarm.state.get('~other/key')?.value;
const pending = () => swarm.state.operatorChanges.list(swarm.time).changes;
beforeEach(() => (swarm = new OperatedLedger()));

describe("an administrative change that needs several operators' approval", () => {
  it('stays pending, with a list of the missing approvers, until enough operators have approved it', () => {
    expect(swarm.approve(ON, 'ben')).toEqual(['pending']);
    expect(value()).toBeUndefined();
    expect(pending()).toMatchObject([
      { change: ON, threshold: 2, approvals: [{ name: 'ben' }], missing: [{ name: 'ann' }, { name: 'cat' }] },
    ]);
    expect(swarm.approve(ON, 'cat')).toEqual(['applied']);
    expect(swarm.state.get('~other/key')).toMatchObject({ value: 'on', revision: swarm.state.revision });
    expect(pending()).toEqual([]);
  });

  it('is reported to clients that watch administrative changes, and not to clients that watch tickets', () => {
    swarm.approve(ON, 'ann', 'ben');
    const watched = (of: 'changes' | 'tickets') =>
      swarm.state.changes({ of, prefix: '', after: 0 })?.changes as readonly { value: string }[];
    expect(watched('changes').map((each) => JSON.parse(each.value) as unknown)).toEqual([
      { id: changeId(SWARM, ON), change: ON, role: 'operator', approvers: ['ann', 'ben'], revision: 2, time: 1000 },
    ]);
    expect(watched('tickets')).toEqual([]);
  });

  it('can be applied a second time if the operators sign new approvals', () => {
    for (const change of [ON, OFF, ON]) expect(swarm.approve(change, 'ann', 'ben')).toEqual(['pending', 'applied']);
    expect(value()).toBe('on');
  });

  it('can be listed and applied even if it writes a value of the maximum size', () => {
    const large = ['a', 'b', 'c'].map((key) => put('"'.repeat(BOUNDS.valueBytes), key));
    for (const change of large) swarm.approve(change, 'ann');
    const first = swarm.state.operatorChanges.list(swarm.time);
    const rest = swarm.state.operatorChanges.list(swarm.time, first.changes.at(-1)?.id);
    expect([first.more, rest.more, first.changes.length + rest.changes.length]).toEqual([true, false, 3]);
    expect(large.flatMap((change) => swarm.approve(change, 'ben'))).toEqual(['applied', 'applied', 'applied']);
  });

  it('can raise the storage limit even when the store is full', () => {
    const limit = (bytes: number): OperatorChange => ({ kind: 'state', request: { op: 'set_limits', bytes } });
    swarm.approve(limit(0), 'ann', 'ben');
    expect(swarm.approve(ON, 'ann', 'ben')).toEqual(['pending', 'STATE_FULL']);
    expect(swarm.approve(limit(1000), 'ann', 'ben')).toEqual(['pending', 'applied']);
  });

  it.each<[string, object]>([
    ['change.kind', { kind: 'constructor' }],
    ['change.nonce', { kind: 'release', node_id: 'a', nonce: 1 }],
    ['change.node_id', { kind: 'leave' }],
    ['change.threshold', { kind: 'operators', threshold: 0 }],
    ['change.add', { kind: 'operators', add: [{ name: 'a', key: '!' }] }],
    ['change.role', { kind: 'appoint', node_id: 'a', role: 'member', public_key: 'AA', until: 1 }],
    ['change.request.op', { kind: 'state', request: { op: 'grant', ttl_ms: 500 } }],
    ['change.request.as', { kind: 'state', request: { op: 'delete', key: 'a', as: {} } }],
    ['change.command', { kind: 'override', command: { a: [[[[]]]] } }],
    ['change.changes', { kind: 'together', changes: [null, null] }],
    ['change.changes[0].kind', { kind: 'together', changes: [ON, OFF] }],
  ])('is rejected if a field is invalid, with an error that names the field (%s)', (field, change) => {
    const resultIn = (ledger: OperatedLedger): object | undefined =>
      ledger.request('ann', { op: 'approve_change', ...ledger.sign('ann', change as OperatorChange) });
    expect(resultIn(swarm)).toMatchObject({
      error: 'INVALID_FIELD',
      message: expect.stringContaining(`${field}: `) as string,
    });
    expect(resultIn(new OperatedLedger({ protocol: 4 }))).toMatchObject({ error: 'INVALID_FIELD', params: { field } });
  });

  it.each([
    [3, { message: 'absent is not a member' }],
    [4, { reason: 'not_member', params: { node_id: 'absent' } }],
  ])('fails in the signed form of protocol %i if the rules of the member table forbid it', (protocol, signed) => {
    swarm = new OperatedLedger({ protocol });
    const approval = swarm.sign('ann', { kind: 'leave', node_id: 'absent' });
    expect(swarm.request('ann', { op: 'approve_change', ...approval })).toHaveProperty('result', {
      error: 'CHANGE_REFUSED',
      ...signed,
    });
  });

  it('is rejected as an unknown operation by a cluster that still runs protocol version 2', () => {
    swarm = new OperatedLedger({ protocol: 2, operatorThreshold: 1, operatorNames: [] });
    expect(swarm.request('ann', { op: 'approve_change', ...swarm.sign('ann', ON) })).toMatchObject({
      message: expect.stringMatching(/^op: must be one of get, .*, list_budgets, list_halts$/) as string,
    });
  });
});

describe("an operator's approval of an administrative change", () => {
  it('counts only once, even if the operator submits or signs it again', () => {
    const first = swarm.sign('ann', ON);
    swarm.submit(first);
    expect([swarm.submit(first), swarm.state.revision]).toEqual(['pending', 1]);
    swarm.time++;
    expect(swarm.approve(ON, 'ann')).toEqual(['pending']);
  });

  it("is rejected unless it is signed with that operator's key", () => {
    expect(swarm.approve(ON, 'stranger')).toEqual(['NOT_PERMITTED']);
    expect(swarm.submit({ ...swarm.sign('ann', ON), key: publicOf('ben') })).toBe('NOT_PERMITTED');
  });

  it('is rejected if its content, cluster id, state revision or expiry time differs from what the operator signed', () => {
    const signed = swarm.sign('ann', ON);
    swarm.approve(OFF, 'ben');
    const elsewhere = signApproval({ ...SWARM, swarmId: OTHER_SWARM }, signed, keyOf('ann'));
    for (const forged of [
      { ...signed, change: OFF },
      elsewhere,
      { ...signed, revision: 1 },
      { ...signed, expires_at: DAY_MS },
    ])
      expect(swarm.submit(forged)).toBe('NOT_PERMITTED');
  });

  it('cannot be replayed after its change was applied', () => {
    const approvals = ['ann', 'ben', 'cat'].map((name) => swarm.sign(name, ON));
    expect(approvals.map((each) => swarm.submit(each))).toEqual(['pending', 'applied', 'ALREADY_APPLIED']);
    swarm.approve(OFF, 'ann', 'ben');
    for (const each of approvals) expect(swarm.submit(each)).toBe('STALE_APPROVAL');
    expect(value()).toBe('off');
  });

  it('cannot be replayed even if the applied change wrote no data', () => {
    const change: OperatorChange = { kind: 'override', command: { kind: 'members' } };
    swarm.approve(change, 'ann');
    const last = swarm.sign('ben', change);
    expect([swarm.submit(last), swarm.submit(last)]).toEqual(['applied', 'ALREADY_APPLIED']);
  });

  it('cannot be replayed even after the change has been evicted from the history of applied changes', () => {
    swarm = new OperatedLedger({ operatorThreshold: 1 });
    swarm.checksRestart = false;
    const old = swarm.sign('ann', ON);
    swarm.submit(old);
    for (let index = 0; index < CHANGE_BOUNDS.applied; index++) swarm.approve(put('', `key-${index}`), 'ann');
    swarm.checksRestart = true;
    expect(swarm.state.operatorChanges.get(changeId(SWARM, ON), swarm.time).applied).toBeNull();
    expect([swarm.submit(old), ...swarm.approve(ON, 'ann')]).toEqual(['STALE_APPROVAL', 'applied']);
  });

  it('cannot be replayed after the fully approved change failed to execute', () => {
    const change: OperatorChange = { kind: 'state', request: { op: 'revoke', lease: 3 } };
    const approvals = ['ann', 'ben'].map((name) => swarm.sign(name, change));
    expect(approvals.map((each) => swarm.submit(each))).toEqual(['pending', 'LEASE_ENDED']);
    expect(swarm.request('agent', { op: 'grant', ttl_ms: 500 })).toMatchObject({ lease: 3 });
    expect(approvals.map((each) => swarm.submit(each))).toEqual(['STALE_APPROVAL', 'STALE_APPROVAL']);
  });

  it('is rejected if it names a future state revision or expires too far in the future', () => {
    expect(swarm.submit(swarm.sign('ann', ON, { revision: 1 }))).toBe('INVALID_FIELD');
    const latest = swarm.time + CHANGE_BOUNDS.lifeMsMax;
    expect(swarm.submit(swarm.sign('ann', ON, { expires_at: latest + 1 }))).toBe('INVALID_FIELD');
    expect(swarm.submit(swarm.sign('ann', ON, { expires_at: latest }))).toBe('pending');
  });

  it('is cancelled when another change of the same setting is applied', () => {
    swarm.approve(ON, 'cat');
    swarm.approve(OFF, 'ann', 'ben');
    expect(swarm.approve(ON, 'ann')).toEqual(['pending']);
  });

  it('no longer counts after its expiry time', () => {
    const approval = swarm.sign('ann', ON);
    swarm.submit(approval);
    swarm.time = approval.expires_at;
    expect(pending()).toEqual([]);
    expect([...swarm.approve(ON, 'ben'), swarm.submit(approval)]).toEqual(['pending', 'STALE_APPROVAL']);
  });

  it('is rejected if the operator has too many pending approvals, unless it is the last approval that the change needs', () => {
    swarm.checksRestart = false;
    for (let index = 0; index < CHANGE_BOUNDS.pendingOfOne; index++) swarm.approve(put('', `key-${index}`), 'ann');
    expect(swarm.approve(ON, 'ann', 'ben', 'ann')).toEqual(['STATE_FULL', 'pending', 'applied']);
    swarm.request('ann', swarm.withdrawal('ann', put('', 'key-0')));
    expect(swarm.approve(OFF, 'ann')).toEqual(['pending']);
  });
});

describe("the withdrawal of an operator's approval of an administrative change", () => {
  it('makes that signed approval unusable, but lets the operator sign a new one', () => {
    const approval = swarm.sign('ann', ON);
    swarm.submit(approval);
    expect(swarm.request('courier', swarm.withdrawal('ann', ON))).toMatchObject({ withdrawn: true });
    expect([...swarm.approve(ON, 'ben'), swarm.submit(approval)]).toEqual(['pending', 'STALE_APPROVAL']);
    expect(swarm.approve(ON, 'ann')).toEqual(['applied']);
  });

  it('invalidates an approval that was signed but not yet submitted, even after many later withdrawals', () => {
    swarm.checksRestart = false;
    const approval = swarm.sign('ann', ON);
    expect(swarm.request('ann', swarm.withdrawal('ann', ON))).toMatchObject({ withdrawn: false });
    for (let index = 0; index < CHANGE_BOUNDS.cancelledOfOne; index++)
      swarm.request('ann', swarm.withdrawal('ann', put(`${index}`)));
    expect([swarm.submit(approval), ...swarm.approve(ON, 'ann')]).toEqual(['STALE_APPROVAL', 'pending']);
  });

  it("cannot be replayed, used in another cluster or used to cancel another operator's approval", () => {
    const used = swarm.withdrawal('ann', ON);
    swarm.request('ann', used);
    swarm.approve(ON, 'ann');
    const elsewhere = { ...used, ...signWithdrawal(OTHER_SWARM, used.id, swarm.state.revision, keyOf('ann')) };
    const own = swarm.withdrawal('cat', ON);
    const attempts = [used, elsewhere, { ...own, key: publicOf('ann') }, own];
    expect(attempts.map((each) => statusOf(swarm.request('cat', each)))).toEqual([
      'STALE_APPROVAL',
      'NOT_PERMITTED',
      'NOT_PERMITTED',
      'ok',
    ]);
    expect(swarm.approve(ON, 'ben')).toEqual(['applied']);
  });
});
