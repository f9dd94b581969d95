import type { MemberIndex } from '@concordat/protocol';
import type { Blame } from '../watch';

/** A client thinks that it holds the lock with that fence, until then by its own count. */
export interface Belief {
  fence: number;
  untilMs: number;
}

/** What clients see is the fault of no single member. */
export const SWARM = 0 as MemberIndex;

/** Judges one lock from outside: by what its holders believe, and by a resource that refuses lower fences. */
export class LocksChecker {
  /** Of all that clients were told. */
  highestFence = 0;
  holds = 0;
  /** Writes that the resource refused. */
  staleWrites = 0;
  private beliefs: Belief[] = [];
  private resourceFence = 0;

  constructor(
    private readonly blame: Blame,
    readonly permits: number,
  ) {}

  /** `highestBefore`: `highestFence` when the client asked. */
  acquired(belief: Belief, highestBefore: number, nowMs: number): void {
    const { fence } = belief;
    if (fence <= highestBefore) this.blame('fence', SWARM, `fence ${fence} was given after ${highestBefore}`);
    this.highestFence = Math.max(this.highestFence, fence);
    this.holds++;
    this.beliefs = [...this.beliefs.filter(({ untilMs }) => nowMs < untilMs), belief];
    const fences = this.beliefs.map((each) => each.fence);
    if (fences.length > this.permits || new Set(fences).size < fences.length)
      this.blame('mutual-exclusion', SWARM, `fences ${fences.join(', ')} hold ${this.permits} permits at once`);
  }

  /** A fence orders the holders of a lock; those of a semaphore write side by side. */
  write({ fence, untilMs }: Belief, nowMs: number): void {
    if (this.permits > 1) return;
    if (fence >= this.resourceFence) this.resourceFence = fence;
    else if (nowMs >= untilMs) this.staleWrites++;
    else this.blame('fence', SWARM, `fence ${fence} is refused for ${this.resourceFence} while its lease runs`);
  }
}
