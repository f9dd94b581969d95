import { FrameCounts } from './frame-counts';
import { Pace } from './pace';

describe('WebSocket backpressure', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  function scene(requestsPerSecond: number): { readonly pace: Pace; readonly said: string[] } {
    const said: string[] = [];
    return {
      pace: new Pace(
        { pause: () => said.push('pause'), resume: () => said.push('resume') },
        new FrameCounts(requestsPerSecond),
      ),
      said,
    };
  }

  it('pauses reading at 64 pending requests, and resumes when one completes', async () => {
    const { pace, said } = scene(0);
    const answers: (() => void)[] = [];
    const ask = (): void => pace.take(() => new Promise((answer) => answers.push(answer)));
    for (let frame = 0; frame < 63; frame++) ask();
    expect(said).toEqual([]);
    ask();
    expect(said).toEqual(['pause']);
    answers[0]?.();
    await jest.advanceTimersByTimeAsync(0);
    expect(said).toEqual(['pause', 'resume']);
  });

  it('serves the connections of one sender in turn', async () => {
    const counts = new FrameCounts(1);
    const served: string[] = [];
    for (const name of 'abc') {
      const pace = new Pace({ pause: jest.fn(), resume: jest.fn() }, counts, 'n0/agent');
      for (let frame = 0; frame < 3; frame++) pace.take(() => void served.push(name));
    }
    await jest.advanceTimersByTimeAsync(5_000);
    expect(served.join('')).toBe('abcabc');
  });

  it('delays frames above the per-second limit, even if they arrive together', async () => {
    const { pace, said } = scene(3);
    for (const frame of 'abcde') pace.take(() => void said.push(frame));
    await jest.advanceTimersByTimeAsync(999);
    expect(said).toEqual(['a', 'b', 'c', 'pause']);
    await jest.advanceTimersByTimeAsync(1);
    expect(said).toEqual(['a', 'b', 'c', 'pause', 'd', 'e', 'resume']);
  });
});
