import { ZERO_DIGEST } from '@concordat/protocol';
import type { OperatorRequest } from '../changes/subject';
import { CHANGE_BOUNDS } from '../changes/types';
import { call, deploy, detailsIn, PAUSE, QUERY, REMOVE, RESUME, rollback } from '../testing/app-requests';
import { Bench } from '../testing/bench';
import { approvalBy, OPERATORS, withThreshold } from '../testing/threshold-bench';

const RESTORE = { op: 'restore_app', app: 'a', digest: ZERO_DIGEST, keys: 0, bytes: 0 } as const;
const PAUSED = { app: { status: 'paused' } };
let bench: Bench;

const approve = (operator: string, request: OperatorRequest, revision = bench.state.revision) =>
  bench.ask(operator, approvalBy(operator, { ...request }, revision));

function apply(request: OperatorRequest) {
  expect(OPERATORS.map((operator) => approve(operator, request))).toMatchObject([
    { status: 'pending' },
    { status: 'applied' },
  ]);
}

beforeEach(() => {
  bench = new Bench(withThreshold());
  apply(deploy('good'));
  apply(deploy('bad', { lone_pause: true }));
});

describe('a pause', () => {
  it('refuses new calls until it ends, but neither queries nor the repetition of a call', () => {
    const keyed = { ...call(), idempotency_key: 'k' };
    bench.ask('ann', keyed);
    bench.ask('first', PAUSE);
    const later = { ...keyed, idempotency_key: 'later' };
    expect(bench.ask('ann', later)).toMatchObject({ error: 'HALTED', reason: 'app_paused' });
    for (const request of [QUERY, keyed]) expect(bench.ask('ann', request)).toHaveProperty('output');
    apply(RESUME);
    expect(bench.ask('ann', later)).toHaveProperty('output');
  });

  it('needs the threshold unless the terms allow one operator', () => {
    apply(deploy('bad'));
    expect(bench.ask('first', PAUSE)).toMatchObject({ error: 'THRESHOLD_REQUIRED', reason: 'no_lone_pause' });
    apply(PAUSE);
    expect(detailsIn(bench).status).toBe('paused');
  });

  it('cannot be repeated by the same operator for a day after it was resumed', () => {
    for (const operator of OPERATORS) bench.ask(operator, PAUSE);
    apply(RESUME);
    expect(bench.ask('second', PAUSE)).toMatchObject(PAUSED);
    apply(RESUME);
    bench.time = CHANGE_BOUNDS.haltCooldownMs - 1;
    expect(bench.ask('first', PAUSE)).toMatchObject({ reason: 'pause_cooldown' });
    expect(bench.ask('first', { op: 'halt', scope: 'all' })).toHaveProperty('halt');
    bench.time++;
    expect(bench.ask('first', PAUSE)).toMatchObject(PAUSED);
  });

  it('is not ended by approvals from before it began', () => {
    expect(approve('first', RESUME)).toMatchObject({ result: { reason: 'app_not_paused' } });
    const { revision } = bench.state;
    bench.ask('first', PAUSE);
    expect(approve('second', RESUME, revision)).toMatchObject({ result: { reason: 'pause_is_newer' } });
  });
});

describe.each([rollback(1, 'good'), RESTORE, RESUME])('$op', (request) => {
  beforeEach(() => void bench.ask('first', PAUSE));

  it('needs the threshold', () => {
    expect(bench.ask('first', request)).toMatchObject({ error: 'THRESHOLD_REQUIRED' });
    apply(request);
  });

  it('loses its approvals when the application is removed', () => {
    approve('first', request);
    for (const each of [REMOVE, deploy('good'), deploy('bad', { lone_pause: true })]) apply(each);
    bench.ask('second', PAUSE);
    expect(approve('second', request)).toMatchObject({ status: 'pending' });
  });
});

it.each([
  ['previous_version_differs', rollback(1, 'other')],
  ['restore_exceeds_quota', { ...RESTORE, bytes: 2 ** 30 }],
  ['no_such_app', { ...PAUSE, app: 'b' }],
])('the first approval of a repair fails with %s', (reason, request) => {
  expect(approve('first', request)).toMatchObject({ status: 'failed', result: { reason } });
});
