import { getEventListeners } from 'node:events';
import { DAY_MS } from '@concordat/protocol';
import { onAbort, setLongTimer, underAny } from './waiting';

describe("the client's listener on a caller's abort signal", () => {
  it('is removed when the last call that uses the signal has ended', async () => {
    const { signal } = new AbortController();
    const listeners = (): number => getEventListeners(signal, 'abort').length;
    const unregister = onAbort(signal, () => undefined);
    expect(await underAny([signal], () => Promise.resolve(listeners()))).toBe(1);
    expect(listeners()).toBe(1);
    unregister();
    expect(listeners()).toBe(0);
  });

  it('notifies a call that starts after all earlier calls have ended', () => {
    const controller = new AbortController();
    const notified: string[] = [];
    onAbort(controller.signal, () => notified.push('ended'))();
    onAbort(controller.signal, () => notified.push('running'));
    controller.abort();
    expect(notified).toEqual(['running']);
  });
});

describe('a client timer of 60 days, which exceeds the limit of setTimeout', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it('fires after exactly 60 days', () => {
    const callback = jest.fn();
    setLongTimer(callback, 60 * DAY_MS);
    jest.advanceTimersByTime(60 * DAY_MS - 1);
    expect(callback).not.toHaveBeenCalled();
    jest.advanceTimersByTime(1);
    expect(callback).toHaveBeenCalledTimes(1);
  });

  it('can be cancelled after 30 days', () => {
    const cancel = setLongTimer(jest.fn(), 60 * DAY_MS);
    jest.advanceTimersByTime(30 * DAY_MS);
    expect(jest.getTimerCount()).toBe(1);
    cancel();
    expect(jest.getTimerCount()).toBe(0);
  });
});
