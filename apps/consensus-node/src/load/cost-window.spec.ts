import { WAITING_CALLS_MAX } from './call-queue';
import { CostWindow, HOLD_MS_MAX, URGENT_HOLDS_MAX } from './cost-window';
import { createJob } from './member-load';

let window: CostWindow;
let outcomes: string[];
beforeEach(() => {
  jest.useFakeTimers();
  window = new CostWindow({ least: 8, first: 64, most: 512 }, () => undefined);
  outcomes = [];
});
afterEach(() => jest.useRealTimers());

const jobOf = (instance: string, priority?: 'urgent') => createJob('put', priority, { client: '', instance });
/** Starts work that never ends. */
const enter = (name: string, cost: number, priority?: 'urgent'): void =>
  void window.enter(jobOf(name, priority), cost).then(
    () => outcomes.push(name),
    (error: unknown) => outcomes.push(`${name} ${(error as { code: string }).code}`),
  );

/** Keeps 200 calls going for 3 s, and returns how many are then inside the window. */
async function settledInFlight(latencyMs: (inFlight: number) => number): Promise<number> {
  let inFlight = 0;
  const work = () => new Promise((resolve) => setTimeout(() => resolve(inFlight--), latencyMs(++inFlight)));
  const call = (): void => void window.run(jobOf('a'), 1, work).then(call, call);
  Array.from({ length: 200 }, call);
  await jest.advanceTimersByTimeAsync(3_000);
  return inFlight;
}

describe('a window for the cost of work in flight', () => {
  it('stops counting work that never ends, and refuses a call that has waited for 2 s', async () => {
    for (const name of ['first', 'second', 'third']) enter(name, 100);
    await jest.advanceTimersByTimeAsync(HOLD_MS_MAX - 1);
    expect(outcomes).toEqual(['first']);
    await jest.advanceTimersByTimeAsync(501);
    expect(outcomes).toEqual(['first', 'second', 'third OVERLOADED']);
    expect(window.waiting).toBe(0);
  });

  it('admits a limited amount of urgent work while it is full', async () => {
    enter('put', 64);
    enter('renewal', 8, 'urgent');
    enter('further renewal', 8, 'urgent');
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual(['put', 'renewal']);
  });

  it('admits one small call of an idle caller while it is full', async () => {
    enter('heavy', 64);
    enter('modest', 0.5);
    enter('modest', 0.5);
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual(['heavy', 'modest']);
  });

  it('admits a small call of an idle caller while renewals fill the window and their reserve', async () => {
    enter('renewals', 64, 'urgent');
    enter('renewals', 8, 'urgent');
    enter('modest', 0.5);
    enter('heavy', 1);
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual(['renewals', 'renewals', 'modest']);
  });

  it('admits only some renewals of one caller to the reserve', async () => {
    enter('put', 64);
    for (let index = 0; index < 64; index++) enter('flood', 0.25, 'urgent');
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual(['put', ...Array<string>(URGENT_HOLDS_MAX).fill('flood')]);
  });

  it('admits a renewal of the caller whose ordinary calls fill the window', async () => {
    for (let index = 0; index < 64; index++) enter('busy', 1);
    enter('busy', 1, 'urgent');
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toHaveLength(65);
  });

  it('limits the reserve of idle callers, and reuses it when their work ends', async () => {
    enter('heavy', 100);
    const release = await window.enter(jobOf('first'), 0.5);
    for (const name of ['a', 'b', 'c', 'd', 'e']) enter(name, 0.5);
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual(['heavy', 'a', 'b', 'c']);
    release(false);
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual(['heavy', 'a', 'b', 'c', 'd']);
  });

  it.each([
    [2, 5],
    [1, 9],
  ])('admits %i calls of cost %i at a lower limit of 8', async (admitted, cost) => {
    window = new CostWindow({ least: 8, first: 8, most: 512 }, () => undefined);
    for (let index = 0; index < 3; index++) enter('envelope', cost);
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toHaveLength(admitted);
  });

  it('refuses a call of the caller with the most waiting calls when its queue is full', async () => {
    for (let index = 0; index <= WAITING_CALLS_MAX; index++) enter('heavy', 64);
    enter('modest', 1);
    await jest.advanceTimersByTimeAsync(0);
    expect(outcomes).toEqual(['heavy', 'heavy OVERLOADED']);
    expect(window.waiting).toBe(WAITING_CALLS_MAX);
  });

  it('grows if the latency comes from distance', async () => {
    expect(await settledInFlight(() => 300)).toBe(200);
  });

  it('shrinks if the latency comes from the work in flight', async () => {
    expect(await settledInFlight((inFlight) => 5 * inFlight)).toBeLessThan(24);
  });
});
