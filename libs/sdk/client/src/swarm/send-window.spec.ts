import { type Load, SendWindow, type WindowLimits } from './send-window';

function scene(limits: Partial<WindowLimits>) {
  const window = new SendWindow({ requestsMax: Infinity, bytesMax: Infinity, spanMax: Infinity, ...limits });
  const sent = new Map<string, () => void>();
  const send = (name: string, load: Partial<Load> = {}) =>
    window
      .run(
        { requests: 10, bytes: 100, timeoutMs: 1_000, signal: undefined, ...load },
        () => new Promise<void>((answer) => sent.set(name, answer)),
      )
      .catch((thrown: unknown) => thrown);
  /** Completes one request, and returns the names of all requests sent so far. */
  const answer = async (name: string) => {
    sent.get(name)?.();
    await jest.advanceTimersByTimeAsync(0);
    return [...sent.keys()].join('');
  };
  return { send, answer };
}

describe("the client's flow control", () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it.each([{ requestsMax: 20 }, { bytesMax: 200 }])(
    'queues calls that would exceed the in-flight limit until earlier calls complete (limit: %j)',
    async (limits) => {
      const { send, answer } = scene(limits);
      for (const name of 'abcd') void send(name);
      expect([await answer(''), await answer('b'), await answer('c')]).toEqual(['ab', 'abc', 'abcd']);
    },
  );

  it('limits how many later requests may overtake an unanswered call', async () => {
    const { send, answer } = scene({ spanMax: 30 });
    for (const name of 'abcde') void send(name);
    expect([await answer('b'), await answer('c'), await answer('a')]).toEqual(['abc', 'abc', 'abcde']);
  });

  it('sends a call that exceeds the in-flight byte limit in its turn, while no other call is in flight', async () => {
    const { send, answer } = scene({ bytesMax: 200 });
    for (const name of 'abc') void send(name, name === 'b' ? { bytes: 900 } : {});
    expect([await answer(''), await answer('a'), await answer('b')]).toEqual(['a', 'ab', 'abc']);
  });

  it('does not expire a queued call whose timeout exceeds the maximum of setTimeout', async () => {
    const { send, answer } = scene({ requestsMax: 10 });
    for (const name of 'ab') void send(name, { timeoutMs: 2 ** 31 });
    await jest.advanceTimersByTimeAsync(5);
    expect(await answer('a')).toBe('ab');
  });

  it('never sends a call that timed out or was aborted in the queue', async () => {
    const { send, answer } = scene({ requestsMax: 10 });
    const caller = new AbortController();
    const [, late, givenUp] = [send('a'), send('b', { timeoutMs: 5 }), send('c', { signal: caller.signal }), send('d')];
    caller.abort('enough');
    await jest.advanceTimersByTimeAsync(5);
    expect(String(await late)).toMatch(/^UnreachableError: not sent/);
    expect(await givenUp).toBe('enough');
    expect(await answer('a')).toBe('ad');
  });
});
