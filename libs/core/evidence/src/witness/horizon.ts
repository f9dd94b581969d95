import type { Committee, MemberIndex } from '@concordat/protocol';

/**
 * Tracks the view, or the sequence, that f + 1 members have reached according to their signed statements. At least one
 * of those members is honest, so Byzantine members alone cannot advance this position. They also cannot stop it from
 * advancing.
 */
export class Horizon {
  private readonly highestByMember = new Map<MemberIndex, number>();

  constructor(
    protected readonly committee: Committee,
    private position: number,
    /** The distance before and after the position within which statements are tracked. */
    readonly reach: number,
  ) {}

  /** The position that f + 1 members have reached. */
  get at(): number {
    return this.position;
  }

  /** An upper bound on the results of `placeOf`. */
  get places(): number {
    return 2 * this.reach;
  }

  /** Returns a number that differs for all values that are near at the same time. */
  placeOf(value: number): number {
    return value % (2 * this.reach);
  }

  /** Returns true if a view or sequence (`value`) is within `reach` of the position that f + 1 members have reached. */
  isNear(value: number): boolean {
    return value > this.position - this.reach && value <= this.position + this.reach;
  }

  /**
   * Returns true if the value is more than half of `reach` ahead of the position. A statement with such a value may
   * advance the position, so its signature is worth verifying.
   */
  isAhead(value: number): boolean {
    return value > this.position + this.reach / 2;
  }

  /** Records that a member signed a statement for the view or sequence `value`. */
  observe(member: MemberIndex, value: number): void {
    if (!this.committee.isVoter(member) || value <= (this.highestByMember.get(member) ?? 0)) return;
    this.highestByMember.set(member, value);
    const farthest = [...this.highestByMember.values()].sort((a, b) => b - a);
    this.position = Math.max(this.position, farthest[this.committee.f] ?? 0);
  }
}
