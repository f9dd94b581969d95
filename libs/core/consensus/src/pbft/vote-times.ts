import type { Prepare, Sequence, Verified } from '@concordat/protocol';
import type { Context } from '../member/context';
import { RecentDurations } from '../member/recent-durations';
import type { Slot } from './slot';

const SAMPLES = 16;
/**
 * A leader can prolong a round for the f honest backups to which it sends the proposal first. If it varies those
 * backups, it still cannot prolong two thirds of the rounds for most of them.
 */
const QUANTILE = 1 / 3;
/** The weight of the newest sample in the moving average of this member's own votes. */
const SMOOTHING = 1 / 4;

/** Measures how long a round of votes takes among the backups, in which the leader has no part (Spec §3.8). */
export class VoteTimes {
  private readonly rounds = new RecentDurations(SAMPLES);
  /** The time to verify and store a proposal. It follows large batches and slow disks faster than the quantile does. */
  private ownVoteMs = 0;
  private measured = 0 as Sequence;

  constructor(private readonly context: Context) {}

  get roundMs(): number {
    return Math.max(this.rounds.quantileMs(QUANTILE), this.ownVoteMs, this.context.timeouts.roundTripMs());
  }

  /** Call this after the PREPARE was recorded in its slot. */
  onPrepare({ sender, view, digest }: Verified<Prepare>, slot: Slot | undefined): void {
    const { at, self, committee } = this.context;
    if (slot?.votedAt === undefined || view !== this.context.view || this.context.leads) return;
    const tookMs = at - slot.votedAt;
    if (sender === self) this.ownVoteMs += SMOOTHING * (tookMs - this.ownVoteMs);
    if (slot.sequence <= this.measured) return;
    if (!committee.hasHonest(slot.preparesFor(view, digest).map((vote) => vote.sender))) return;
    this.measured = slot.sequence;
    this.rounds.add(tookMs);
  }
}
