import { ZERO_DIGEST } from '@concordat/protocol';
import { subjectsOf } from '../changes/subject';
import { validateRequest } from '../read-request';
import type { UnorderedRead } from '../reads/question';
import { Bench, idOf } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import type { ScriptStep } from '../testing/scripted-sandbox';
import { APP_BOUNDS, type DeployApp } from './types';

const DEPLOY = { op: 'deploy_app', app: 'a', code: 'abc', callers: 'anybody' } as const;
const REMOVE = { op: 'remove_app', app: 'a' } as const;
const call = (...steps: ScriptStep[]) =>
  ({ op: 'call_app', app: 'a', function: 'run', input: JSON.stringify(steps) }) as const;
const query = (...steps: ScriptStep[]) => ({ ...call(...steps), op: 'query_app' }) as const;
const output = (...results: unknown[]) => ({ output: JSON.stringify(results) });

function deployed(terms: Partial<DeployApp> = {}) {
  const bench = new ClientBench();
  bench.run('operator', { ...DEPLOY, ...terms });
  return bench;
}
const evaluated = ({ state }: ClientBench, read: UnorderedRead, reader = 'ann') =>
  state.evaluate([{ nonce: ZERO_DIGEST, reads: [read], reader: idOf(reader) }])[0];
const watched = ({ state }: ClientBench, reader = 'ann') =>
  state.changes({ of: 'keys', prefix: '~app/', after: 0, reader: idOf(reader) })?.changes;

describe('a call of an application', () => {
  it('writes watchable keys at one revision, and gets its caller and the log time', () => {
    const bench = deployed();
    const revision = bench.state.revision + 1;
    expect(bench.run('ann', call(['put', 'x', '1'], ['put', 'y', '2'], ['context']))).toEqual({
      revision,
      ...output(null, null, { caller: idOf('ann'), time: bench.time }),
    });
    expect(watched(bench)).toMatchObject([
      { key: '~app/a/x', value: '1', revision },
      { key: '~app/a/y', value: '2', revision },
    ]);
    expect(bench.run('n0', query(['context'], ['list', '', 'x']))).toMatchObject(
      output({ caller: null }, [['y', '2']]),
    );
  });

  it('changes nothing if it throws', () => {
    expect(deployed().run('ann', call(['put', 'x', '1'], ['require', 'y'])).error).toBe('APP_ERROR');
  });

  it('cannot see an application whose name starts with its own', () => {
    const bench = deployed();
    bench.run('operator', { ...DEPLOY, app: 'ab' });
    bench.run('ann', { ...call(['put', 'x', '1']), app: 'ab' });
    expect(bench.run('ann', call(['list', ''], ['get', '../ab/x']))).toMatchObject(output([], null));
  });

  it('is permitted only to the listed callers', () => {
    const bench = deployed({ callers: [idOf('ann')] });
    const errors = ['ann', 'ben', 'operator', 'n0'].map((name) => bench.run(name, call()).error);
    expect(errors).toEqual([undefined, 'NOT_PERMITTED', 'NOT_PERMITTED', 'NOT_PERMITTED']);
  });

  it.each([
    [{ ...call(), app: 'b' }, 'no_such_app'],
    [{ ...call(), function: 'constructor' }, 'no_such_function'],
    [{ ...query(), function: 'loop' }, 'no_such_function'],
    [{ ...call(), input: '{' }, 'not_json_text'],
    [{ ...call(), input: '1'.repeat(APP_BOUNDS.jsonBytes + 1) }, 'not_text'],
    [{ ...DEPLOY, app: 'a/b' }, 'not_app_name'],
    [{ ...DEPLOY, code: ' '.repeat(APP_BOUNDS.largeCodeBytes + 1) }, 'not_text'],
    [{ ...DEPLOY, code: '' }, 'invalid_app_module'],
  ])('rejects the invalid request %#', (request, reason) => {
    expect(deployed().run('operator', request)).toMatchObject({ reason });
  });

  it('stays within its quota, and may shrink after the quota was lowered', () => {
    const bench = deployed({ quota_bytes: 84 });
    expect(bench.run('ann', call(['put', 'x', '1'], ['put', 'y', '2'])).error).toBeUndefined();
    expect(bench.run('ann', call(['put', 'x', '10']))).toMatchObject({ reason: 'app_quota_reached' });
    bench.run('operator', { ...DEPLOY, quota_bytes: 1 });
    expect(bench.run('ann', call(['delete', 'y'], ['put', 'x', '10'])).error).toBeUndefined();
    expect(bench.run('ann', { op: 'list_apps' })).toMatchObject({ apps: [{ used_bytes: 43 }] });
  });

  it.each(['bytes', 'keys', 'value_bytes'])("stays within the swarm's limit %s", (limit) => {
    const bench = deployed();
    bench.run('operator', { op: 'set_limits', [limit]: 0 });
    expect(bench.run('ann', call(['put', 'x', '1']))).toMatchObject({ error: 'STATE_FULL', limit });
  });

  it('counts its instructions against a work limit that other writes do not share', () => {
    const bench = new Bench();
    bench.ask('operator', DEPLOY);
    const results = bench.batch('ann', [{ ...call(), function: 'loop' }, call(), { op: 'put', key: 'k', value: '' }]);
    expect(results.map((result) => 'error' in result && result.error)).toEqual([false, 'ENVELOPE_FULL', false]);
    expect(bench.ask('ann', call())).toMatchObject(output());
  });
});

describe('a query of an application', () => {
  it('cannot write', () => {
    const bench = deployed();
    expect(evaluated(bench, query(['put', 'x', '1']))?.results).toMatchObject([{ reason: 'query_writes' }]);
    expect(bench.run('ann', query(['delete', 'x']))).toMatchObject({ reason: 'query_writes' });
  });

  it('gets the same caller and no time, whether it is ordered or not', () => {
    const bench = deployed();
    const expected = output({ caller: idOf('ann') });
    expect(evaluated(bench, query(['context']))?.results).toEqual([expected]);
    expect(bench.run('ann', query(['context']))).toMatchObject(expected);
  });

  it.each<UnorderedRead>([
    query(['get', 'x']),
    query(['require', 'x']),
    { op: 'get_app', app: 'a' },
    { op: 'list_apps' },
  ])('has held its result only since the last call that wrote: %#', (read) => {
    const bench = deployed();
    bench.run('ann', call(['put', 'x', '1']));
    const { revision } = bench.run('ann', call(['delete', 'x']));
    bench.put('ann', 'unrelated');
    expect(evaluated(bench, read)?.since).toBe(revision);
  });
});

describe('an application', () => {
  it('needs protocol 4', () => {
    expect([DEPLOY, call(), query()].map((each) => validateRequest(each, 3)?.reason)).toEqual(
      Array(3).fill('not_choice'),
    );
  });

  it('keeps its data through an upgrade and a succession', () => {
    const bench = deployed({ code: 'x'.repeat(APP_BOUNDS.codeBytes) });
    bench.run('ann', call(['put', 'x', '1']));
    bench.run('operator', DEPLOY);
    bench.succeed();
    const sha256 = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';
    expect(bench.run('ann', { op: 'get_app', app: 'a' })).toMatchObject({
      app: { version: 2, code: 'abc', sha256, used_bytes: 42 },
    });
    expect(bench.run('ann', call(['get', 'x']))).toMatchObject(output('1'));
  });

  it('is the only writer of its keys, even against operators', () => {
    const bench = deployed();
    bench.run('ann', call(['put', 'x', '1']));
    const put = { op: 'put', key: '~app/a/x', value: '2' } as const;
    for (const request of [put, { op: 'txn', then: [put] }, { op: 'delete_prefix', prefix: '~app/a/' }] as const)
      expect(bench.run('operator', request)).toMatchObject({ reason: 'app_key' });
  });

  it('does not adopt keys that it did not write', () => {
    const bench = new ClientBench();
    bench.put('operator', '~app/a/x');
    expect(bench.run('operator', DEPLOY)).toMatchObject({ reason: 'app_keys_exist' });
  });

  it('cancels earlier approvals of its other versions', () => {
    const subjects = [DEPLOY, REMOVE].map((request) => subjectsOf('id', { kind: 'state', request }));
    expect(subjects).toEqual([['app/a'], ['app/a']]);
  });

  it('can be deployed only while fewer than 32 exist', () => {
    const bench = deployed();
    for (let index = 1; index < 32; index++) bench.run('operator', { ...DEPLOY, app: `a${index}` });
    expect(bench.run('operator', { ...DEPLOY, app: 'b' })).toMatchObject({ limit: 'applications' });
    expect(bench.run('operator', DEPLOY).error).toBeUndefined();
    bench.run('operator', REMOVE);
    expect(bench.run('operator', { ...DEPLOY, app: 'b' }).error).toBeUndefined();
  });

  it('runs nothing after its removal, while each writing batch deletes 1,000 of its keys', () => {
    const bench = deployed();
    bench.refusalsMayDrop = true;
    const { bytes } = bench.state.usage;
    for (const page of 'wxyz')
      bench.run('ann', call(...Array.from({ length: 800 }, (_, index) => ['put', `${page}${index}`, '1'] as const)));
    expect(bench.run('operator', REMOVE)).toMatchObject({ more: true });
    expect(bench.run('ann', call()).error).toBe('UNKNOWN_APP');
    expect(bench.run('operator', DEPLOY)).toMatchObject({ reason: 'app_being_removed' });
    expect(bench.state.usage.keys).toBe(200);
    expect(bench.run('operator', DEPLOY)).toMatchObject({ app: { version: 1, used_bytes: 0 } });
    expect(bench.state.usage).toMatchObject({ keys: 0, bytes });
  });
});

describe('a restricted client', () => {
  const ANN = [idOf('ann')];
  function restricted(terms: Partial<DeployApp>) {
    const bench = deployed();
    bench.admit('n0', 'ann', { role: 'restricted' });
    bench.run('ben', call(['put', 'x', '1']));
    bench.run('operator', { ...DEPLOY, ...terms });
    return bench;
  }

  it.each([
    [{ callers: [] }, []],
    [{ callers: ANN }, ['call_app', 'query_app', 'get_app']],
    [{ callers: [], readers: ANN }, ['query_app', 'get_app', 'get', 'list']],
  ])('has only the access that the terms give it: %#', (terms, permitted) => {
    const bench = restricted(terms);
    const reads = [
      { op: 'get', key: '~app/a/x' },
      { op: 'list', prefix: '~app/' },
    ] as const;
    const requests = [call(), query(), { op: 'get_app', app: 'a' } as const, ...reads];
    expect(requests.filter((each) => bench.run('ann', each).error === undefined).map(({ op }) => op)).toEqual(
      permitted,
    );
    expect(bench.run('ann', { op: 'list_apps' })).toHaveProperty('apps.length', Number(permitted.length > 0));
    expect(watched(bench)).toHaveLength(Number('readers' in terms));
  });

  it('leaves no trace in the metrics of a hidden application', () => {
    const bench = restricted({ callers: [] });
    const onResult = jest.fn();
    bench.state.runObserver = { onResult, onRun: jest.fn(), onFailure: jest.fn() };
    for (const client of ['ann', 'ben']) bench.run(client, call());
    expect(onResult.mock.calls).toMatchObject([[{ error: 'NOT_PERMITTED' }]]);
  });

  it('has seen a key only since it became a reader', () => {
    const bench = restricted({ readers: ANN });
    expect(evaluated(bench, { op: 'get', key: '~app/a/x' })?.since).toBe(bench.state.revision);
  });

  it('cannot watch the history of a removed application with the same name', () => {
    const bench = restricted({});
    bench.run('operator', REMOVE);
    bench.run('operator', { ...DEPLOY, readers: ANN });
    bench.run('ben', call(['put', 'y', '2']));
    expect(watched(bench)).toMatchObject([{ key: '~app/a/y' }]);
  });
});
