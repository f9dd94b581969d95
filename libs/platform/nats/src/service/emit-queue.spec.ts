import { ApiError } from '@concordat/api/api-error';
import { EMIT_LIMITS, EmitQueue } from './emit-queue';

function scene() {
  const outcomes = { executed: 0, failed: 0, dropped: 0 };
  const started: number[] = [];
  const queue = new EmitQueue((outcome) => outcomes[outcome]++);
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  const push = (index: number, bytes = 1, fails = false): void =>
    queue.push({
      verb: `verb-${index % 3}`,
      bytes,
      async run() {
        started.push(index);
        await released;
        if (fails) throw new Error('refused');
      },
    });
  return { queue, outcomes, started, push, release };
}

describe('the queue of emitted calls', () => {
  it('runs a limited number of calls at a time, in their order, and continues after a failure', async () => {
    const { queue, outcomes, started, push, release } = scene();
    const indexes = Array.from({ length: 1_000 }, (_, index) => index);
    for (const index of indexes) push(index, 1, index < EMIT_LIMITS.running);
    expect(started).toHaveLength(EMIT_LIMITS.running);
    release();
    await queue.idle();
    expect(started).toEqual(indexes);
    expect(outcomes).toEqual({ executed: 744, failed: 256, dropped: 0 });
  });

  it.each([
    ['OVERLOADED', 2, 3, 'executed'],
    ['OVERLOADED', Infinity, EMIT_LIMITS.attempts, 'failed'],
    ['UNKNOWN_OUTCOME', 1, 1, 'failed'],
  ])('repeats only a call that was not executed: %s, %s times', async (code, failures, attempts, outcome) => {
    jest.useFakeTimers();
    const onEmitted = jest.fn<undefined, [string, string]>();
    let runs = 0;
    const run = () => (++runs > failures ? Promise.resolve() : Promise.reject(new ApiError(429, code, 'refused')));
    new EmitQueue(onEmitted).push({ verb: 'put', bytes: 1, run });
    await jest.runAllTimersAsync();
    jest.useRealTimers();
    expect({ runs, outcomes: onEmitted.mock.calls.map(([each]) => each) }).toEqual({
      runs: attempts,
      outcomes: [outcome],
    });
  });

  it.each([
    ['calls', EMIT_LIMITS.calls, 1],
    ['bytes', 32, EMIT_LIMITS.bytes / 32],
  ])('drops a call above its limit of %s, and accepts calls again when it is empty', async (_, count, bytes) => {
    const { queue, outcomes, push, release } = scene();
    for (let index = 0; index <= count; index++) push(index, bytes);
    expect({ size: queue.size, dropped: outcomes.dropped }).toEqual({ size: count, dropped: 1 });
    release();
    await queue.idle();
    push(0, bytes);
    await queue.idle();
    expect(outcomes).toEqual({ executed: count + 1, failed: 0, dropped: 1 });
  });
});
