import { type CodeRequest, fail, FIRST_CALLS } from '@concordat/shared-state';
import { CallWindows, type EndCalls } from './call-windows';
import { createJob } from './member-load';

const CALL: CodeRequest = { op: 'call_app', app: 'a', function: 'work' };
const OTHER: CodeRequest = { ...CALL, function: 'work2' };
const REFUSED = { revision: 1, ...fail('ENVELOPE_FULL', 'work_limit_reached', { scope: 'batch' }) };

let windows: CallWindows;
let inFlight: EndCalls[];

async function send(count: number, ...calls: CodeRequest[]): Promise<void> {
  for (let index = 0; index < count; index++)
    void windows.enter(createJob('call_app'), calls).then((end) => inFlight.push(end));
  await jest.advanceTimersByTimeAsync(0);
}

/** Executes the calls in flight as one batch, and returns the number of refused calls. */
async function batch(steps: number, { room = Infinity, output = '1' } = {}): Promise<number> {
  const calls = inFlight.splice(0);
  windows.onRun(CALL, steps);
  for (const [index, end] of calls.entries()) end([index < room ? { revision: 1, output } : REFUSED]);
  await jest.advanceTimersByTimeAsync(0);
  return Math.max(0, calls.length - room);
}

beforeEach(() => {
  jest.useFakeTimers();
  windows = new CallWindows(() => undefined);
  inFlight = [];
});
afterEach(() => jest.useRealTimers());

it.each([
  [200_000, 1, 1],
  [5_000, 1, 25],
  [5_000, 60_000, 2],
  [10, 1, 1_000],
])('a member submits calls of %i steps and %i bytes of output %i at a time', async (steps, bytes, expected) => {
  await send(1_100, CALL);
  expect(inFlight).toHaveLength(FIRST_CALLS);
  await batch(steps, { output: '1'.repeat(bytes) });
  expect([inFlight.length, windows.placesFor(CALL)]).toEqual([expected, expected]);
});

it('a new burst begins with few calls, although earlier calls were cheap', async () => {
  await send(1, CALL);
  await batch(10);
  await send(100, CALL);
  expect([inFlight.length, windows.waiting]).toEqual([FIRST_CALLS, 100 - FIRST_CALLS]);
});

it('a member submits fewer calls while others fill the batches, and more afterwards', async () => {
  await send(1_000, CALL);
  let refused = 0;
  for (let count = 0; count < 100; count++) refused += await batch(10_000, { room: 3 });
  expect(refused).toBeLessThan(30);
  for (let count = 0; count < 40; count++) await batch(10_000);
  expect(inFlight).toHaveLength(12);
});

it('a full window delays no other function, and a refused envelope frees the places that it has taken', async () => {
  await send(FIRST_CALLS, OTHER);
  const envelope = [OTHER, undefined, ...Array.from({ length: FIRST_CALLS }, () => CALL)];
  const entering = windows.enter(createJob('submit_state', 'normal', undefined, 1_000), envelope);
  await Promise.all([expect(entering).rejects.toThrow('overloaded'), jest.advanceTimersByTimeAsync(600)]);
  await send(1, CALL);
  expect(inFlight).toHaveLength(FIRST_CALLS + 1);
});
