import { type CodeRequest } from '@concordat/shared-state';
import { createJob } from './member-load';
import { SLOW_STEPS, SlowFunctions } from './slow-functions';

const LOOP: CodeRequest = { op: 'call_app', app: 'a', function: 'loop' };
const OTHER: CodeRequest = { ...LOOP, app: 'b' };
const RUN_MS = 50;

let code: SlowFunctions;
let runningMs: number;

/** A run blocks the thread, so it advances the clock without firing timers. */
function run(request: CodeRequest, { steps = 200_000, ms = RUN_MS, sha256 = 'first' } = {}): void {
  const onEnd = code.onRun(request, sha256);
  runningMs += ms;
  onEnd(steps);
}
const enter = (request: CodeRequest, client = ''): Promise<unknown> | undefined =>
  code.enter(createJob('call_app', 'normal', { client, instance: '' }), [request]);

function roundOf(member: string): void {
  code.checkRound([LOOP], createJob('attest_reads', 'peer', { member, client: '', instance: '' }));
  run(LOOP);
}

beforeEach(() => {
  jest.useFakeTimers({ now: 0 });
  runningMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => Date.now() + runningMs);
  code = new SlowFunctions(() => undefined);
});
afterEach(() => jest.useRealTimers());

it.each([1, 2])('slow functions get a quarter of the time together (%i flooded)', async (count) => {
  const flood = (request: CodeRequest): void =>
    void enter(request)
      ?.then(
        () => run(request),
        () => undefined,
      )
      .then(() => flood(request));
  for (const request of [LOOP, OTHER].slice(0, count)) {
    run(request);
    for (let caller = 0; caller < 16; caller++) flood(request);
  }
  await jest.advanceTimersByTimeAsync(10_000);
  expect(runningMs / performance.now()).toBeCloseTo(0.25, 1);
});

it('a slow function delays no other function, and no function is slow because the process paused', () => {
  run(LOOP);
  run(OTHER, { steps: SLOW_STEPS, ms: 1000 });
  for (const request of [OTHER, { ...LOOP, function: 'add' }]) expect(enter(request)).toBeUndefined();
});

it('a long input does not make its function slow for short inputs', () => {
  const padded = { ...LOOP, input: '1'.repeat(1_025) };
  run(padded);
  expect(enter(padded)).toBeDefined();
  expect(enter({ ...LOOP, input: '1'.repeat(1_024) })).toBeUndefined();
});

it('waiting calls are admitted one at a time, and a modest caller overtakes a backlog', async () => {
  run(LOOP);
  const admitted: string[] = [];
  for (const client of ['busy', 'busy', 'busy', 'busy', 'modest'])
    void enter(LOOP, client)?.then(() => admitted.push(client));
  await jest.advanceTimersByTimeAsync(4 * RUN_MS);
  expect(admitted).toEqual(['busy', 'modest']);
  expect(code.waiting).toBe(3);
});

it('a call that has ended passes on its turn, unless it has run', () => {
  run(LOOP);
  const refused = createJob('call_app');
  const executed = createJob('call_app');
  for (const job of [refused, executed, createJob('call_app')]) void code.enter(job, [LOOP]);
  code.leave(createJob('get_key'));
  expect(code.waiting).toBe(2);
  code.leave(refused);
  expect(code.waiting).toBe(1);
  run(LOOP);
  code.leave(executed);
  expect(code.waiting).toBe(1);
});

it("one member's rounds keep neither another member nor a waiting call from a slow function", async () => {
  const flood = (): void =>
    expect(() => {
      for (let count = 0; count < 10; count++) roundOf('n2');
    }).toThrow('overloaded');
  flood();
  expect(() => roundOf('n3')).not.toThrow();
  expect(() => roundOf('n3')).toThrow('overloaded');
  const waiting = enter(LOOP)?.catch(() => 'refused');
  while (code.waiting > 0) {
    flood();
    await jest.advanceTimersByTimeAsync(50);
  }
  expect(await waiting).not.toBe('refused');
});

it('a member that has caught up on many slow calls refuses the function for at most 4 s', async () => {
  for (let count = 0; count < 1000; count++) run(LOOP);
  expect(() => roundOf('n2')).toThrow('overloaded');
  const refused = expect(enter(LOOP)).rejects.toMatchObject({ code: 'OVERLOADED' });
  await jest.advanceTimersByTimeAsync(4_000);
  await refused;
  void enter(LOOP);
  expect(code.waiting).toBe(0);
});

it.each([
  ['one quick run of new code', 1, 'second'],
  ['a series of quick runs', 11, 'first'],
])('a function is no longer slow after %s', async (_, runs, sha256) => {
  run(LOOP, { ms: 500 });
  const waiting = enter(LOOP);
  for (let count = 0; count < runs; count++) run(LOOP, { steps: 100, ms: 0, sha256 });
  expect(code.isEmpty).toBe(true);
  await waiting;
});

it('a member forgets a slow function that has not run for a minute', () => {
  run(LOOP);
  jest.advanceTimersByTime(61_000);
  expect(enter(LOOP)).toBeUndefined();
});

it('a function that is not slow costs as much as its recent runs, until it is quick again', () => {
  run(LOOP, { steps: 9_000 });
  expect([code.isEmpty, code.costs.of([LOOP, LOOP, OTHER, { op: 'tick' }])]).toEqual([true, 36]);
  for (let count = 0; count < 20; count++) run(LOOP, { steps: 100 });
  expect(code.costs.isEmpty).toBe(true);
});
