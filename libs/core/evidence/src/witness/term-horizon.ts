import type { Committee, MemberIndex, View } from '@concordat/protocol';
import { Horizon } from './horizon';

const TERMS_BEFORE = 2;
const TERMS_AFTER = 1;
const TERMS = TERMS_BEFORE + 1 + TERMS_AFTER;

/**
 * Tracks the view in an epoch with long terms, where members skip thousands of views at the end of each term (Spec
 * §4.6). The views at which the last terms ended, and the first views of the next term, are near too.
 */
export class TermHorizon extends Horizon {
  /** The last position in each of the tracked earlier terms. */
  private readonly ends = new Map<number, number>();

  constructor(committee: Committee, reach: number) {
    super(committee, 0, reach);
  }

  override get places(): number {
    return TERMS * super.places;
  }

  override placeOf(view: number): number {
    return (this.termOf(view) % TERMS) * super.places + super.placeOf(view);
  }

  override isNear(view: number): boolean {
    const term = this.termOf(view);
    const termsAhead = term - this.termOf(this.at);
    if (termsAhead === 0) return super.isNear(view);
    if (termsAhead < -TERMS_BEFORE || termsAhead > TERMS_AFTER) return false;
    const centre = this.ends.get(term) ?? term * this.committee.viewsPerTerm;
    return view > centre - this.reach && view <= centre + this.reach;
  }

  override isAhead(view: number): boolean {
    return super.isAhead(view) || this.termOf(view) > this.termOf(this.at);
  }

  override observe(member: MemberIndex, view: number): void {
    const before = this.at;
    super.observe(member, view);
    const term = this.termOf(this.at);
    if (term > this.termOf(before)) this.ends.set(this.termOf(before), before);
    for (const ended of this.ends.keys()) if (ended < term - TERMS_BEFORE) this.ends.delete(ended);
  }

  private termOf(view: number): number {
    return this.committee.termOf(view as View);
  }
}
