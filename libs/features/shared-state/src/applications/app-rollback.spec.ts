import { call, deploy, detailsIn, PAUSE, REMOVE, rollback } from '../testing/app-requests';
import { basisIn, idOf } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import type { AppOperation } from './types';

function after(requests: AppOperation[], bench = new ClientBench()) {
  for (const request of requests) expect(bench.run('operator', request).error).toBeUndefined();
  return bench;
}

describe('a rollback', () => {
  it('returns to the code before a change of terms, and keeps the current terms, the data and a pause', () => {
    const terms = { callers: [idOf('ann')], quota_bytes: 99 };
    const bench = after([deploy('good'), deploy('bad'), call(['put', 'x', '1']), PAUSE, deploy('bad', terms)]);
    bench.succeed();
    expect(JSON.stringify(detailsIn(bench))).not.toContain('good');
    after([rollback(1, 'good')], bench);
    expect(detailsIn(bench)).toMatchObject({ version: 4, code: 'good', status: 'paused', used_bytes: 42, ...terms });
  });

  it.each([
    ['version', rollback(1, 'good')],
    ['code', rollback(3, 'bad')],
  ])('fails if it names another %s', (_, request) => {
    const bench = after(['good', 'bad', 'good', 'new'].map((code) => deploy(code)));
    expect(bench.run('operator', request).reason).toBe('previous_version_differs');
  });

  it('cannot be repeated, or bring back the code that it replaced', () => {
    const bench = after([deploy('good'), deploy('bad'), rollback(1, 'good')]);
    for (const request of [rollback(1, 'good'), rollback(2, 'bad')])
      expect(bench.run('operator', request).reason).toBe('no_previous_version');
    expect(detailsIn(after([deploy('worse'), rollback(3, 'good')], bench)).code).toBe('good');
  });

  it.each(['good', 'bad'])('returns an application of protocol 4 from %s code to its sandbox', (code) => {
    const bench = after([deploy('first'), deploy('good')], new ClientBench({}, basisIn(4)));
    expect(detailsIn(bench)).not.toHaveProperty('previous');
    expect(bench.run('operator', rollback(1, 'first')).error).toBe('INVALID_FIELD');
    bench.upgrade();
    after([deploy(code, { sandbox: 2 }), rollback(2, 'good')], bench);
    expect(detailsIn(bench)).not.toHaveProperty('sandbox');
  });

  it('does not return to the code of a removed application', () => {
    const bench = after([deploy('good'), deploy('bad'), PAUSE, REMOVE, deploy('other')]);
    expect(bench.run('operator', rollback(1, 'good')).reason).toBe('no_previous_version');
    expect(detailsIn(bench).status).toBe('active');
  });
});
