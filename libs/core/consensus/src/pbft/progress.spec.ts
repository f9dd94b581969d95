import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { Progress } from './progress';

/** Returns how long a member waits before it blames the leader, while an epoch ends. */
function waitedMs(roundTripMs: number, isReachable: boolean): number {
  const context = contextOfEndingEpoch(new Timeouts(DEFAULT_REPLICA_CONFIG, () => roundTripMs));
  const progress = new Progress(context);
  progress.update();
  const touch = { isOutOfTouch: false, isReachable: () => isReachable };
  for (let expiries = 0; expiries < 1_000; expiries++) if (progress.isLeadersFault(touch)) break;
  return context.drain().reduce((sum, effect) => sum + (effect.kind === 'startTimer' ? effect.delayMs : 0), 0);
}

it.each([
  ['gives a reachable leader four timeouts', 0, true, 2_000],
  ['gives a reachable leader four raised timeouts if the quorum is distant', 100, true, 2_400],
  ['gives an unreachable leader only the configured timeout', 100, false, 500],
])('while an epoch ends, a PBFT member %s', (_, roundTripMs, isReachable, expectedMs) => {
  expect(waitedMs(roundTripMs, isReachable)).toBe(expectedMs);
});
