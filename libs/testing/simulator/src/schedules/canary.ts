import type { EngineName } from '@concordat/protocol';
import { runSchedule } from './run-schedule';
import type { Fault } from './schedule';

/** The canary needs about 25 schedules on average, so it reaches this limit by chance less than once in 10^15 runs. */
const RUNS_MAX = 1000;
/**
 * The rule violations that the checkers must report when one member forgets its votes while the leader equivocates. In
 * HotStuff, conflicting decisions are rare, because each decision needs three consecutive blocks. The expected
 * violation there is that two blocks of one view could both be certified.
 */
const EXPECTED: Readonly<Record<EngineName, readonly string[]>> = {
  pbft: ['one-vote', 'agreement'],
  hotstuff: ['one-vote', 'two-quorums'],
};
/**
 * Further rule violations that a member causes by forgetting its votes. They must not end the run before the expected
 * violations occur.
 */
const TOLERATED: Readonly<Record<EngineName, readonly string[]>> = {
  pbft: ['one-vote', 'promised-view', 'view-change', 'fast-decision', 'durable-content', 'liveness'],
  hotstuff: ['one-vote', 'promised-view', 'durable-content', 'liveness', 'framing', 'lock', 'hidden-certificate'],
};

/** The result of the canary, which tests that the checkers detect a known defect. */
export interface CanaryResult {
  readonly schedules: number;
  readonly seen: readonly string[];
  /**
   * The rules of EXPECTED that no checker reported. If this is not empty, the checkers are broken and passing schedules
   * prove nothing.
   */
  readonly unseen: readonly string[];
}

const amnesia = (seed: number): Fault[] =>
  Array.from({ length: 6 }, (_, index) => ({
    kind: 'crash',
    atMs: 20 + 35 * index + (seed % 7) * 3,
    member: 1,
    point: 'now',
    downMs: 3,
  }));

/**
 * Tests the checkers on a swarm that must fail. Member 1 loses its disk at every crash and keeps voting, while the
 * leader equivocates: two faulty members where one is tolerated. Runs until the checkers have reported all expected
 * violations.
 */
export function runCanary(firstSeed: number, engine: EngineName = 'pbft'): CanaryResult {
  const seen = new Set<string>();
  let schedules = 0;
  while (schedules < RUNS_MAX && !EXPECTED[engine].every((rule) => seen.has(rule))) {
    const seed = firstSeed + schedules++;
    const { violations } = runSchedule(seed, {
      engine,
      profile: 'standard',
      members: 4,
      f: 1,
      settleMs: 500,
      tolerated: TOLERATED[engine],
      amnesiacs: [1],
      liars: [{ member: 0, strategy: 'equivocating-leader' }],
      faults: amnesia(seed),
    });
    for (const { rule } of violations) seen.add(rule);
  }
  return { schedules, seen: [...seen].sort(), unseen: EXPECTED[engine].filter((rule) => !seen.has(rule)) };
}
