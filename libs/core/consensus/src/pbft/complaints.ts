import type { MemberIndex, Status, Verified, View, ViewChangeHeld } from '@concordat/protocol';
import type { Context } from '../member/context';

/** A member complains for this many progress timeouts, so that the others have time to measure the leader too. */
const TIMEOUTS_PER_COMPLAINT = 4;
/** The same for a complaint soon after another, against a leader that behaves only while the others measure it. */
const TIMEOUTS_PER_REPEATED_COMPLAINT = 40;

/**
 * The members that find the current leader too slow (Spec §3.8). Unlike a VIEW-CHANGE, a complaint does not bind its
 * sender, so a member that complains alone continues to vote.
 *
 * A member complains by listing itself among the VIEW-CHANGEs in its STATUS. Earlier releases ignore that entry. A
 * member that has left the view has the same entry, so the others also forward its requests.
 */
export class Complaints {
  /** The time at which each member's newest complaint in this view ends or has ended. */
  private readonly endsAt = new Map<MemberIndex, number>();
  private ownEndsAt = -Infinity;

  constructor(private readonly context: Context) {}

  get isEmpty(): boolean {
    return this.endsAt.size === 0;
  }

  /** The entry for this member's STATUS, if it complains. */
  get own(): ViewChangeHeld[] {
    const { self, view, active } = this.context;
    return active && this.has(self) ? [{ sender: self, view: (view + 1) as View }] : [];
  }

  has(member: MemberIndex): boolean {
    return this.context.at < (this.endsAt.get(member) ?? -Infinity);
  }

  /** Returns the members that complain, or did so less than `withinMs` ago. */
  members(withinMs = 0): MemberIndex[] {
    return [...this.endsAt].flatMap(([member, endsAt]) => (this.context.at < endsAt + withinMs ? [member] : []));
  }

  /** Starts or renews this member's own complaint. */
  complain(): void {
    const { at, self } = this.context;
    const isRepeated = !this.has(self) && at < this.ownEndsAt + this.lengthMs(TIMEOUTS_PER_COMPLAINT);
    const lengthMs = this.lengthMs(isRepeated ? TIMEOUTS_PER_REPEATED_COMPLAINT : TIMEOUTS_PER_COMPLAINT);
    this.ownEndsAt = Math.max(this.ownEndsAt, at + lengthMs);
    this.endsAt.set(self, this.ownEndsAt);
  }

  onStatus({ sender, view, viewChangesHeld }: Verified<Status>): void {
    const { context } = this;
    // A leader could otherwise make its victim leave the view alone, by complaining only to that member.
    if (view !== context.view || sender === context.leader) return;
    if (viewChangesHeld.some((held) => held.sender === sender))
      this.endsAt.set(sender, context.at + this.lengthMs(TIMEOUTS_PER_COMPLAINT));
    else if (this.has(sender)) this.endsAt.set(sender, context.at);
  }

  /**
   * Returns true if more than f members complain or have left the view. A member may have left because of a complaint
   * that has just ended. Such a complaint still counts, so that this member does not remain alone.
   */
  suffice(left: readonly MemberIndex[]): boolean {
    const { at, committee, timeouts } = this.context;
    const { progressMs } = timeouts;
    for (const [member, endsAt] of this.endsAt) if (at >= endsAt + progressMs) this.endsAt.delete(member);
    return committee.hasHonest([...left, ...this.members(left.length > 0 ? progressMs : 0)]);
  }

  clear(): void {
    this.endsAt.clear();
    this.ownEndsAt = -Infinity;
  }

  private lengthMs(timeouts: number): number {
    return timeouts * this.context.timeouts.progressMs;
  }
}
