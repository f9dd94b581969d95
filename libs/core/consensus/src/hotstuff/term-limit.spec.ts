import { millis, sequence, view, type Digest } from '@concordat/protocol';
import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { testCommittee } from '../testing/fixtures';
import { TermLimit } from './term-limit';

const OWN_TERM = 4_096;

/** Member 1, which leads the second term. The progress timeout is 500 ms, and the view timeout 125 ms. */
function memberIn(firstView: number, isBusy = false) {
  const timeouts = new Timeouts(DEFAULT_REPLICA_CONFIG, undefined, () => isBusy);
  const context = contextOfEndingEpoch(timeouts, testCommittee(4, { engine: 'hotstuff', protocol: 6 }));
  context.certifiedBoundary = sequence(0);
  const limit = new TermLimit(context);
  const enter = (next: number): void => {
    context.view = view(next);
    limit.onViewEntered();
  };
  /** Lets time pass in which the envelope `oldest` waits, if there is one. Then advances the view. */
  const pass = (ms: number, oldest?: string, views = 0): void => {
    context.pool.oldest = () => oldest as Digest | undefined;
    limit.update(oldest !== undefined);
    limit.passesOverOldest();
    context.at = millis(context.at + ms);
    enter(context.view + views);
  };
  enter(firstView);
  return { context, limit, enter, pass };
}

describe('a HotStuff term', () => {
  it.each([
    ['its leader', OWN_TERM, 4_000],
    ['a backup', 0, 4_125],
  ])('ends at %s after a fixed time', (_, firstView, leftMs) => {
    const { limit, pass } = memberIn(firstView);
    pass(1_000, 'A', 4);
    expect(limit.leftMs).toBe(leftMs);
  });

  it('does not end before its leader has had the views for a decision', () => {
    const { limit, pass } = memberIn(OWN_TERM);
    pass(60_000, 'A', 3);
    expect(limit.leftMs).toBe(Infinity);
    pass(0, 'A', 1);
    expect(limit.leftMs).toBeLessThan(0);
  });

  it('includes the pauses between requests, each for at most a progress timeout', () => {
    const { limit, pass } = memberIn(OWN_TERM);
    pass(60_000);
    for (const pauseMs of [200, 60_000]) {
      pass(10, 'A', 4);
      pass(pauseMs);
    }
    expect(limit.leftMs).toBe(5_000 - 720);
  });

  it.each([
    [1, false],
    [300, true],
    [OWN_TERM + 300, true],
  ])('may end as planned at once for a member that starts in view %d: %s', (firstView, isPlanned) => {
    const { limit, pass } = memberIn(firstView);
    pass(100, 'A', 8);
    expect(limit.isEndPlanned).toBe(isPlanned);
  });

  it('does not include the time of the previous term', () => {
    const { limit, enter, pass } = memberIn(0);
    pass(300, 'A');
    pass(300);
    pass(4_000, 'B');
    expect(limit.isEndPlanned).toBe(true);
    enter(OWN_TERM);
    enter(OWN_TERM + 4);
    expect([limit.leftMs, limit.isEndPlanned]).toEqual([5_000, false]);
  });
});

describe('a HotStuff leader passes over the oldest envelope', () => {
  it.each([
    [501, 16, false, true],
    [500, 16, false, false],
    [4_000, 15, false, false],
    [1_500, 16, true, false],
    [1_501, 16, true, true],
  ])('after %d ms and %d views (busy: %s): %s', (ms, views, isBusy, expected) => {
    const { limit, pass } = memberIn(0, isBusy);
    pass(ms, 'A', views);
    expect(limit.passesOverOldest()).toBe(expected);
  });

  it('only if the same envelope stays the oldest in one term', () => {
    const { limit, pass } = memberIn(OWN_TERM);
    pass(600, 'A', OWN_TERM);
    pass(400, 'A', 20);
    expect(limit.passesOverOldest()).toBe(false);
    pass(400, 'B', 20);
    expect(limit.passesOverOldest()).toBe(false);
  });

  it("also if it serves older ones, but not the member's own", () => {
    const { context, limit, pass } = memberIn(0);
    context.pool.oldestFrom = (member) => (member === context.self ? ('own' as Digest) : undefined);
    pass(300, 'A', 8);
    expect(limit.passesOverOldest()).toBe(false);
    pass(300, 'B', 8);
    expect(limit.passesOverOldest()).toBe(true);
  });

  it('only after the allowance for the waiting bytes, because it may have to fetch the envelope', () => {
    const { context, limit, pass } = memberIn(0);
    Object.defineProperty(context.transit, 'ms', { value: 400 });
    pass(900, 'A', 20);
    expect(limit.passesOverOldest()).toBe(false);
    pass(1, 'A');
    expect(limit.passesOverOldest()).toBe(true);
  });

  it('never while the epoch ends', () => {
    const { context, limit, pass } = memberIn(0);
    context.certifiedBoundary = sequence(48);
    pass(600, 'A', 20);
    expect(limit.passesOverOldest()).toBe(false);
  });
});
