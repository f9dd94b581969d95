import { millis, sequence, view, type Digest } from '@concordat/protocol';
import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { testCommittee } from '../testing/fixtures';
import { TermLimit } from './term-limit';

const WHOLE = 128;

interface Term {
  /** The duration of each view. */
  readonly ms: number;
  /** The part of that duration in which the member works. */
  readonly workMs?: number;
  readonly lastViewMs?: number;
  readonly isWaiting?: boolean;
  readonly censors?: boolean;
}

/** Member 1, which leads the second of every four terms. The view timeout is 125 ms. */
class Member {
  private idleMs = 0;
  readonly context = contextOfEndingEpoch(
    new Timeouts(DEFAULT_REPLICA_CONFIG, undefined, undefined, undefined, undefined, () => this.idleMs),
    testCommittee(4, { engine: 'hotstuff', protocol: 6 }),
  );
  private readonly limit = new TermLimit(this.context);

  constructor(earlierTermsMs: readonly number[] = [10, 10, 10, 10]) {
    this.context.certifiedBoundary = sequence(0);
    for (const ms of earlierTermsMs) this.run({ ms });
  }

  /** Runs one term, and returns the number of views that the member lets its leader complete. */
  run({ ms, workMs = 0, lastViewMs = ms, isWaiting = true, censors = false }: Term): number {
    const { context, limit } = this;
    const next = context.committee.nextTermAfter(context.view);
    context.pool.oldest = () => String(censors ? 0 : context.view) as Digest;
    let views = 0;
    for (; context.view < next && !limit.isOver; views++) {
      limit.update(isWaiting);
      const viewMs = views === WHOLE - 1 ? lastViewMs : ms;
      context.at = millis(context.at + viewMs);
      this.idleMs += viewMs - workMs;
      this.enter(context.view + 1);
    }
    if (context.view < next) this.enter(next);
    return views;
  }

  private enter(next: number): void {
    this.limit.onViewEnded(view(next));
    this.context.view = view(next);
  }
}

describe('after terms of 10 ms per view, a HotStuff member', () => {
  it.each<[string, Term, number]>([
    ['leaves the whole term to a leader that is almost as fast', { ms: 10.9 }, WHOLE],
    ['ends a term once its views have lost one view timeout', { ms: 30 }, 7],
    ['ends a term that takes longer than a usual one because of work', { ms: 40, workMs: 35 }, 36],
    ['leaves 16 views to a leader under overload', { ms: 400, workMs: 395 }, 16],
    ['ends a term in which one envelope stays the oldest for a progress timeout', { ms: 10, censors: true }, 51],
    ['counts no time in which no request waits', { ms: 5_000, isWaiting: false }, WHOLE],
  ])('%s', (_, term, views) => {
    expect(new Member().run(term)).toBe(views);
  });

  it('never ends its own term', () => {
    expect(new Member([10, 10, 10, 10, 10]).run({ ms: 100 })).toBe(WHOLE);
  });

  it('lets envelopes wait while the epoch ends', () => {
    const member = new Member();
    member.context.certifiedBoundary = sequence(48);
    expect(member.run({ ms: 10, censors: true })).toBe(WHOLE);
  });

  it('does not grant more time to a leader that is slow in every term', () => {
    const member = new Member();
    const rotate = (): number[] => [30, 10, 10, 10].map((ms) => member.run({ ms }));
    for (let count = 0; count < 10; count++) expect(rotate()).toEqual([7, WHOLE, WHOLE, WHOLE]);
  });

  it('does not shorten the other terms after a leader that is very fast', () => {
    const member = new Member([10, 10, 10, 10, 0]);
    expect([10, 10, 10].map((ms) => member.run({ ms }))).toEqual([WHOLE, WHOLE, WHOLE]);
  });

  it('does not grant more time to a leader that is late as the collector of the previous term', () => {
    const member = new Member([10, 10, 10, 10, 30, 10, 10]);
    expect(member.run({ ms: 10, lastViewMs: 1_000 })).toBe(WHOLE);
    expect(member.run({ ms: 30 })).toBe(7);
  });

  it('grants only a little more time after one pause of an honest leader', () => {
    const member = new Member([10, 10, 10, 10, 30, 10, 10, 200]);
    expect(member.run({ ms: 60 })).toBe(3);
  });

  it('grants whole terms again soon after all leaders have become slower', () => {
    const member = new Member([10, 10, 10, 10, ...Array<number>(12).fill(60)]);
    expect(member.run({ ms: 60 })).toBe(WHOLE);
  });
});

it('a HotStuff member allows half a view timeout per view until it has measured 2f + 1 leaders', () => {
  expect(new Member([1, 1]).run({ ms: 62 })).toBe(WHOLE);
  expect(new Member([]).run({ ms: 100 })).toBe(4);
});

it('a HotStuff member lets a distant leader pass over an envelope for 16 views', () => {
  expect(new Member([]).run({ ms: 60, censors: true })).toBe(16);
});
