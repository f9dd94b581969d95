import { Pace } from './pace';

describe('the pace of a client', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  function scene(requestsPerSecond: number): { readonly pace: Pace; readonly said: string[] } {
    const said: string[] = [];
    return {
      pace: new Pace({ pause: () => said.push('pause'), resume: () => said.push('resume') }, requestsPerSecond),
      said,
    };
  }

  it('is that of its answers', async () => {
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

  it('is what a client may ask in a second, also of frames that came in one read', async () => {
    const { pace, said } = scene(3);
    for (const frame of 'abcde') pace.take(() => void said.push(frame));
    await jest.advanceTimersByTimeAsync(999);
    expect(said).toEqual(['a', 'b', 'c', 'pause']);
    await jest.advanceTimersByTimeAsync(1);
    expect(said).toEqual(['a', 'b', 'c', 'pause', 'd', 'e', 'resume']);
  });
});
