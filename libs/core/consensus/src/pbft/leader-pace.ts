import type { Digest, Envelope, Prepare, PrePrepare, Sequence, Verified } from '@concordat/protocol';
import { isExecuted } from '../ledger';
import type { Context } from '../member/context';
import type { LeaderWatch } from '../member/engine';
import type { Slot } from './slot';

/** A request travels to the leader, may wait for the batch in flight, and then needs the votes for its own batch. */
const ROUNDS_PER_REQUEST = 3;
/**
 * The leader has the same work as this member, so only idle time counts. A leader could cause that work itself, so at
 * least this fraction of all time counts.
 */
const COUNTED_SHARE_MIN = 1 / 4;
/** The lateness stops growing at this many progress timeouts, so that a leader can make up for a slow start. */
const TIMEOUTS_OF_LATENESS_MAX = 2;
/** The weight of the newest sample in the moving average of the time for a vote. */
const SMOOTHING = 1 / 8;

/**
 * Adds up the time that this member's own requests lose under the current leader (Spec §3.8, ADR 55). The reference
 * contains no time that a leader can prolong by delaying messages.
 */
export class LeaderPace implements LeaderWatch {
  /**
   * The envelopes that this member has admitted and sent to a leader, oldest first, each with the largest number of
   * them that has waited together with it.
   */
  private readonly waiting = new Map<Digest, number>();
  private latenessMs = 0;
  /** The readings of both clocks at the last update of the lateness. */
  private readonly measured = { at: 0, idleMs: 0 };
  private voteMs = 0;
  /** The proposal of this member whose votes are being timed. */
  private timed: { readonly sequence: Sequence; readonly sentAt: number } | undefined;

  constructor(private readonly context: Context) {}

  /** True if the requests have lost a whole progress timeout. */
  get isSlow(): boolean {
    return this.latenessMs >= this.context.timeouts.progressMs;
  }

  onSent(envelopes: readonly Envelope[]): void {
    this.addWait();
    for (const { id } of envelopes) this.waiting.set(id, 1);
  }

  /** Call this when this member's own proposal is durable, so that a slow disk does not lengthen the reference. */
  onOwnProposal({ sequence }: Verified<PrePrepare>): void {
    const { at, ledger } = this.context;
    if ((this.timed?.sequence ?? 0) <= ledger.executed) this.timed = { sequence, sentAt: at };
  }

  /** Times a backup's own vote, or the leader's wait for f + 1 votes. Call this after the slot has recorded the vote. */
  onPrepare({ sender, view, sequence, digest }: Verified<Prepare>, slot: Slot | undefined): void {
    const { self, committee } = this.context;
    if (slot?.votedAt === undefined || view !== this.context.view) return;
    if (sender === self) this.addVote(slot.votedAt);
    if (sequence !== this.timed?.sequence) return;
    if (!committee.hasHonest(slot.preparesFor(view, digest).map((vote) => vote.sender))) return;
    this.addVote(this.timed.sentAt);
    this.timed = undefined;
  }

  /**
   * Allows the leader the time for one request, divided among the envelopes that have waited together. With the number
   * that still waits, a leader would earn 1/w + ... + 1/2 + 1 times as much by ordering w envelopes one by one.
   */
  onExecuted(envelopes: readonly Envelope[]): void {
    const { waiting } = this;
    if (waiting.size === 0) return;
    this.addWait();
    for (const [id, count] of waiting) if (count < waiting.size) waiting.set(id, waiting.size);
    let served = 0;
    for (const { id } of envelopes) {
      served += 1 / (waiting.get(id) ?? Infinity);
      waiting.delete(id);
    }
    const requestMs = ROUNDS_PER_REQUEST * (this.context.timeouts.roundTripMs() + this.voteMs);
    this.latenessMs = Math.max(0, this.latenessMs - requestMs * served);
  }

  /** Runs after every event. Drops the oldest envelopes if they no longer wait, as after a state transfer. */
  update(): void {
    const { pool, ledger } = this.context;
    for (const id of this.waiting.keys()) {
      const envelope = pool.get(id);
      if (envelope !== undefined && !isExecuted(ledger, envelope)) break;
      this.waiting.delete(id);
    }
    if (this.waiting.size > 0) this.addWait();
  }

  /** Forgets the lateness, because it is not that of the current leader. */
  reset(): void {
    this.latenessMs = 0;
    this.timed = undefined;
  }

  private addVote(startedAt: number): void {
    this.voteMs += SMOOTHING * (this.context.at - startedAt - this.voteMs);
  }

  private addWait(): void {
    const { measured, context } = this;
    const { at, idleMs } = context;
    if (at < measured.at) return;
    const waitedMs = Math.max(idleMs - measured.idleMs, COUNTED_SHARE_MIN * (at - measured.at));
    measured.at = at;
    measured.idleMs = idleMs;
    if (this.waiting.size === 0) return;
    this.latenessMs = Math.min(this.latenessMs + waitedMs, TIMEOUTS_OF_LATENESS_MAX * context.timeouts.progressMs);
  }
}
