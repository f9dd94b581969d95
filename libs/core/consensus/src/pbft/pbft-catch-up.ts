import {
  FETCH_ITEMS_MAX,
  SLOT_FLAGS,
  SLOTS_IN_STATUS_MAX,
  type Committee,
  type Fetch,
  type MemberIndex,
  type PrePrepare,
  type Sequence,
  type Signed,
  type SlotStatus,
  type Status,
  type Verified,
  type View,
  type ViewChangeHeld,
  type Digest,
} from '@concordat/protocol';
import { PROPOSAL_INTERVAL_MS, Resends } from '../member/transfer/resends';
import type { Context } from '../member/context';
import type { EngineCatchUp, MissingData, TakeBytes } from '../member/engine';
import type { OwnVotes } from './own-votes';
import { type Slot } from './slot';
import type { Slots } from './slots';
import type { NamedBatch, ViewChanges } from './view-changes';

/**
 * The minimum interval between sending the same VIEW-CHANGE to the same member. A VIEW-CHANGE can be as large as the
 * broker's maximum payload.
 */
const VIEW_CHANGE_INTERVAL_MS = 250;

/**
 * The PBFT part of catch-up: decides which messages to resend to a peer, and which data to fetch (Spec §10.1, §10.2).
 */
export class PbftCatchUp implements EngineCatchUp {
  private readonly proposals: Resends;
  private readonly batchAnswers: Resends;
  private readonly viewChangeAnswers: Resends;

  constructor(
    private readonly context: Context,
    private readonly slots: Slots,
    private readonly viewChanges: ViewChanges,
    private readonly ownVotes: OwnVotes,
  ) {
    this.proposals = new Resends(context, PROPOSAL_INTERVAL_MS);
    this.batchAnswers = new Resends(context);
    this.viewChangeAnswers = new Resends(context, VIEW_CHANGE_INTERVAL_MS);
  }

  openSlots(): SlotStatus[] {
    return openSlots(this.context, this.slots);
  }

  viewChangesHeld(): ViewChangeHeld[] {
    return this.viewChanges.heldFrom((this.context.view + 1) as View).map(({ sender, view }) => ({ sender, view }));
  }

  get isBusy(): boolean {
    return this.viewChangesHeld().length > 0 || this.openSlots().length > 0;
  }

  /**
   * Resends the current NEW-VIEW to a peer in an older view, and any VIEW-CHANGEs for later views that the peer lacks.
   */
  returnViews(message: Verified<Status>): void {
    const { context, viewChanges } = this;
    if (message.view < context.view && message.promisedView <= context.view && viewChanges.current !== undefined) {
      this.forward(message.sender, viewChanges.current);
    }
    const known = new Map(message.viewChangesHeld.map(({ sender, view }) => [sender, view]));
    for (const held of viewChanges.heldFrom((message.view + 1) as View)) {
      if (held.sender !== message.sender && held.view > (known.get(held.sender) ?? 0))
        this.forward(message.sender, held);
    }
  }

  /** Resends this member's own votes for the slots that the sender has not decided. */
  returnVotes(message: Verified<Status>): void {
    const { context } = this;
    const flags = new Map(message.slots.map((slot) => [slot.sequence, slot.flags]));
    const top = Math.min(message.sequence + SLOTS_IN_STATUS_MAX, context.windowTop);
    for (let at = Math.max(message.sequence, context.stable) + 1; at <= top; at++) {
      const sequence = at as Sequence;
      const has = flags.get(sequence) ?? 0;
      if ((has & SLOT_FLAGS.decided) !== 0) continue;
      const commit = this.ownVotes.newest('commit', sequence);
      if (commit !== undefined) this.forward(message.sender, commit);
      if (message.view !== context.view || (has & SLOT_FLAGS.prepared) !== 0) continue;
      const prepare = this.ownVotes.signedVote('prepare', message.view, sequence);
      if (prepare !== undefined) this.forward(message.sender, prepare);
      const proposal =
        (has & SLOT_FLAGS.batch) === 0 ? this.ownVotes.signedVote('prePrepare', message.view, sequence) : undefined;
      if (proposal?.kind === 'prePrepare' && this.isLost(proposal, message)) this.forward(message.sender, proposal);
    }
  }

  /**
   * Returns true if a proposal that the sender of a STATUS lacks is no longer in transit. A link delivers in order, so
   * a later proposal at the sender proves the loss.
   */
  private isLost({ view, sequence, batch }: PrePrepare, { sender, slots }: Status): boolean {
    const { ledger, transit } = this.context;
    const key = `${view} ${sequence}`;
    const isOvertaken = slots.some((slot) => slot.sequence > sequence && (slot.flags & SLOT_FLAGS.batch) !== 0);
    if (isOvertaken) return this.proposals.mayAnswer(sender, key, transit.ms);
    if (sequence > ledger.executed) return this.proposals.isLost(sender, key, transit.ms);
    // The quorum has gone on without the sender, so the queue on its link can have any length. The sender will fetch
    // the decision if this member's STATUS arrives before the proposal.
    return !transit.isLarge(batch?.size ?? 0) && this.proposals.mayAnswer(sender, key, 0);
  }

  answer(message: Verified<Fetch>, takeBytes: TakeBytes): void {
    const { context } = this;
    const { sender } = message;
    for (const digest of new Set(message.batches)) {
      const batch = this.slots.batchOf(digest);
      if (batch === undefined || !this.batchAnswers.mayAnswer(sender, digest, context.transit.msFor(batch.size)))
        continue;
      if (!takeBytes(batch.size)) continue;
      context.emit({
        kind: 'send',
        to: sender,
        draft: { kind: 'batch', view: 0 as View, sequence: 0 as Sequence, batch },
      });
    }
    for (const digest of new Set(message.viewChanges)) {
      const found = this.viewChanges.viewChangeOf(digest);
      if (found !== undefined && this.viewChangeAnswers.mayAnswer(sender, digest, 0)) this.forward(sender, found);
    }
  }

  /**
   * Returns the data to fetch: the VIEW-CHANGEs that a NEW-VIEW refers to, and the batches that VIEW-CHANGEs and
   * proposals refer to.
   */
  lacks(): readonly MissingData[] {
    const parts = this.viewChanges
      .missingParts()
      .map(({ leader, digests }): MissingData => ({ what: 'viewChanges', preferred: leader, digests }));
    const named = fewHolders(this.viewChanges.missingBatches(), this.context.committee);
    const prepared = [...new Set(named.map((batch) => batch.from))].map((from): MissingData => {
      const digests = named.filter((batch) => batch.from === from).map((batch) => batch.digest);
      return { what: 'batches', preferred: from, digests, onlyThere: true };
    });
    const proposed = this.slots.missingBatches(FETCH_ITEMS_MAX);
    return [...parts, ...prepared, { what: 'batches', preferred: this.context.leader, digests: proposed }];
  }

  private forward(to: MemberIndex, message: Signed): void {
    this.context.emit({ kind: 'forward', to, message });
  }
}

/**
 * Limits the members that are asked for each batch to the first f + 1 that reported it. At least one of those members
 * is honest and has the batch.
 */
function fewHolders(named: readonly NamedBatch[], committee: Committee): NamedBatch[] {
  const holders = new Map<Digest, Set<MemberIndex>>();
  return named.filter(({ from, digest }) => {
    const asked = holders.get(digest) ?? new Set();
    holders.set(digest, asked);
    if (!committee.hasHonest(asked)) asked.add(from);
    return asked.has(from);
  });
}

/** Returns the state of the unexecuted slots for a STATUS, in ascending order (Spec §10.1). */
function openSlots(context: Context, slots: Slots): SlotStatus[] {
  const { executed } = context.ledger;
  const open: SlotStatus[] = [];
  for (const slot of slots.inOrder()) {
    if (slot.sequence <= executed || open.length >= SLOTS_IN_STATUS_MAX) continue;
    open.push({ sequence: slot.sequence, flags: flagsOf(context, slot) });
  }
  return open;
}

function flagsOf({ view }: Context, slot: Slot): number {
  const { proposal, prepared, decision } = slot;
  const here = proposal?.view === view && slot.holds(proposal.digest);
  return (
    (here ? SLOT_FLAGS.batch : 0) |
    (prepared?.view === view ? SLOT_FLAGS.prepared : 0) |
    (decision !== undefined && slot.holds(decision.digest) ? SLOT_FLAGS.decided : 0)
  );
}
