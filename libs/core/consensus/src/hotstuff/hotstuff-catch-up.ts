import {
  FETCH_ITEMS_MAX,
  signersOf,
  SLOT_FLAGS,
  SLOTS_IN_STATUS_MAX,
  UNDECIDED_MAX,
  type Digest,
  type Fetch,
  type MemberIndex,
  type Sequence,
  type Signed,
  type SlotStatus,
  type Status,
  type Verified,
  type View,
  type ViewChangeHeld,
} from '@concordat/protocol';
import { PROPOSAL_INTERVAL_MS, Resends } from '../member/transfer/resends';
import type { Context } from '../member/context';
import type { EngineCatchUp, MissingData, TakeBytes } from '../member/engine';
import type { Chain } from './chain';
import type { OwnMessages } from './own-messages';
import type { Views } from './views';

/**
 * The HotStuff part of catch-up: decides which messages to resend to a peer, and which blocks to fetch (Spec §10.1,
 * §10.2).
 */
export class HotstuffCatchUp implements EngineCatchUp {
  private readonly proposals: Resends;
  private readonly answers: Resends;

  constructor(
    private readonly context: Context,
    private readonly chain: Chain,
    private readonly views: Views,
    private readonly own: OwnMessages,
  ) {
    this.proposals = new Resends(context, PROPOSAL_INTERVAL_MS);
    this.answers = new Resends(context);
  }

  openSlots(): SlotStatus[] {
    const { executed } = this.context.ledger;
    const flags = new Map<Sequence, number>();
    const add = (sequence: Sequence, flag: number): void => {
      if (sequence > executed) flags.set(sequence, (flags.get(sequence) ?? 0) | flag);
    };
    for (const { sequence } of this.chain.tree.pathTo(this.views.newest.digest)) add(sequence, SLOT_FLAGS.prepared);
    const current = this.chain.proposalOf(this.context.view);
    if (current !== undefined) add(current.sequence, SLOT_FLAGS.batch);
    for (const sequence of this.chain.executable()) add(sequence, SLOT_FLAGS.decided);
    return [...flags]
      .sort(([a], [b]) => a - b)
      .slice(0, SLOTS_IN_STATUS_MAX)
      .map(([sequence, of]) => ({ sequence, flags: of }));
  }

  /**
   * Returns an empty list. In HotStuff, STATUS does not list the received TIMEOUTs, because `returnViews` resends a
   * TIMEOUT to any peer that may need it.
   */
  viewChangesHeld(): ViewChangeHeld[] {
    return [];
  }

  get isBusy(): boolean {
    return this.chain.missing().length > 0 || this.chain.hasUndecided(this.views.newest.digest);
  }

  /**
   * Resends this member's TIMEOUT to a peer that has timed out or is in an earlier view. The peer may need it for a
   * timeout certificate.
   */
  returnViews({ sender, view, promisedView }: Verified<Status>): void {
    const { timeout } = this.own;
    const current = this.context.view;
    if (timeout?.view === current && (view < current || promisedView > view)) this.forward(sender, timeout);
  }

  returnVotes({ sender, view, slots }: Verified<Status>): void {
    const { context } = this;
    // Send SYNC-INFO only to a stalled peer. A peer that makes progress also seems to lag, but only because views
    // advance with every block: it has already left the view that its STATUS reports.
    if (view < context.view) {
      const draft = { kind: 'syncInfo', view: context.view, sequence: 0 as Sequence, ...this.views.proof } as const;
      context.emit({ kind: 'send', to: sender, draft });
    }
    const proposal = this.chain.proposalOf(context.view);
    if (proposal !== undefined && view <= context.view && sender !== proposal.sender) {
      const has = slots.find((slot) => slot.sequence === proposal.sequence)?.flags ?? 0;
      const lacks = view < context.view || (has & SLOT_FLAGS.batch) === 0;
      // The other members wait for the leader's second copy too.
      const transitMs = (context.leads ? 1 : 2) * context.transit.ms;
      if (lacks && this.proposals.isLost(sender, proposal.digest, transitMs)) this.forward(sender, proposal);
    }
    const { vote } = this.own;
    if (vote?.view === context.view && context.committee.leaderOf((vote.view + 1) as View) === sender)
      this.forward(sender, vote);
  }

  answer({ sender, batches }: Verified<Fetch>, takeBytes: TakeBytes): void {
    for (const digest of new Set(batches)) {
      const proposal = this.chain.proposal(digest);
      if (proposal === undefined) continue;
      const bytes = proposal.batch?.size ?? 0;
      if (this.answers.mayAnswer(sender, digest, this.context.transit.msFor(bytes)) && takeBytes(bytes))
        this.forward(sender, proposal);
    }
  }

  /** Returns true if the block is missing and another block or the newest certificate refers to it. */
  isWanted(digest: Digest): boolean {
    return this.lacks().some(({ digests }) => digests.includes(digest));
  }

  /**
   * Returns the blocks to fetch: the missing parents of stored blocks, and the block that the newest certificate refers
   * to.
   */
  lacks(): readonly MissingData[] {
    const { tree } = this.chain;
    const { digest, signatures = [] } = this.views.newest;
    const named = this.chain
      .missing()
      .filter(({ namedBy }) => namedBy.sequence <= tree.committed.sequence + UNDECIDED_MAX)
      .map(({ digest: parent, namedBy }): MissingData => ({
        what: 'batches',
        digests: [parent],
        preferred: namedBy.sender,
      }));
    const isHere = this.chain.holds(digest) || digest === tree.committed.digest;
    const voter = signersOf(signatures).find((signer) => signer !== this.context.self);
    if (!isHere && voter !== undefined && (this.views.newest.sequence ?? 0) > tree.committed.sequence)
      named.push({ what: 'batches', digests: [digest], preferred: voter });
    return named.slice(0, FETCH_ITEMS_MAX);
  }

  private forward(to: MemberIndex, message: Signed): void {
    this.context.emit({ kind: 'forward', to, message });
  }
}
