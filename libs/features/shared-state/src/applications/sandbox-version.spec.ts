import { STATE_REQUEST_BYTES_MAX } from '@concordat/protocol';
import { basisIn, Bench } from '../testing/bench';
import type { Program, Sandbox } from './sandbox';
import { APP_BOUNDS, type DeployApp } from './types';

const DEPLOY = { op: 'deploy_app', app: 'a', code: 'abc', callers: 'anybody' } as const;
const deploy = (bench: Bench, fields: Partial<DeployApp> = {}): unknown =>
  bench.ask('operator', { ...DEPLOY, ...fields });
const versionAfter = (bench: Bench, fields?: Partial<DeployApp>): unknown =>
  (deploy(bench, fields) as { app: Program }).app.sandbox;

describe("an application's version of the sandbox", () => {
  it('stays through upgrades until a deployment names another', () => {
    const bench = new Bench(basisIn(4));
    expect(versionAfter(bench)).toBeUndefined();
    expect(deploy(bench, { sandbox: 2 })).toMatchObject({ reason: 'unknown_field' });
    bench.upgrade();
    const deployments: Partial<DeployApp>[] = [{ code: 'new' }, { app: 'b' }, { sandbox: 2 }, {}, { sandbox: 1 }];
    expect(deployments.map((fields) => versionAfter(bench, fields))).toEqual([undefined, 2, 2, 2, undefined]);
  });

  it('passes to a successor', () => {
    const basis = basisIn(4);
    const bench = new Bench(basis);
    bench.upgrade();
    deploy(bench);
    bench.succeed(1000);
    expect(bench.ask('ann', { op: 'get_app', app: 'a' })).toMatchObject({ app: { sandbox: 2 } });
  });

  it.each([
    [4, APP_BOUNDS.codeBytes],
    [5, APP_BOUNDS.largeCodeBytes],
  ])('allows code in protocol %d up to %d bytes', (protocol, max) => {
    const bench = new Bench(basisIn(protocol));
    expect(deploy(bench, { code: 'x'.repeat(max) })).toHaveProperty('app');
    expect(deploy(bench, { code: 'x'.repeat(max + 1) })).toMatchObject({ reason: 'not_text', params: { max } });
  });
});

it('only a deployment may use the larger request size', () => {
  const value = '\u0001'.repeat(STATE_REQUEST_BYTES_MAX / 6);
  expect(new Bench().ask('ann', { op: 'put', key: 'k', value })).toMatchObject({ reason: 'request_too_large' });
});

it('the state retains its modules before each deployment, and loads them all on request', () => {
  const inspect = jest.fn(() => ({ outcome: { calls: ['f'], queries: [] }, instructions: 1 }));
  const retain = jest.fn();
  const sandbox: Sandbox = { inspect, retain, run: jest.fn() };
  const bench = new Bench({ ...basisIn(5), sandbox });
  for (const app of ['a', 'b']) deploy(bench, { app });
  expect(retain.mock.lastCall).toMatchObject([[{ name: 'a' }]]);
  inspect.mockClear();
  bench.state.preloadApps();
  expect(inspect.mock.calls).toMatchObject([[{ name: 'a' }], [{ name: 'b' }]]);
});
