import { ZERO_DIGEST } from '@concordat/protocol';
import { type Context } from '../member/context';
import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { Progress } from './progress';

/** Returns how long a member waits before it blames the leader. */
function waitedMs(context: Context, isReachable: boolean): number {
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
  const context = contextOfEndingEpoch(new Timeouts(DEFAULT_REPLICA_CONFIG, () => roundTripMs));
  expect(waitedMs(context, isReachable)).toBe(expectedMs);
});

it.each([
  ['one timeout if the member is idle', false, true, {}, 500],
  ['three timeouts if the member is busy', true, true, {}, 1_500],
  ['one timeout if the leader is unreachable', true, false, {}, 500],
  ['one timeout if an operator has set it', true, true, { isPhaseTimeoutFixed: true }, 500],
  ['no more than the cap', true, true, { viewChangeTimeoutMaxMs: 1_000 }, 1_000],
])('for a request, a PBFT member gives the leader %s', (_, isBusy, isReachable, config, expectedMs) => {
  const context = contextOfEndingEpoch(new Timeouts({ ...DEFAULT_REPLICA_CONFIG, ...config }, undefined, () => isBusy));
  Object.defineProperty(context, 'boundary', { value: 0 });
  jest.spyOn(context.pool, 'oldest').mockReturnValue(ZERO_DIGEST);
  expect(waitedMs(context, isReachable)).toBe(expectedMs);
});
