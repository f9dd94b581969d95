import {
  invariant,
  type CommitCertificate,
  type Digest,
  type DraftOf,
  type LastVote,
  type NewView,
  type Sequence,
  type Signed,
  type View,
  type ViewChange,
} from '@concordat/protocol';
import type { Context } from '../member/context';
import { KnownVotes } from '../member/stale-log-check';
import type { Slots } from './slots';
import { assertCommitsReported, assertSlotVote } from './vote-invariants';

type SlotKind = 'prePrepare' | 'prepare' | 'commit';

/** An unsigned PBFT vote. Once a member has signed it, the member must never sign a conflicting one. */
export type BindingDraft = DraftOf<SlotKind | 'viewChange' | 'newView'>;

interface OwnVote {
  readonly view: View;
  readonly digest: Digest;
  /** The signed message. Undefined while the host is still signing it. */
  readonly message: Signed | undefined;
}

/**
 * The record of this member's votes (Spec §6.2). Every PBFT vote passes through this class, which ensures that the
 * member votes at most once per kind, view and sequence, and so never equivocates.
 */
export class OwnVotes {
  private readonly slots: Readonly<Record<SlotKind, Map<Sequence, OwnVote>>> = {
    prePrepare: new Map(),
    prepare: new Map(),
    commit: new Map(),
  };
  /** The sequences at which this member may have sent a COMMIT. */
  private readonly committed = new KnownVotes();
  /**
   * The sequences at which this member may have sent a PREPARE, a NEW-VIEW entry or, before it last started, a
   * PRE-PREPARE.
   */
  private readonly accepted = new KnownVotes();
  /**
   * The digests of the unexecuted proposals that this member has made since it started, by sequence. `recalls` needs
   * the digest to tell these proposals from lost ones: a leader that was restored from a stale backup proposes again at
   * exactly the sequences of its lost proposals.
   */
  private readonly proposed = new Map<Sequence, Digest>();
  /**
   * The highest view that this member had requested or entered at startup. After an incomplete write to the vote log,
   * votes from earlier views may be missing.
   */
  private startedIn = 0 as View;
  /** The highest sequence of a vote that this member has cast or recovered, in any view. */
  highest = 0 as Sequence;
  /** This member's newest signed VIEW-CHANGE and NEW-VIEW. */
  viewChange: Signed<ViewChange> | undefined;
  newView: Signed<NewView> | undefined;

  constructor(
    private readonly context: Context,
    private readonly messageLog: Slots,
  ) {}

  /**
   * Starts tracking votes, once the vote log is restored. Votes up to the stable checkpoint were dropped, so this
   * member may have voted at any of those sequences.
   */
  resume(): void {
    const { stable, promisedView } = this.context;
    this.committed.start(Math.max(stable, ...this.slots.commit.keys()));
    this.accepted.start(Math.max(stable, ...this.slots.prePrepare.keys(), ...this.slots.prepare.keys()));
    this.startedIn = promisedView;
  }

  /**
   * Returns true if, according to its own records, this member may have cast the vote that the certificate attributes
   * to it.
   */
  recalls({ sequence, view, digest, unanimous }: CommitCertificate): boolean {
    if (unanimous === true && this.proposed.get(sequence) === digest) return true;
    return (unanimous === true ? this.accepted : this.committed).has(sequence) || view < this.startedIn;
  }

  /**
   * Casts a vote. Every PBFT message that this member must never contradict has to go through this method.
   *
   * After sending a VIEW-CHANGE for view v, the member never votes in a view before v (Spec §3.3; PBFT §4.4). Otherwise
   * the member could complete a quorum in the old view for a batch that its VIEW-CHANGE did not report. The new view
   * could then decide a different batch.
   */
  cast(draft: BindingDraft): void {
    const { context } = this;
    switch (draft.kind) {
      case 'prePrepare':
      case 'prepare':
      case 'commit':
        invariant(
          context.active && draft.view === context.view,
          `${draft.kind} must be for the current view, and must not be sent during a view change`,
        );
        assertSlotVote(context, this.messageLog.get(draft.sequence), draft);
        this.promise(draft.kind, draft.view, draft.sequence, draft.digest);
        break;
      case 'viewChange':
      case 'newView':
        invariant(
          draft.view === context.promisedView,
          `${draft.kind} must be for the view that this member last requested`,
        );
        if (draft.kind === 'viewChange') assertCommitsReported(this.slots.commit, draft);
        break;
    }
    // Record the NEW-VIEW's entries as votes now rather than after signing. If this member sends a VIEW-CHANGE before
    // the signing completes, that message must report them.
    if (draft.kind === 'newView') this.promiseEntries(draft);
    if (draft.kind === 'prePrepare') this.proposed.set(draft.sequence, draft.digest);
    context.vote(draft);
  }

  /** Returns whether a vote is new, repeats an earlier vote, or contradicts one. */
  check(kind: SlotKind, view: View, sequence: Sequence, digest: Digest): 'new' | 'given' | 'contradiction' {
    const earlier = this.slots[kind].get(sequence);
    if (earlier === undefined || earlier.view < view) return 'new';
    if (earlier.view > view) return 'contradiction';
    return earlier.digest === digest ? 'given' : 'contradiction';
  }

  /**
   * Records a vote before it is signed. Throws an InvariantError if the vote repeats or contradicts an earlier vote, so
   * that it is never signed.
   */
  promise(kind: SlotKind, view: View, sequence: Sequence, digest: Digest): void {
    invariant(
      this.check(kind, view, sequence, digest) === 'new',
      `${kind} at view ${String(view)}, sequence ${String(sequence)} must not repeat or contradict an earlier vote`,
    );
    this.set(kind, sequence, { view, digest, message: undefined });
  }

  /** Stores a message that the host has signed, so that it can be resent. */
  keep(message: Signed): void {
    switch (message.kind) {
      case 'prePrepare':
      case 'prepare':
      case 'commit':
        this.keepSlotVote(message.kind, message);
        break;
      case 'viewChange':
        if (this.viewChange === undefined || this.viewChange.view <= message.view) this.viewChange = message;
        break;
      case 'newView':
        if (this.newView === undefined || this.newView.view <= message.view) this.newView = message;
        this.promiseEntries(message);
        break;
      default:
        break;
    }
  }

  /** Returns this member's signed vote of a kind for the view and sequence, for resending. */
  signedVote(kind: SlotKind, view: View, sequence: Sequence): Signed | undefined {
    const vote = this.slots[kind].get(sequence);
    return vote?.view === view ? vote.message : undefined;
  }

  /** Returns this member's newest signed vote of a kind for the sequence, from any view. */
  newest(kind: SlotKind, sequence: Sequence): Signed | undefined {
    return this.slots[kind].get(sequence)?.message;
  }

  /** Returns this member's PRE-PREPARE or PREPARE from the highest view in which it voted at the sequence. */
  lastVote(sequence: Sequence): LastVote | undefined {
    const [proposed, accepted] = [this.slots.prePrepare.get(sequence), this.slots.prepare.get(sequence)];
    const last = (proposed?.view ?? -1) > (accepted?.view ?? -1) ? proposed : accepted;
    return last === undefined ? undefined : { view: last.view, sequence, digest: last.digest };
  }

  /**
   * Returns the last vote at each sequence above `low`, in ascending order. With the fast path, a VIEW-CHANGE must
   * report these votes (Spec §3.7).
   */
  lastVotesAbove(low: Sequence): LastVote[] {
    const sequences = new Set([...this.slots.prePrepare.keys(), ...this.slots.prepare.keys()]);
    return [...sequences]
      .filter((sequence) => sequence > low)
      .sort((a, b) => a - b)
      .flatMap((sequence) => this.lastVote(sequence) ?? []);
  }

  /** Returns the highest sequence that this member proposed in `view`, or 0. */
  lastProposed(view: View): Sequence {
    let last = 0;
    for (const [sequence, vote] of this.slots.prePrepare) if (vote.view === view && sequence > last) last = sequence;
    return last as Sequence;
  }

  /** Drops the votes at or below a stable checkpoint, and the proposals that are executed. */
  dropThrough(stable: Sequence): void {
    for (const kind of ['prePrepare', 'prepare', 'commit'] as const) {
      for (const sequence of this.slots[kind].keys()) if (sequence <= stable) this.slots[kind].delete(sequence);
    }
    for (const sequence of this.proposed.keys())
      if (sequence <= this.context.ledger.executed) this.proposed.delete(sequence);
  }

  /** Records each entry of this member's NEW-VIEW as a PRE-PREPARE (Spec §3.4). */
  private promiseEntries({ view, entries }: Pick<DraftOf<'newView'>, 'view' | 'entries'>): void {
    for (const { sequence, digest } of entries) {
      this.accepted.add(sequence);
      if (this.check('prePrepare', view, sequence, digest) === 'new')
        this.promise('prePrepare', view, sequence, digest);
    }
  }

  private keepSlotVote(kind: SlotKind, message: Signed): void {
    const { view, sequence, digest } = message;
    const earlier = this.slots[kind].get(sequence);
    if (earlier !== undefined && earlier.view > view) return;
    invariant(
      earlier?.view !== view || earlier.digest === digest,
      `the signed ${kind} at sequence ${String(sequence)} must match the recorded vote`,
    );
    this.set(kind, sequence, { view, digest, message });
  }

  private set(kind: SlotKind, sequence: Sequence, vote: OwnVote): void {
    this.slots[kind].set(sequence, vote);
    if (sequence > this.highest) this.highest = sequence;
    if (kind === 'commit') this.committed.add(sequence);
    if (kind === 'prepare') this.accepted.add(sequence);
  }
}
