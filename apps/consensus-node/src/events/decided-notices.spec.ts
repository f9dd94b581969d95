import { DecidedNotices } from './decided-notices';

describe('decision notifications', () => {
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

  it('are published immediately after an idle period, and otherwise together within 50 ms', () => {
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

  it('are all published by a flush, which also cancels the timer', () => {
    const { published, notices } = paced();
    for (const notice of [1, 2]) notices.add(notice);
    notices.flush();
    expect([published, jest.getTimerCount()]).toEqual([[1, 2], 0]);
  });
});
