import { call, deploy, detailsIn, PAUSE, QUERY, REMOVE } from '../testing/app-requests';
import { basisOf, idOf } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import { pageDigest, planRestore, type AppEntry, type RestorePlan } from './restore-pages';
import { APP_BOUNDS, type RestorePage } from './types';

const { hash } = basisOf();
const LARGEST = JSON.stringify('😀"'.repeat(10_922) + 'xx');
let bench: ClientBench;

const entries = (data: Record<string, string>): AppEntry[] => Object.entries(data);
const numbered = (prefix: string, length: number) =>
  Array.from({ length }, (_, at): AppEntry => [prefix + String(at).padStart(4, '0'), '1']);
const planOf = (data: AppEntry[]) => planRestore(hash, 'a', data);
const send = (page: RestorePage) => bench.run('ann', { op: 'restore_app_page', app: 'a', ...page });
const stored = () => bench.state.list({ prefix: '~app/a/' }).entries.map(({ key, value }) => [key.slice(7), value]);

function step({ pages }: RestorePlan) {
  expect(send(pages.get(detailsIn(bench).restore!.next!)!).error).toBeUndefined();
}

function finish(plan: RestorePlan) {
  while (detailsIn(bench).status === 'restoring') step(plan);
}

function begin(data: AppEntry[]) {
  const plan = planOf(data);
  expect(bench.run('operator', plan.request).error).toBeUndefined();
  return plan;
}

beforeEach(() => {
  bench = new ClientBench();
  bench.run('operator', deploy('code', { readers: [idOf('reader')] }));
  bench.run('ann', call(['put', 'b', '1'], ['put', 'c', '1'], ['put', '\uFEFFz', '1']));
});

describe('a restore', () => {
  it('leaves exactly the approved data, and reports only the differences to watchers', () => {
    bench.admit('n0', 'reader', { role: 'restricted' });
    bench.run('operator', deploy('code', { app: 'ab' }));
    bench.run('ann', { ...call(['put', 'x', '1']), app: 'ab' });
    const { revision: after } = bench.state;
    const data = entries({ a: LARGEST, b: '1', c: '2' });
    const plan = begin(data);
    finish(plan);
    expect(stored()).toEqual(data);
    expect(detailsIn(bench)).toMatchObject({ status: 'active', used_bytes: plan.request.bytes });
    expect(bench.state.usage.keys).toBe(4);
    const { changes } = bench.state.changes({ of: 'keys', prefix: '~app/', after, reader: idOf('reader') })!;
    expect(changes.map(({ kind, key }) => `${kind} ${key.slice(7)}`)).toEqual(['delete \uFEFFz', 'put a', 'put c']);
  });

  it('deletes at most 1,000 keys in one request, and all of them in the end', () => {
    finish(begin(numbered('k', 2100)));
    const plan = begin([]);
    step(plan);
    expect(bench.state.usage.keys).toBe(1100);
    finish(plan);
    expect(detailsIn(bench).used_bytes).toBe(0);
  });

  it('runs no function before its last page, also after a deployment and in a successor', () => {
    const plan = begin(numbered('a', 1001));
    step(plan);
    bench.run('operator', deploy('newer'));
    bench.succeed();
    for (const request of [call(), QUERY]) expect(bench.run('ann', request).reason).toBe('app_restoring');
    finish(plan);
    expect(bench.run('ann', call()).error).toBeUndefined();
  });

  it('can replace an unfinished restore, and does not end a pause', () => {
    bench.run('operator', PAUSE);
    step(begin(entries({ x: '1', y: LARGEST })));
    const plan = begin([['a', '2']]);
    expect(detailsIn(bench).restore?.partial).toBe(true);
    finish(plan);
    expect(stored()).toEqual([['a', '2']]);
    expect(detailsIn(bench)).toMatchObject({ status: 'paused', restore: { partial: false } });
  });

  it('accepts only the next page of the approved data', () => {
    const plan = begin(numbered('a', 1001));
    const [last, first] = [...plan.pages.values()] as [RestorePage, RestorePage];
    for (const page of [last, { ...first, text: first.text.replace('\t1', '\t2') }, { ...first, next: '0'.repeat(64) }])
      expect(send(page).reason).toBe('unexpected_restore_page');
    finish(plan);
    for (const page of [first, last]) expect(send(page).reason).toBe('unexpected_restore_page');
  });

  it.each([
    ['a value that is not JSON', 'a\tx\n', 1, 42],
    ['a repeated key', 'a\t1\na\t1\n', 2, 84],
    ['an empty key', '1\n', 1, 41],
    ['a long key', `${'k'.repeat(APP_BOUNDS.keyBytes + 1)}\t1\n`, 1, 442],
    ['more bytes than approved', 'a\t11\n', 1, 42],
    ['fewer keys than approved', 'a\t1\n', 2, 42],
    ['an incomplete last line', 'a\t1\nb', 1, 42],
    [
      'too many lines',
      numbered('k', 1001)
        .map(([key]) => `${key}\t1\n`)
        .join(''),
      1001,
      46_046,
    ],
  ])('refuses a page with %s', (_, text, keys, bytes) => {
    bench.run('operator', { op: 'restore_app', app: 'a', digest: pageDigest(hash, { text }), keys, bytes });
    expect(send({ text }).reason).toBe('invalid_restore_page');
  });

  it.each([
    ['quota_bytes', () => deploy('code', { quota_bytes: 138 })],
    ['keys', () => ({ op: 'set_limits', keys: 3 }) as const],
    ['bytes', () => ({ op: 'set_limits', bytes: bench.state.usage.bytes + 9 }) as const],
  ])('begins only if the data fits into the limit %s', (limit, request) => {
    bench.run('operator', request());
    expect(bench.run('operator', planOf(numbered('k', 4)).request)).toMatchObject({ error: 'STATE_FULL', limit });
    finish(begin(numbered('k', 3)));
  });

  it('keeps the idempotency records', () => {
    const keyed = { ...call(['get', 'b'], ['put', 'paid', '1']), idempotency_key: 'k' };
    bench.run('ann', keyed);
    finish(begin([]));
    expect(bench.run('ann', keyed)).toMatchObject({ output: '["1",null]' });
    expect(stored()).toEqual([]);
  });

  it('ends with a removal, and works after a new deployment', () => {
    begin([]);
    for (const request of [REMOVE, deploy('code')]) bench.run('operator', request);
    expect(send({ text: '' }).reason).toBe('unexpected_restore_page');
    finish(begin([['a', '1']]));
    expect(stored()).toEqual([['a', '1']]);
  });

  it('tells a restricted client that the data is partial, but no digest', () => {
    bench.admit('n0', 'bidder', { role: 'restricted' });
    step(begin(numbered('a', 1001)));
    expect(detailsIn(bench, idOf('bidder')).restore).toEqual({ partial: true, revision: bench.state.revision });
  });
});
