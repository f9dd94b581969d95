import { type Done } from '@concordat/replica-host';
import { blockingWhileQuick } from './quick-syncs';

/** Returns a fake disk with a configurable sync duration. The disk records how each sync was performed. */
function disk() {
  let [nowMs, takesMs] = [0, 0];
  let way = '';
  let failure: Error | undefined;
  const log = {
    sync(done: Done) {
      [way, nowMs] = ['beside', nowMs + takesMs];
      done(failure);
    },
    syncNow() {
      [way, nowMs] = ['blocking', nowMs + takesMs];
      if (failure !== undefined) throw failure;
    },
  };
  const sync = blockingWhileQuick(log, () => nowMs);
  const ways = (count: number, ms: number): string[] =>
    Array.from({ length: count }, () => {
      takesMs = ms;
      const done = jest.fn();
      sync(done);
      expect(done.mock.calls).toEqual([[undefined]]);
      return way;
    });
  return { sync, ways, fail: (error: Error) => (failure = error) };
}

describe('automatic choice of the fsync mode (GROUP_COMMIT=auto)', () => {
  it('switches to blocking fsync only after the disk has proven fast', () => {
    const ways = disk().ways(10, 0.3);
    expect([ways[0], ways[9]]).toEqual(['beside', 'blocking']);
  });

  it('never uses blocking fsync on a slow disk', () => expect(disk().ways(50, 5)).not.toContain('blocking'));

  it('switches to background fsync after one stall, and back when the disk recovers', () => {
    const { ways } = disk();
    ways(50, 0.3);
    expect(ways(3, 100)).toEqual(['blocking', 'beside', 'beside']);
    expect(ways(50, 0.3).at(-1)).toBe('blocking');
  });

  it('never reports a failed fsync as successful', () => {
    const [slow, quick, error, done] = [disk(), disk(), new Error('EIO'), jest.fn()];
    quick.ways(50, 0.3);
    for (const each of [slow, quick]) each.fail(error);
    expect(() => quick.sync(done)).toThrow(error);
    slow.sync(done);
    expect(done.mock.calls).toEqual([[error]]);
  });
});
