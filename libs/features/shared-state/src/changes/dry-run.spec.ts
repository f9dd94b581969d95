import { SPACES } from '../layout';
import { basisIn, Bench, idOf } from '../testing/bench';
import { admissionOf } from '../testing/client-bench';
import { approvalBy, OPERATORS, withThreshold } from '../testing/threshold-bench';
import { ASK, TERMS } from '../testing/ticket-bench';
import type { StateChange } from './types';

type Request = StateChange['request'];

const POLICY: Request = { op: 'set_policy', ...TERMS };
const APP: Request = { op: 'deploy_app', app: 'board', code: 'x', callers: [] };
const TICKET = 6;

let bench: Bench;

const approve = (request: Request, operator = 'first'): unknown =>
  bench.ask(operator, approvalBy(operator, request, bench.state.revision));

function start(protocol: number): void {
  bench = new Bench(withThreshold(basisIn(protocol)));
  bench.ask('n0', admissionOf('n0', 'agent'));
  for (const request of [{ op: 'set_budget', name: 'money', limit: 250 } as const, POLICY])
    for (const operator of OPERATORS) approve(request, operator);
  bench.ask('agent', ASK);
  for (const operator of OPERATORS) approve(APP, operator);
  bench.ask('ann', { op: 'put', key: 'k', value: 'v' });
}

const storedItems = (): string[] =>
  [...(bench.state.commit()?.entries() ?? [])]
    .filter(([key]) => key[0] !== SPACES.pendingChange)
    .map((entry) => entry.map((bytes) => bytes.toHex()).join());

beforeEach(() => start(5));

describe('the first approval of a change', () => {
  it.each<[string, Request]>([
    ['rule_too_high', { ...POLICY, rule: 4 }],
    ['no_approvers', { ...POLICY, approvers: [] }],
    ['kind_has_policy', { ...POLICY, name: 'other' }],
    ['policy_version_differs', { ...POLICY, rule: 1, if_version: 7 }],
    ['no_such_budget', { op: 'restart_budget', name: 'absent' }],
    ['revision_differs', { op: 'put', key: 'k', value: '', if_revision: 0 }],
    ['key_absent', { op: 'delete', key: 'absent', if_revision: 1 }],
    ['app_key', { op: 'txn', then: [{ op: 'put', key: '~app/board/k', value: '' }] }],
    ['no_such_lease', { op: 'revoke', lease: 7 }],
    ['not_party', { op: 'set_share', party: 'stranger', keys: 1 }],
    ['name_and_scope_differ', { op: 'halt', scope: 'kind' }],
    ['no_such_ticket', { op: 'revoke_ticket', ticket: 999 }],
    ['WRONG_STATE', { op: 'finish', ticket: TICKET, outcome: 'done' }],
    ['no_such_client', { op: 'revoke_client', id: idOf('stranger') }],
    ['client_not_revoked', { op: 'free_client', id: idOf('agent') }],
    ['invalid_replacement_proof', { op: 'replace_client_key', id: idOf('agent'), key: 'AAAA', proof: 'AAAA' }],
    ['invalid_app_module', { ...APP, code: '' }],
    ['no_such_app', { op: 'remove_app', app: 'absent' }],
  ])('fails with %s, and leaves nothing pending', (cause, request) => {
    expect(JSON.stringify(approve(request))).toMatch(new RegExp(`"status":"failed".*"${cause}"`));
    expect(bench.state.operatorChanges.list(0).changes).toEqual([]);
  });

  it.each<Request>([
    { ...POLICY, rule: 1 },
    { op: 'set_budget', name: 'money', limit: 5 },
    { op: 'put', key: 'k', value: '' },
    { op: 'delete_prefix', prefix: 'k' },
    { op: 'txn', then: [{ op: 'delete', key: 'k' }] },
    { op: 'set_limits', keys: 5000 },
    { op: 'set_share', party: 'n0', keys: 1 },
    { op: 'set_namespace', prefix: 'a/', writers: [] },
    { op: 'halt', scope: 'all' },
    { op: 'revoke_ticket', ticket: TICKET },
    { op: 'revoke_client', id: idOf('agent') },
    { ...APP, code: 'y' },
    { op: 'remove_app', app: 'board' },
  ])('does not execute a valid $op', (request) => {
    const before = storedItems();
    expect(approve(request)).toMatchObject({ status: 'pending' });
    expect(storedItems()).toEqual(before);
    expect(approve(request, 'second')).toMatchObject({ status: 'applied' });
  });

  it('is recorded in protocol 4, although the change cannot succeed', () => {
    start(4);
    expect(OPERATORS.map((each) => approve({ ...POLICY, rule: 4 }, each))).toMatchObject([
      { status: 'pending' },
      { status: 'failed' },
    ]);
  });

  it.each<[Request, Request]>([
    [
      { op: 'set_budget', name: 'new', limit: 1 },
      { ...POLICY, budget: 'new' },
    ],
    [
      { ...POLICY, kinds: [] },
      { ...POLICY, name: 'other' },
    ],
    [
      { op: 'revoke_client', id: idOf('agent') },
      { op: 'free_client', id: idOf('agent') },
    ],
  ])('can wait for another pending change (%#)', (prerequisite, request) => {
    approve({ op: 'set_budget', name: 'unrelated', limit: 1 });
    expect(approve(request)).toMatchObject({ status: 'failed' });
    const results = OPERATORS.flatMap((each) => [approve(prerequisite, each), approve(request, each)]);
    expect(results).toMatchObject(['pending', 'pending', 'applied', 'applied'].map((status) => ({ status })));
  });

  it('loads one module for each operator in a batch', () => {
    const approvals = ['a', 'b'].map((app) => approvalBy('first', { ...APP, app, code: '' }, bench.state.revision));
    expect(bench.batch('first', approvals)).toMatchObject([{ status: 'failed' }, { status: 'pending' }]);
  });
});
