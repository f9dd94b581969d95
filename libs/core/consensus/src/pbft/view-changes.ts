import { signedStatement } from '@concordat/evidence';
import {
  NULL_DIGEST,
  reject,
  type Batch,
  type Digest,
  type LastVote,
  type MemberIndex,
  type NewView,
  type Rejection,
  type Sequence,
  type Signed,
  type Statement,
  type Verified,
  type View,
  type ViewChange,
} from '@concordat/protocol';
import type { Agreement } from './agreement';
import type { Checkpoints } from '../member/checkpoints';
import type { Context } from '../member/context';
import type { OwnVotes } from './own-votes';
import type { LeavingReason } from '../replica';
import type { Progress } from './progress';
import type { Slots } from './slots';
import type { Terms } from './terms';
import { followsPlan, planNewView, type NewViewPlan } from './view-change-rules';

/** A batch that the VIEW-CHANGE of the member `from` reports as prepared, or voted for, at `sequence`. */
export interface NamedBatch {
  readonly from: MemberIndex;
  readonly sequence: Sequence;
  readonly digest: Digest;
}

/** A NEW-VIEW that cannot be checked until all VIEW-CHANGEs that it refers to have arrived. */
interface Pending {
  readonly message: Verified<NewView>;
  /** The VIEW-CHANGEs received so far, by digest. Only those that the NEW-VIEW refers to are kept. */
  readonly parts: Map<Digest, Verified<ViewChange>>;
}

/**
 * The view change protocol (Spec §3.3, §3.4; PBFT §4.4): leaves a view, builds or checks the NEW-VIEW, and enters the
 * new view.
 */
export class ViewChanges {
  /** The VIEW-CHANGE with the highest view from each member (Spec §3.3). */
  private readonly received = new Map<MemberIndex, Verified<ViewChange>>();
  /**
   * The newest NEW-VIEW of each leader that still waits for its VIEW-CHANGEs. Each leader has a separate entry, so an
   * incomplete NEW-VIEW from a Byzantine leader cannot block the NEW-VIEW of another leader.
   */
  private readonly pending = new Map<MemberIndex, Pending>();
  /** The NEW-VIEW of the current view, kept for members that missed it. Undefined in view 0. */
  current: Signed<NewView> | undefined;
  /** The first NEW-VIEW received for each leader's highest view, kept to detect equivocation. */
  private readonly seen = new Map<MemberIndex, Signed<NewView>>();
  /** The view for which this member has built a NEW-VIEW that the host may still be signing. */
  private building: View | undefined;
  /** The VIEW-CHANGEs of the current NEW-VIEW. Lagging members need them to check that message. */
  private parts: readonly Verified<ViewChange>[] = [];

  constructor(
    private readonly context: Context,
    private readonly slots: Slots,
    private readonly agreement: Agreement,
    private readonly checkpoints: Checkpoints,
    private readonly progress: Progress,
    private readonly ownVotes: OwnVotes,
    private readonly terms: Terms,
  ) {}

  /** Returns the stored VIEW-CHANGEs for `view` or a later view, sorted by sender. */
  heldFrom(view: View): Verified<ViewChange>[] {
    return [...this.received.values()].filter((message) => message.view >= view).sort((a, b) => a.sender - b.sender);
  }

  /**
   * Filters a VIEW-CHANGE or NEW-VIEW before the expensive verification. Returns a rejection if the message cannot be
   * useful.
   */
  admit(statement: Statement): Rejection | undefined {
    const { kind, view, sender, digest } = statement;
    if (kind === 'newView' && this.contradictsSeen(view, sender, digest)) return undefined;
    if (view <= this.context.view) return reject('stale_view', `view ${String(view)} has already started or ended`);
    if (kind === 'newView' && view < this.context.promisedView)
      return reject('stale_view', `this member has already requested a view later than ${String(view)}`);
    if (kind === 'viewChange') {
      const held = this.received.get(sender);
      if (held?.digest === digest || (held !== undefined && held.view > view)) {
        // A pending NEW-VIEW may need a VIEW-CHANGE that is older than the newest one from the same sender.
        if (!this.isMissingPart(digest)) return reject('redundant', 'a VIEW-CHANGE from this sender is already stored');
      }
    }
    return undefined;
  }

  /**
   * Leaves the current view and sends VIEW-CHANGE for `view` (Spec §3.3). The message refers only to batches that are
   * durable on this member, so the new leader can fetch them.
   */
  ask(view: View, reason: LeavingReason): void {
    const { context } = this;
    if (!context.votes || view <= context.promisedView) return;
    context.promisedView = view;
    context.emit({ kind: 'viewLeft', view: context.view, reason });
    this.progress.viewLeft(reason !== 'term');
    const votes = context.committee.hasFastPath ? this.ownVotes.lastVotesAbove(context.stable) : [];
    this.ownVotes.cast({
      kind: 'viewChange',
      view,
      sequence: 0 as Sequence,
      stable: this.checkpoints.certificate,
      prepared: this.slots.preparedAbove(context.stable),
      ...(votes.length > 0 ? { votes } : {}),
    });
  }

  onViewChange(message: Verified<ViewChange>): void {
    const { context } = this;
    // Check for equivocation before `offerPart`. If this message completes a NEW-VIEW, the member enters the view and
    // drops the stored VIEW-CHANGEs.
    const earlier = this.received.get(message.sender);
    const contradicts = earlier?.view === message.view && earlier.digest !== message.digest;
    if (contradicts) context.accuseOfEquivocation(signedStatement(earlier), signedStatement(message));
    this.offerPart(message);
    if (contradicts) return;
    if (message.view <= context.view || (earlier !== undefined && earlier.view >= message.view)) return;
    this.received.set(message.sender, message);
    this.joinOthers();
    this.waitForNewView();
    this.build();
  }

  /**
   * Joins a view change without waiting for the timer (Spec §3.3; PBFT §4.5.2). If f + 1 members request later views,
   * at least one of them is honest, so this member requests the earliest of those views. This member also joins if the
   * current leader requests a view change, for example at shutdown, because the view cannot make progress without its
   * leader.
   */
  private joinOthers(): void {
    const { context, terms } = this;
    const { reason } = terms;
    const ofLeader = this.received.get(context.leader);
    if (context.active && ofLeader !== undefined) this.ask(terms.viewToRequest([ofLeader]), reason);
    const above = [...this.received.values()].filter((message) => message.view > context.promisedView);
    if (!context.committee.hasHonest(above.map((message) => message.sender))) return;
    this.ask(Math.min(...above.map((message) => message.view)) as View, reason);
  }

  /**
   * Starts the NEW-VIEW timer once a quorum has requested the view. Before that, the new leader cannot build a
   * NEW-VIEW, so a timeout would blame it wrongly.
   */
  private waitForNewView(): void {
    const { context } = this;
    if (!context.votes || context.active) return;
    const asking = this.heldFrom(context.promisedView).map((message) => message.sender);
    if (context.committee.isQuorum(asking)) this.progress.awaitNewView(context.promisedView);
  }

  /** Requests the next view, because the new leader did not send NEW-VIEW in time. */
  onNewViewTimeout(): void {
    if (this.context.votes && !this.context.active) this.ask((this.context.promisedView + 1) as View, 'timeout');
  }

  /**
   * Builds and sends NEW-VIEW if this member leads the view that it has requested (Spec §3.4). Does nothing until the
   * member has a quorum of VIEW-CHANGEs and all batches that they refer to.
   */
  build(): void {
    const { context } = this;
    const view = context.promisedView;
    if (!context.votes || context.active || context.committee.leaderOf(view) !== context.self) return;
    if (this.ownVotes.newView?.view === view || this.building === view) return;
    const usable = this.usableFor(view);
    if (usable.length === 0 || this.missingVotedIn(usable).length > 0) return;
    const plan = planNewView(usable, context.committee);
    // Do not propose a batch that lacks a prepared certificate and has a timestamp too far in the future. Wait for more
    // VIEW-CHANGEs instead; with them, the plan will no longer include that batch (Spec §3.7).
    const isRefused = ({ sequence, digest }: NewViewPlan['entries'][number]): boolean =>
      plan.uncertified.includes(sequence) && this.agreement.isFromTheFuture(sequence, digest);
    if (plan.entries.some(isRefused)) return;
    this.building = view;
    for (const { sequence, digest } of plan.entries) this.slots.makeDurable(sequence, digest);
    // Persist the view's starting checkpoint first, and then the NEW-VIEW. Once the NEW-VIEW is durable, the leader
    // must follow that message even after a restart, and needs the checkpoint to do so.
    if (plan.stable !== undefined) this.checkpoints.adopt(plan.stable);
    this.ownVotes.cast({
      kind: 'newView',
      view,
      sequence: 0 as Sequence,
      viewChanges: usable.map(({ sender, digest }) => ({ sender, digest })),
      entries: plan.entries,
    });
  }

  /**
   * Returns the batches that this member still needs in order to start the view that it will lead, each with a member
   * that has the batch.
   */
  missingBatches(): NamedBatch[] {
    const { context } = this;
    if (context.active || context.committee.leaderOf(context.promisedView) !== context.self) return [];
    const prepared = this.votesFor(context.promisedView).flatMap((message) => this.missingBatchesOf(message));
    return [...prepared, ...this.missingVotedIn(this.usableFor(context.promisedView))];
  }

  /** Stores a batch that this member needs for its NEW-VIEW. Returns true if the batch was needed. */
  onBatch(batch: Batch): boolean {
    const named = this.missingBatches().filter(({ digest }) => digest === batch.digest);
    for (const { sequence } of named) this.slots.getOrCreate(sequence).hold(batch);
    if (named.length > 0) this.build();
    return named.length > 0;
  }

  onNewView(message: Verified<NewView>): void {
    const { context } = this;
    const seen = this.seen.get(message.sender);
    if (seen !== undefined && this.contradictsSeen(message.view, message.sender, message.digest)) {
      context.accuseOfEquivocation(signedStatement(seen), signedStatement(message));
      return;
    }
    if (seen === undefined || seen.view < message.view) this.seen.set(message.sender, message);
    if (message.view <= context.view || message.view < context.promisedView) return;
    const earlier = this.pending.get(message.sender);
    if (earlier !== undefined && earlier.message.view >= message.view) return;
    this.pending.set(message.sender, { message, parts: new Map() });
    for (const held of [...this.received.values()]) this.offerPart(held);
  }

  /** Returns the digests of the VIEW-CHANGEs that each pending NEW-VIEW refers to and that have not arrived. */
  missingParts(): { readonly leader: MemberIndex; readonly digests: Digest[] }[] {
    return [...this.pending.values()].map((pending) => ({
      leader: pending.message.sender,
      digests: missingOf(pending),
    }));
  }

  /**
   * Returns a VIEW-CHANGE by its digest, in response to a FETCH. This member's own newest VIEW-CHANGE is available even
   * after a restart in a later view.
   */
  viewChangeOf(digest: Digest): Signed<ViewChange> | undefined {
    const own = this.ownVotes.viewChange;
    const pending = [...this.pending.values()].flatMap(({ parts }) => [...parts.values()]);
    const held = [...this.received.values(), ...pending, ...this.parts, ...(own === undefined ? [] : [own])];
    return held.find((message) => message.digest === digest);
  }

  private contradictsSeen(view: View, sender: MemberIndex, digest: Digest): boolean {
    const seen = this.seen.get(sender);
    return seen?.view === view && seen.digest !== digest;
  }

  private isMissingPart(digest: Digest): boolean {
    return this.missingParts().some(({ digests }) => digests.includes(digest));
  }

  private offerPart(message: Verified<ViewChange>): void {
    for (const pending of [...this.pending.values()]) {
      if (message.view !== pending.message.view || !missingOf(pending).includes(message.digest)) continue;
      pending.parts.set(message.digest, message);
      if (missingOf(pending).length === 0) this.enterIfValid(pending);
    }
  }

  private enterIfValid({ message, parts: byDigest }: Pending): void {
    const { context } = this;
    this.pending.delete(message.sender);
    if (message.view <= context.view || message.view < context.promisedView) return;
    const parts = [...byDigest.values()];
    const plan = planNewView(parts, context.committee);
    if (!followsPlan(message.entries, plan)) {
      context.accuse({ kind: 'contradictory-new-view', accused: message.sender, newView: message, viewChanges: parts });
      context.reject(
        message.sender,
        reject(
          'contradictory_new_view',
          `the NEW-VIEW for view ${String(message.view)} does not follow from its VIEW-CHANGEs`,
        ),
      );
      this.ask((message.view + 1) as View, 'contradictory-new-view');
      return;
    }
    this.parts = parts;
    // Persist the view's starting checkpoint before the NEW-VIEW. Otherwise, after a restart, this member could find
    // the view without the checkpoint, and propose again at sequences that are already stable. Both records are durable
    // before any vote in the view is sent.
    if (plan.stable !== undefined) this.checkpoints.adopt(plan.stable);
    context.emit({ kind: 'persist', record: { kind: 'newView', message } });
    this.enter(message, plan);
  }

  private enter(message: Signed<NewView>, { lowest, uncertified }: NewViewPlan): void {
    const { context } = this;
    context.view = message.view;
    context.promisedView = message.view;
    this.current = message;
    for (const [sender, held] of this.received) if (held.view <= message.view) this.received.delete(sender);
    for (const [sender, { message: other }] of this.pending)
      if (other.view <= message.view) this.pending.delete(sender);
    this.progress.viewEntered();
    context.emit({ kind: 'viewEntered', view: context.view, leader: context.leader });
    this.agreement.enterView(message.entries, lowest, uncertified);
  }

  /**
   * Restores the view that this member last entered, and the view that it last requested, after a restart (Spec §6.4).
   * An incomplete write to the vote log may have lost votes from the current view. In that case, the member starts a
   * view change instead of voting in that view again.
   */
  restore(newView: Signed<NewView> | undefined, tornTail: boolean): void {
    const { context } = this;
    if (newView !== undefined) {
      context.view = newView.view;
      this.current = newView;
      this.seen.set(newView.sender, newView);
    }
    const asked = this.ownVotes.viewChange;
    context.promisedView = Math.max(context.view, asked?.view ?? 0) as View;
    if (asked !== undefined && asked.view > context.view)
      this.received.set(context.self, asked as Verified<ViewChange>);
    // The lost records may show that this member entered the view that it had requested, and voted there. So request
    // the view after that one.
    if (tornTail) this.ask((context.promisedView + 1) as View, 'torn-log');
    if (newView === undefined) return;
    // The VIEW-CHANGEs were not persisted, so it is unknown which entries had a prepared certificate. Treat all of them
    // as uncertified (Spec §3.7).
    const uncertified = context.committee.hasFastPath ? newView.entries.map(({ sequence }) => sequence) : [];
    this.agreement.enterView(newView.entries, context.stable, uncertified);
  }

  private votesFor(view: View): Verified<ViewChange>[] {
    return this.heldFrom(view).filter((message) => message.view === view);
  }

  /**
   * Returns the VIEW-CHANGEs from which a NEW-VIEW can be built. Empty until they form a quorum that includes this
   * member.
   */
  private usableFor(view: View): Verified<ViewChange>[] {
    const { context } = this;
    // Use only VIEW-CHANGEs whose batches this member has. If only a Byzantine member had a batch, the view could wait
    // for it forever.
    const usable = this.votesFor(view).filter((message) => this.missingBatchesOf(message).length === 0);
    const senders = usable.map((message) => message.sender);
    return senders.includes(context.self) && context.committee.isQuorum(senders) ? usable : [];
  }

  private missingBatchesOf(message: ViewChange): NamedBatch[] {
    return this.missingAmong(message.prepared, message.sender);
  }

  /**
   * Returns the missing batches that the new view must propose because the fast path may have decided them (Spec §3.7).
   * Waiting for such a batch cannot block the view: at least one member that voted for the batch is honest and can
   * supply it.
   */
  private missingVotedIn(usable: readonly ViewChange[]): NamedBatch[] {
    const { entries } = planNewView(usable, this.context.committee);
    const planned = new Map(entries.map(({ sequence, digest }) => [sequence, digest]));
    const isPlanned = ({ sequence, digest }: LastVote): boolean => planned.get(sequence) === digest;
    return usable.flatMap(({ sender, votes = [] }) => this.missingAmong(votes.filter(isPlanned), sender));
  }

  private missingAmong(named: readonly LastVote[], from: MemberIndex): NamedBatch[] {
    return named
      .filter(
        ({ sequence, digest }) =>
          sequence > this.context.stable && this.slots.get(sequence)?.holds(digest) !== true && digest !== NULL_DIGEST,
      )
      .map(({ sequence, digest }) => ({ from, sequence, digest }));
  }
}

/** Returns the digests of the VIEW-CHANGEs that a NEW-VIEW refers to and that have not arrived. */
function missingOf({ message, parts }: Pending): Digest[] {
  // A VIEW-CHANGE counts only for its actual sender. Otherwise a leader could fake a quorum by listing one message
  // under every member's name.
  return message.viewChanges
    .filter(({ sender, digest }) => parts.get(digest)?.sender !== sender)
    .map((reference) => reference.digest);
}
