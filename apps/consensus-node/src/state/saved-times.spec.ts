import { setImmediate as aTurn } from 'node:timers/promises';
import { type Elapsed } from '@concordat/shared-state';
import { SavedTimes } from './saved-times';

describe("the periodic saving of each lease's elapsed time to disk", () => {
  const logger = { warn: jest.fn() };
  const store = { read: jest.fn(), write: jest.fn() };
  beforeEach(() => {
    jest.resetAllMocks();
    store.write.mockResolvedValue(undefined);
  });

  async function runFor(seconds: number, times: readonly Elapsed[]): Promise<void> {
    const saved = new SavedTimes([], store, logger);
    for (let nowMs = 0; nowMs < seconds * 1000; nowMs += 100) {
      saved.saveIfDue(nowMs, () => times);
      await aTurn();
    }
  }

  it.each([
    [0, 0],
    [1, 20],
    [20_000, 2],
  ])(
    'is skipped without leases, and is less frequent with very many (%i leases: %i writes in 20 s)',
    async (length, writes) => {
      await runFor(20, Array<Elapsed>(length).fill([1, 0, 0]));
      expect(store.write).toHaveBeenCalledTimes(writes);
    },
  );

  it('retries a failed write, and logs the failure once', async () => {
    store.write.mockRejectedValue(new Error('ENOSPC'));
    await runFor(3, [[1, 0, 0]]);
    expect([store.write.mock.calls.length, logger.warn.mock.calls.length]).toEqual([3, 1]);
  });

  it('restores no times and logs a warning if the saved times cannot be read at startup', async () => {
    store.read.mockRejectedValue(new Error('damaged'));
    expect((await SavedTimes.open(store, logger)).restored).toEqual([]);
    expect(logger.warn).toHaveBeenCalledTimes(1);
  });
});
