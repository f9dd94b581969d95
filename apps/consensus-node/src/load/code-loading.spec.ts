import { type Envelope } from '@concordat/protocol';
import { CodeLoading } from './code-loading';

const DEPLOY = { op: 'deploy_app' };
const APPROVAL = { op: 'approve_change', change: { kind: 'state', request: DEPLOY } };
const setTime = (ms: number) => jest.spyOn(performance, 'now').mockReturnValue(ms);

beforeEach(() => void setTime(0));
afterEach(() => jest.restoreAllMocks());

it.each([
  ["an operator's deployment", true, 'operator', 'state', DEPLOY],
  ["an operator's approval of a deployment", true, 'operator', 'state', APPROVAL],
  ["another client's deployment", false, 'agent', 'state', DEPLOY],
  ["an operator's put", false, 'operator', 'state', { op: 'put', value: JSON.stringify(DEPLOY) }],
  ["an operator's proposal", false, 'operator', 'general', DEPLOY],
])('after %s, a member expects loading for two seconds: %s', (_, isExpected, owner, category, request) => {
  const envelope = { bytes: Buffer.from(JSON.stringify(request)), summary: { categories: [category] } };
  const loading = new CodeLoading();
  loading.onEnvelopes([envelope as unknown as Envelope], 0, () => owner === 'operator');
  setTime(1_999);
  expect(loading.isExpected).toBe(isExpected);
  setTime(2_000);
  expect(loading.isExpected).toBe(false);
});

it.each([
  ['four times if it has not expired', 10_000, [true, true, true, true, false]],
  ['never once it has expired', 1_500, [true, true, false, false, false]],
])('a repeated deployment renews the expectation %s', (_, latestDeadline, expected) => {
  const envelope = {
    id: 'a',
    bytes: Buffer.from(JSON.stringify(DEPLOY)),
    summary: { categories: ['state'], latestDeadline },
  };
  const loading = new CodeLoading();
  const seen = expected.map((_isExpected, second) => {
    setTime(second * 2_000);
    loading.onEnvelopes([envelope as unknown as Envelope], second * 1_000, () => true);
    return loading.isExpected;
  });
  expect(seen).toEqual(expected);
});

it('a member expects loading after its first run of an application, but not after later runs', () => {
  const loading = new CodeLoading();
  loading.onRun();
  expect(loading.isExpected).toBe(true);
  setTime(1_000);
  loading.onRun();
  expect(loading.isExpected).toBe(false);
});
