import type { SwarmModel } from './swarm-model';

/** A leader's apparent misbehaviour. */
export interface Suspicion {
  readonly name: string;
  /** The delay divided by the delay that was tolerated at `atMs`. */
  readonly ratio: number;
  readonly atMs: number;
  readonly reason: string;
  /** True if pauses of an honest leader also fit the measurement. */
  readonly mayBeBenign?: boolean;
}

/** The time for members to report an unreachable peer in their next STATUS. */
const REPORTED_WITHIN_MS = 200;
const SHOWN_MS = 5_000;

/**
 * Delays a suspicion against a leader until the members have had time to report whether they can reach the leader. If
 * the leader is reported as unreachable, the suspicion is dropped, because a network fault explains the delay. It
 * is also dropped if the epoch turns out to be ending, or the whole swarm to be slow.
 */
export class LeaderSuspicion {
  private raised: Suspicion | undefined;
  private confirmed: Suspicion | undefined;
  /** The leader timeout at the time of the raised suspicion. */
  private timeoutMs = 0;

  constructor(private readonly swarmModel: SwarmModel) {}

  raise(suspicion: Suspicion): void {
    const { raised } = this;
    if (raised !== undefined && suspicion.ratio <= raised.ratio) return;
    this.raised = { ...suspicion, atMs: raised?.atMs ?? suspicion.atMs };
    this.timeoutMs = this.swarmModel.leaderTimeoutMs;
  }

  /** Drops the suspicion that is not confirmed yet. */
  drop(): void {
    this.raised = undefined;
  }

  /** Returns the confirmed suspicion that is active at `atMs`, if any. */
  look(atMs: number): Suspicion | undefined {
    const { raised, swarmModel } = this;
    if (raised !== undefined) {
      if (swarmModel.isEpochEnding || raised.ratio * this.timeoutMs < swarmModel.leaderTimeoutMs) this.drop();
      else if (atMs - raised.atMs >= swarmModel.unreachableAfterMs + REPORTED_WITHIN_MS * swarmModel.slowness) {
        this.drop();
        if (!swarmModel.isCutOff(raised.name)) this.confirmed = { ...raised, atMs };
      }
    }
    return this.confirmed !== undefined && atMs - this.confirmed.atMs <= SHOWN_MS ? this.confirmed : undefined;
  }
}
