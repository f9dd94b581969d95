import { millis, view, ZERO_DIGEST } from '@concordat/protocol';
import { type Context } from '../member/context';
import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { Progress } from './progress';

function contextWithRequest(isBusy: () => boolean, config = {}): Context {
  const context = contextOfEndingEpoch(new Timeouts({ ...DEFAULT_REPLICA_CONFIG, ...config }, undefined, isBusy));
  Object.defineProperty(context, 'boundary', { value: 0 });
  jest.spyOn(context.pool, 'oldest').mockReturnValue(ZERO_DIGEST);
  return context;
}

/** Returns how long a member waits before it blames the leader. */
function waitedMs(context: Context, isReachable: boolean, isOutOfTouchAt = (_expiry: number) => false): number {
  const progress = new Progress(context);
  progress.update();
  for (let expiry = 1; expiry < 1_000; expiry++)
    if (progress.isLeadersFault({ isOutOfTouch: isOutOfTouchAt(expiry), isReachable: () => isReachable })) break;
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
  const context = contextWithRequest(() => isBusy, config);
  expect(waitedMs(context, isReachable)).toBe(expectedMs);
});

describe('while large envelopes wait', () => {
  function contextWithBurst(config = {}): Context {
    const context = contextWithRequest(() => false, config);
    jest.spyOn(context.pool, 'releasedBytes', 'get').mockReturnValue(30_000_000);
    return context;
  }

  it.each([
    ['the transit time in addition', true, {}, 1_500],
    ['one timeout if the leader is unreachable', false, {}, 500],
    ['one timeout if an operator has set it', true, { isPhaseTimeoutFixed: true }, 500],
  ])('a PBFT member gives the leader %s', (_, isReachable, config, expectedMs) => {
    expect(waitedMs(contextWithBurst(config), isReachable)).toBe(expectedMs);
  });

  it('a PBFT member waits for NEW-VIEW for the transit time in addition', () => {
    const context = contextWithBurst();
    const progress = new Progress(context);
    const startedAt = context.at;
    progress.awaitNewView(view(1));
    const isOverdueAfter = (ms: number): boolean => {
      context.at = millis(startedAt + ms);
      return progress.isNewViewOverdue();
    };
    expect([1_000, 2_000].map(isOverdueAfter)).toEqual([false, true]);
  });
});

it('gives the leader three timeouts if the member becomes busy while the timer runs', () => {
  let isBusy = false;
  const progress = new Progress(contextWithRequest(() => isBusy));
  progress.update();
  isBusy = true;
  expect(progress.isLeadersFault({ isOutOfTouch: false, isReachable: () => true })).toBe(false);
  expect(progress.clock?.lengthMs).toBe(1_500);
});

it('does not grant the time for load again after the member was out of touch', () => {
  const context = contextWithRequest(() => true);
  // The ninth expiry is at 1,300 ms. One status interval and one configured timeout follow.
  expect(waitedMs(context, true, (expiry) => expiry % 9 === 0)).toBe(1_900);
});
