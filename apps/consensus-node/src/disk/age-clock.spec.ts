import { AgeClock } from './age-clock';

describe('the clock for retention by age, 100 ms after it started at the time 1000', () => {
  it.each([
    ['follows log time in a busy swarm', 1100, 1100, 1100],
    ['advances in an idle swarm', 1000, 1100, 1100],
    ['ignores a system clock that jumps ahead', 1000, 9000, 1100],
    ['ignores a log time that is ahead of the system clock', 9000, 1100, 1100],
    ['runs at most twice as fast if all clocks jump ahead', 9000, 9000, 1200],
    ['goes back with the system clock', 1000, 5, 5],
  ])('%s', (_, logTime, systemMs, expected) => {
    let now = { logTime: 1000, systemMs: 1000, monotonicMs: 0 };
    const clock = new AgeClock({
      logTime: () => now.logTime,
      systemMs: () => now.systemMs,
      monotonicMs: () => now.monotonicMs,
    });
    now = { logTime, systemMs, monotonicMs: 100 };
    expect(clock.now()).toBe(expected);
  });
});
