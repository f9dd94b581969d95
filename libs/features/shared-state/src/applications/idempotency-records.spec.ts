import { DAY_MS, ZERO_DIGEST } from '@concordat/protocol';
import { SPACES } from '../layout';
import type { StateRequest } from '../requests';
import type { Failure, Outcomes } from '../results';
import { basisIn, Bench, idOf } from '../testing/bench';
import { admissionOf } from '../testing/client-bench';
import { replacement } from '../testing/replacement';
import type { ScriptStep } from '../testing/scripted-sandbox';
import { inputTokens } from './input-tokens';
import { APP_BOUNDS } from './types';

const HOUR_MS = DAY_MS / 24;
const DEPLOY = { op: 'deploy_app', app: 'a', code: 'abc', callers: 'anybody' } as const;
const GET = { op: 'get_app', app: 'a' } as const;
const plain = (...steps: ScriptStep[]) =>
  ({ op: 'call_app', app: 'a', function: 'run', input: JSON.stringify(steps) }) as const;
const keyed = (key: string, ...steps: ScriptStep[]) => ({ ...plain(...steps), idempotency_key: key });
const WRITE = keyed('k', ['get', 'x'], ['put', 'x', '1']);

let bench: Bench;
const run = (caller: string, request: StateRequest) => bench.ask(caller, request) as Partial<Failure>;
const operate = (request: StateRequest) => expect(bench.ask('operator', request)).not.toHaveProperty('error');
const runs = () => bench.state.get('~app/a/x')?.version;
const usage = () => (bench.state.resultFor(undefined, GET, 0) as Outcomes['get_app']).app.idempotency;
const entriesIn = (...spaces: number[]) =>
  [...(bench.state.commit()?.entries() ?? [])].filter(([key]) => spaces.includes(key[0] ?? 0)).length;

function pass(intervals: number, intervalMs = HOUR_MS): void {
  for (let passed = 0; passed < intervals; passed++) {
    bench.time += intervalMs;
    run('bob', { op: 'put', key: 'other', value: '' });
  }
}

/** Stores results of 10,000 bytes until one is refused. */
function fill(caller: string, app = 'a') {
  run(caller, { ...plain(['put', 'large', '1'.repeat(9996)]), app });
  const results = Array.from({ length: 30 }, (_, at) => run(caller, { ...keyed(`${at}`, ['get', 'large']), app }));
  return { stored: results.filter(({ error }) => error === undefined).length, reason: results.at(-1)?.reason };
}

beforeEach(() => {
  bench = new Bench();
  operate(DEPLOY);
});

describe('a call with an idempotency key', () => {
  it.each<[string, () => unknown]>([
    ['a day', () => pass(24)],
    ['a restart', () => bench.restart()],
    ['a succession', () => bench.succeed(1)],
    ['an upgrade', () => operate({ ...DEPLOY, code: 'other', quota_bytes: 0 })],
    ['a jump of the date', () => pass(1, 400 * DAY_MS)],
  ])('returns its first result and revision after %s', (_, event) => {
    const first = run('ann', WRITE);
    const before = usage();
    event();
    pass(1, 1);
    expect([run('ann', WRITE), runs(), usage()?.used_bytes]).toEqual([first, 1, before?.used_bytes]);
  });

  it('runs once within one batch', () => {
    const [first, second] = [...bench.envelope('ann', [WRITE]), ...bench.envelope('ann', [WRITE])];
    expect([second, runs()]).toEqual([first, 1]);
  });

  it('keeps a result of the largest size, also if it wrote nothing', () => {
    run('ann', plain(['put', 'x', '1'.repeat((APP_BOUNDS.jsonBytes - 8) / 2)]));
    operate({ ...DEPLOY, quota_bytes: 0 });
    const read = keyed('k', ['get', 'x'], ['get', 'x']);
    const first = run('ann', read);
    run('ann', plain(['delete', 'x']));
    bench.restart();
    expect([first.error, run('ann', read)]).toEqual([undefined, first]);
  });

  it('is bound to its function and input', () => {
    const first = run('ann', WRITE);
    const others = [{ ...WRITE, function: 'loop' }, keyed('k', ['put', 'x', '2'])];
    expect(others.map((other) => run('ann', other).error)).toEqual(['KEY_REUSED', 'KEY_REUSED']);
    expect([run('ann', { ...WRITE, input: ` ${WRITE.input}\n` }), runs()]).toEqual([first, 1]);
  });

  it('is scoped to its caller and application', () => {
    operate({ ...DEPLOY, app: 'b' });
    for (const caller of ['ann', 'bob', 'n0']) run(caller, WRITE);
    run('ann', { ...WRITE, app: 'b' });
    expect([runs(), bench.state.get('~app/b/x')?.version]).toEqual([3, 1]);
  });

  it('stays with a restricted client whose key is replaced', () => {
    run('n0', { ...admissionOf('n0', 'agent'), role: 'restricted' });
    const first = run('agent', WRITE);
    operate(replacement('agent', 'renewed'));
    expect([run('renewed', WRITE), runs()]).toEqual([first, 1]);
  });

  it('belongs to the party of a caller without a key, while ownership is by party', () => {
    const runsAfter = (byParty: boolean, key: string, members: string[]) => {
      operate({ op: 'set_access', owners_by_party: byParty });
      for (const member of members) run(member, { ...WRITE, idempotency_key: key });
      return runs();
    };
    expect(runsAfter(false, 'old', ['n0', 'n1'])).toBe(1);
    expect(runsAfter(true, 'old', ['n0', 'n1'])).toBe(1);
    expect(runsAfter(true, 'new', ['n0', 'n1', 'n0', 'n1'])).toBe(3);
    expect(runsAfter(false, 'new', ['n0', 'n2'])).toBe(3);
  });

  it('leaves its key unused if it fails', () => {
    operate({ ...DEPLOY, quota_bytes: 0 });
    const errors = [keyed('k', ['require', 'x']), WRITE].map((call) => run('ann', call).error);
    expect([errors, usage()]).toEqual([['APP_ERROR', 'STATE_FULL'], undefined]);
    operate(DEPLOY);
    expect([run('ann', WRITE).error, runs()]).toEqual([undefined, 1]);
  });

  it('is refused while its caller has no permission, and keeps its record', () => {
    const first = run('ann', WRITE);
    operate({ ...DEPLOY, callers: [idOf('bob')] });
    expect(run('ann', WRITE).reason).toBe('not_app_caller');
    operate(DEPLOY);
    expect(run('ann', WRITE)).toEqual(first);
  });

  it('runs again in a new application of the same name', () => {
    run('ann', WRITE);
    operate({ op: 'remove_app', app: 'a' });
    expect(run('ann', WRITE).error).toBe('UNKNOWN_APP');
    operate(DEPLOY);
    expect([usage(), run('ann', WRITE).error, runs()]).toEqual([undefined, undefined, 1]);
  });

  it('needs protocol 5', () => {
    const old = new Bench(basisIn(4));
    old.ask('operator', DEPLOY);
    expect(old.ask('ann', WRITE)).toMatchObject({ reason: 'unknown_field', params: { field: 'idempotency_key' } });
    old.upgrade();
    expect(old.ask('ann', WRITE)).toEqual(old.ask('ann', WRITE));
  });

  it.each(['', 'a\nb', 'é'.repeat(257)])('rejects invalid key %#', (key) => {
    expect(run('ann', keyed(key))).toMatchObject({
      error: 'INVALID_FIELD',
      params: { field: 'idempotency_key' },
    });
  });
});

describe('idempotency records', () => {
  it('expire after a day, in bounded steps, and leave nothing behind', () => {
    bench.batch(
      'ann',
      Array.from({ length: 300 }, (_, at) => keyed(`${at}`)),
    );
    pass(26);
    expect(entriesIn(SPACES.idempotencyRecord)).toBe(300 - 128);
    expect(bench.state.idempotencyBytes).toBe((300 - 128) * 130);
    pass(2);
    expect(entriesIn(SPACES.idempotencyRecord, SPACES.idempotencyExpiry, SPACES.idempotencyUsage)).toBe(0);
  });

  it('are not counted as expired leases if a vote deletes them', () => {
    const onLeaseExpired = jest.fn();
    bench.state.onLeaseExpired = onLeaseExpired;
    run('ann', WRITE);
    pass(25);
    bench.time += HOUR_MS;
    bench.ask('n0', { op: 'expire', leases: [[1, 0]] });
    expect(usage()).toBeUndefined();
    expect(onLeaseExpired).not.toHaveBeenCalled();
  });

  it('reach a steady size, even if every batch is large', () => {
    for (let day = 0; day < 6; day++) {
      bench.time += DAY_MS;
      bench.batch(
        'ann',
        Array.from({ length: 200 }, (_, at) => keyed(`${day}/${at}`)),
      );
    }
    expect(entriesIn(SPACES.idempotencyRecord)).toBe(600);
  });

  it('change the usage only at a revision that unordered reads report', () => {
    const since = () => bench.state.evaluate([{ nonce: ZERO_DIGEST, reads: [GET] }])[0]?.since;
    const added = bench.state.revision + 1;
    run('ann', keyed('k'));
    expect([usage(), since()]).toEqual([{ used_bytes: 130, quota_bytes: 128 * 1024 * 1024 }, added]);
    pass(26);
    expect([usage(), since()]).toEqual([undefined, added + 26]);
  });

  it('refuse a call whose record does not fit, which changes nothing', () => {
    operate({ ...DEPLOY, quota_bytes: 32 * 1024 });
    const first = run('ann', WRITE);
    expect(fill('ann')).toEqual({ stored: 12, reason: 'app_idempotency_quota_reached' });
    const { written } = bench;
    const refused = run('ann', keyed('more', ['put', 'x', '2'], ['get', 'large']));
    expect(refused).toMatchObject({ error: 'STATE_FULL', limit: 'idempotency_bytes', max: 128 * 1024 });
    expect([run('ann', WRITE), bench.written]).toEqual([first, written]);
  });

  it('of one caller leave room for other callers, and for data', () => {
    operate({ ...DEPLOY, app: 'b' });
    operate({ op: 'set_limits', bytes: 1024 * 1024 });
    expect(fill('ann')).toEqual({ stored: 12, reason: 'swarm_idempotency_quota_reached' });
    expect([fill('ann', 'b').stored, fill('bob').stored]).toEqual([0, 6]);
    expect(bench.state.usage.bytes).toBeLessThan(30_000);
  });

  it('let a full application shrink in a full swarm', () => {
    run('ann', plain(['put', 'x', '1'], ['put', 'large', '1'.repeat(9000)]));
    operate({ ...DEPLOY, quota_bytes: 0 });
    operate({ op: 'set_limits', bytes: 8000 });
    expect([run('ann', keyed('k', ['delete', 'x'])).error, runs()]).toEqual([undefined, undefined]);
  });
});

describe('the tokens of an input', () => {
  it('ignore white space, the order of keys, escapes and the notation of numbers', () => {
    expect(inputTokens('[{"b": {"y": 1.0, "x": 1e-07}, "a": "\\u00e9"}, -0.0]')).toEqual(
      inputTokens('[{"a":"é","b":{"x":1e-7,"y":1}},0]'),
    );
  });

  it('differ for different values, however unusual', () => {
    const deep = (value: number) => `${'['.repeat(30_000)}${value}${']'.repeat(30_000)}`;
    const inputs =
      '1 "1" null 1e999 [] {} [1,2] [2,1] [[1],2] [[2,1]] ["a",1] {"a":1} {"a":null} {"__proto__":1} "\\ud800" "\\ud801"';
    const all = [...inputs.split(' '), deep(1), deep(2)];
    expect(new Set(all.map((input) => inputTokens(input).join('\n'))).size).toBe(all.length);
  });
});
