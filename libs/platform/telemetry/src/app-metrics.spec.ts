import { ZERO_DIGEST } from '@concordat/protocol';
import { Bench } from '@concordat/shared-state/testing';
import { createMetrics, type NodeMetrics } from './metrics';

const DEPLOY = { op: 'deploy_app', app: 'shop', code: 'code', callers: 'anybody', quota_bytes: 1 } as const;
const CALL = { op: 'call_app', app: 'shop', function: 'run', input: '[]' } as const;

let bench: Bench;
let metrics: NodeMetrics;

async function series({ isPublic = false } = {}): Promise<string[]> {
  metrics.apps.sample(bench.state.deployedApps);
  return (await metrics.scrape(isPublic)).body.split('\n').filter((line) => line.startsWith('app_'));
}

beforeEach(() => {
  metrics = createMetrics(undefined, { processMetrics: false });
  bench = new Bench();
  bench.state.runObserver = {
    onRun: () => () => undefined,
    onFailure: () => undefined,
    onResult: (result) => metrics.apps.count(result),
  };
  bench.ask('operator', DEPLOY);
});

describe('the metrics of applications', () => {
  it('count calls, queries, failures and steps, but no name that a caller invents', async () => {
    bench.ask('ann', { ...CALL, function: 'loop' });
    bench.ask('ann', { ...CALL, input: '[["require","x"]]' });
    bench.ask('ann', { ...CALL, input: '[["put","x","1"]]' });
    bench.ask('ann', { ...CALL, function: 'invented' });
    bench.ask('ann', { ...CALL, app: 'invented' });
    bench.state.evaluate([{ nonce: ZERO_DIGEST, reads: [{ ...CALL, op: 'query_app' }] }]);
    expect(await series()).toEqual([
      'app_calls_total{application="shop",kind="call"} 4',
      'app_calls_total{application="shop",kind="query"} 1',
      'app_failures_total{application="shop",error="APP_ERROR"} 1',
      'app_failures_total{application="shop",error="APP_LIMIT"} 0',
      'app_failures_total{application="shop",error="STATE_FULL"} 1',
      'app_failures_total{application="shop",error="other"} 1',
      expect.stringMatching(/^app_steps_total\{application="shop"\} 2000\d\d$/),
    ]);
  });

  it('continue after an upgrade, start again for a new application of the same name, and end with a removal', async () => {
    bench.ask('ann', CALL);
    bench.ask('operator', DEPLOY);
    expect(await series()).toContain('app_calls_total{application="shop",kind="call"} 1');
    bench.batch('operator', [{ op: 'remove_app', app: 'shop' }, DEPLOY]);
    expect(await series()).toContain('app_calls_total{application="shop",kind="call"} 0');
    bench.ask('operator', { op: 'remove_app', app: 'shop' });
    expect(await series()).toEqual([]);
  });

  it('show names only to a reader', async () => {
    bench.ask('ann', CALL);
    bench.ask('operator', { ...DEPLOY, app: 'auction' });
    const shown = await series({ isPublic: true });
    expect(shown).toContain('app_calls_total{application="#1",kind="call"} 1');
    expect(shown.join()).not.toMatch(/shop|auction/);
    expect((await series()).join()).toContain('shop');
  });
});
