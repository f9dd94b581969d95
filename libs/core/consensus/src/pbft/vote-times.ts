import type { Prepare, Sequence, Verified } from '@concordat/protocol';
import type { Context } from '../member/context';
import { RecentDurations } from '../member/recent-durations';
import type { Slot } from './slot';

const SAMPLES = 16;
const QUANTILE = 1 / 3;
/**
 * A leader can prolong the rounds of some backups by sending its proposals late to the others. A round therefore counts
 * only as far as slower disks and processors can explain it: this multiple of an own vote plus a round trip.
 */
const OWN_VOTES_PER_ROUND_MAX = 3;
/** A round of this length always counts, because scheduling alone can cause it. */
const PLAUSIBLE_ROUND_MS = 10;
/** The weight of the newest sample in the moving average of this member's own votes. */
const SMOOTHING = 1 / 4;

/** Measures how long a round of votes takes among the backups (Spec §3.8). */
export class VoteTimes {
  private readonly rounds = new RecentDurations(SAMPLES);
  /** The time to verify and store a proposal. It follows large batches and slow disks faster than the quantile does. */
  ownVoteMs = 0;
  private measured = 0 as Sequence;

  constructor(private readonly context: Context) {}

  get roundMs(): number {
    const roundTripMs = this.context.timeouts.roundTripMs();
    const plausibleMs = Math.max(PLAUSIBLE_ROUND_MS, roundTripMs + OWN_VOTES_PER_ROUND_MAX * this.ownVoteMs);
    return Math.max(Math.min(this.rounds.quantileMs(QUANTILE), plausibleMs), this.ownVoteMs, roundTripMs);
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
