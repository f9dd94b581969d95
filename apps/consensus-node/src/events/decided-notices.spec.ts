import { DecidedNotices } from './decided-notices';

describe("a member's notifications of new decisions", () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  function paced() {
    const published: number[] = [];
    const setTimer = (callback: () => void, delayMs: number) => {
      const timer = setTimeout(callback, delayMs);
      return () => clearTimeout(timer);
    };
    return { published, notices: new DecidedNotices<number>((notice) => published.push(notice), { setTimer }) };
  }

  it('are batched for up to 50 ms, except that the first one after an idle period is published immediately', () => {
    const { published, notices } = paced();
    for (const notice of [1, 2, 3]) notices.add(notice);
    expect(published).toEqual([1]);
    jest.advanceTimersByTime(50);
    notices.add(4);
    expect(published).toEqual([1, 2, 3]);
    jest.advanceTimersByTime(100);
    expect(jest.getTimerCount()).toBe(0);
    notices.add(5);
    expect(published).toEqual([1, 2, 3, 4, 5]);
  });

  it('are published immediately when their buffer is flushed, leaving no batching timer running', () => {
    const { published, notices } = paced();
    for (const notice of [1, 2]) notices.add(notice);
    notices.flush();
    expect([published, jest.getTimerCount()]).toEqual([[1, 2], 0]);
  });
});
