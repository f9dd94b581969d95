import { type CommittedBlock } from '@concordat/consensus';
import { dropOldest } from '@concordat/protocol';
import { DURATION_UNKNOWN } from '@concordat/records';
import { type SlotVoteKind } from '@concordat/replica-host';
import { type NodeMetrics, type PhaseName } from '@concordat/telemetry';

/** When this member voted for a sequence: first, and to commit it. HotStuff has one vote for each block. */
interface VoteTimes {
  readonly isChained: boolean;
  readonly first: number;
  readonly commit: number | undefined;
}

/** How long a batch stayed in a phase. */
export interface TimedPhase {
  readonly phase: PhaseName;
  readonly fromMs: number;
  readonly toMs: number;
}

/** More than any window has. */
const SEQUENCES_MAX = 4_096;

/**
 * How long batches stay in each phase, by when this member voted and what was decided. A phase ends with the member's next vote, which a quorum
 * of the votes before it made possible; of a chained protocol the votes for the next blocks are that.
 */
export class PhaseClock {
  private readonly votes = new Map<number, VoteTimes>();

  constructor(
    private readonly metrics: Pick<NodeMetrics, 'phaseSeconds'>,
    private readonly monotonicMs: () => number,
  ) {}

  /** Sequences voted for and not decided. */
  get underWay(): number {
    return this.votes.size;
  }

  /** This member's vote has left. One in a later view counts in place of the one before. */
  onVote(kind: SlotVoteKind, sequence: number): void {
    const at = this.monotonicMs();
    const earlier = this.votes.get(sequence);
    if (kind === 'commit') {
      if (earlier !== undefined) this.votes.set(sequence, { ...earlier, commit: at });
      return;
    }
    this.votes.set(sequence, { isChained: kind === 'vote', first: at, commit: undefined });
    dropOldest(this.votes, SEQUENCES_MAX);
  }

  /**
   * Was decided; `durationsMs` as in HostObserver.committed. Null batches are not measured. The result is what was measured, by the
   * monotonic clock.
   */
  onDecided(
    {
      sequence,
      outcomes,
      certificate,
    }: Pick<CommittedBlock, 'sequence' | 'outcomes'> & Partial<Pick<CommittedBlock, 'certificate'>>,
    durationsMs: readonly number[],
  ): readonly TimedPhase[] {
    const now = this.monotonicMs();
    const votes = this.votes.get(sequence);
    const isFast = certificate?.unanimous === true;
    const phases =
      votes === undefined || outcomes.length === 0 ? [] : this.phasesOf(sequence, votes, isFast, now, durationsMs);
    for (const { phase, fromMs, toMs } of phases) this.metrics.phaseSeconds.observe(phase, (toMs - fromMs) / 1_000);
    for (const each of this.votes.keys()) if (each <= sequence) this.votes.delete(each);
    return phases;
  }

  private phasesOf(
    sequence: number,
    { isChained, first, commit }: VoteTimes,
    isFast: boolean,
    now: number,
    durationsMs: readonly number[],
  ): readonly TimedPhase[] {
    const known = durationsMs.filter((duration) => duration !== DURATION_UNKNOWN);
    // Requests are timed by a clock of whole milliseconds.
    const phases = known.length === 0 ? [] : [timed('waiting', Math.min(first, now - Math.max(...known)), first)];
    if (commit !== undefined) phases.push(timed('prepare', first, commit), timed('commit', commit, now));
    else if (isFast) phases.push(timed('prepare', first, now));
    const [next, last] = [this.votes.get(sequence + 1), this.votes.get(sequence + 2)];
    if (isChained && next !== undefined && last !== undefined) {
      phases.push(timed('prepare', first, next.first), timed('pre-commit', next.first, last.first));
      phases.push(timed('commit', last.first, now));
    }
    return phases;
  }
}

const timed = (phase: TimedPhase['phase'], fromMs: number, toMs: number): TimedPhase => ({
  phase,
  fromMs,
  toMs: Math.max(fromMs, toMs),
});
