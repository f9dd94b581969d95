import type { MemberIndex, PrePrepare, Verified, View } from '@concordat/protocol';

/**
 * The PRE-PREPAREs that arrived before this member entered their view (Spec §3.4). A leader sends its first proposals
 * right after its NEW-VIEW, which a backup can accept only once it has all VIEW-CHANGEs that the message names.
 */
export class EarlyProposals {
  /** Each leader has its own entry, for its highest view, so that a faulty leader cannot displace another's. */
  private readonly byLeader = new Map<MemberIndex, Verified<PrePrepare>[]>();

  /** `countMax` is the number of proposals that are kept for each leader. */
  constructor(private readonly countMax: number) {}

  /** Returns false if the proposal is not kept. */
  keep(proposal: Verified<PrePrepare>): boolean {
    const { sender, view, sequence } = proposal;
    const kept = (this.byLeader.get(sender) ?? []).filter((other) => other.view >= view);
    if (kept.length >= this.countMax || kept.some((other) => other.view > view || other.sequence === sequence))
      return false;
    this.byLeader.set(sender, [...kept, proposal]);
    return true;
  }

  /** Returns the proposals of the view that this member has entered, and drops those of earlier views. */
  take(view: View): Verified<PrePrepare>[] {
    const due = [...this.byLeader.values()].flat().filter((proposal) => proposal.view <= view);
    for (const { sender } of due) this.byLeader.delete(sender);
    return due.filter((proposal) => proposal.view === view);
  }
}
