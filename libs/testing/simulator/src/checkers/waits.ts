import type { CommittedBlock, ReplicaState } from '@concordat/consensus';
import type { Authentic, Digest, MemberIndex, Rejection, Sequence, Signed } from '@concordat/protocol';
import type { ScheduleOptions } from '../schedules/schedule';
import type { Blame, Checker } from '../watch';

/** A lagging member asks each supplier five times before it fetches a state, and may know a supplier in two epochs. */
const CATCH_UP_TICKS_PER_NODE = 10;
/** PBFT's progress timeout is this many times as long while an epoch ends (Spec §3.5). */
const EPOCH_END_FACTOR = 4;
/** A view change and a decision take five steps, each with a sync and a message. */
const STEPS_PER_BATCH = 5;

/** What delayed an envelope: older envelopes, views that rejected a proposal's timestamp, and the end of an epoch. */
type Delays = Readonly<{ backlog: number; lateViews: number; hasEpochEnd: boolean }>;

/**
 * Returns the default bound on a wait. The faults may have raised the timeouts to their cap. The current view can then
 * fail, and so can those of the faulty members: one each with PBFT, three each with HotStuff. One more timeout is a
 * margin. The quorum may also need a member that must first catch up (Spec §10.3). Each batch of the backlog can need
 * a view change. Late views count only if the log time bound is too short for a resent proposal (Spec §1).
 */
export function waitMaxMsOf(options: ScheduleOptions, { backlog, lateViews, hasEpochEnd }: Delays): number {
  const { engine, f, members, membership, replica, logTimeBoundMs, clockSkewMs, network, disk } = options;
  const allowsResending = logTimeBoundMs >= 2 * (clockSkewMs + replica.statusIntervalMs);
  const views = 2 + f * (engine === 'pbft' ? 1 : 3) + (allowsResending ? 0 : lateViews);
  const timeoutMs = replica.viewChangeTimeoutMaxMs * (engine === 'pbft' && hasEpochEnd ? EPOCH_END_FACTOR : 1);
  const catchUpMs = CATCH_UP_TICKS_PER_NODE * (members + membership.observers) * replica.statusIntervalMs;
  const batchMs = STEPS_PER_BATCH * (network.latencyMaxMs + disk.syncMaxMs);
  return views * timeoutMs + catchUpMs + Math.floor(backlog / replica.batchSize) * batchMs;
}

/**
 * Checks that a correct member executes each envelope that it admits within a bound, once the network is stable. `settle`
 * reports the envelopes that are never executed.
 */
export class WaitsChecker implements Checker {
  /** The longest wait since the network became stable. */
  longestMs = 0;
  private readonly admissions = new Map<Digest, Readonly<{ member: MemberIndex; atMs: number; backlog: number }>>();
  /** The sequence at which each envelope was first executed. */
  private readonly sequences = new Map<Digest, Sequence>();
  /** When a proposal of each view was last rejected for its timestamp. */
  private readonly lateAtMs = new Map<string, number>();
  private epochEndingAtMs = -Infinity;
  private stableFromMs = Infinity;

  constructor(
    private readonly blame: Blame,
    private readonly nowMs: () => number,
    private readonly boundOf: (delays: Delays) => number,
  ) {}

  onStable(): void {
    this.stableFromMs = Math.min(this.stableFromMs, this.nowMs());
  }

  admitted(member: MemberIndex, { id }: Authentic): void {
    if (!this.admissions.has(id))
      this.admissions.set(id, { member, atMs: this.nowMs(), backlog: this.admissions.size });
  }

  refused(_: MemberIndex, { epoch, view }: Signed, code: Rejection['code']): void {
    if (code === 'time_out_of_bounds') this.lateAtMs.set(`${epoch} ${view}`, this.nowMs());
  }

  inspected(_: MemberIndex, { boundary }: ReplicaState): void {
    if (boundary > 0) this.epochEndingAtMs = this.nowMs();
  }

  stopped(stopped: MemberIndex): void {
    for (const [id, { member }] of this.admissions) if (member === stopped) this.admissions.delete(id);
  }

  executed(member: MemberIndex, { batch, sequence }: CommittedBlock): void {
    for (const { id } of batch?.envelopes ?? []) {
      if (!this.sequences.has(id)) this.sequences.set(id, sequence);
      this.endWait(member, id);
    }
  }

  /** A transferred state ends the waits of the envelopes that it includes. */
  installed(member: MemberIndex, sequence: Sequence): void {
    for (const id of this.admissions.keys())
      if ((this.sequences.get(id) ?? Infinity) <= sequence) this.endWait(member, id);
  }

  private endWait(member: MemberIndex, id: Digest): void {
    const admission = this.admissions.get(id);
    if (admission?.member !== member) return;
    this.admissions.delete(id);
    const fromMs = Math.max(admission.atMs, this.stableFromMs);
    const waitMs = this.nowMs() - fromMs;
    this.longestMs = Math.max(this.longestMs, waitMs);
    const lateViews = [...this.lateAtMs.values()].filter((atMs) => atMs >= fromMs).length;
    const boundMs = this.boundOf({
      backlog: admission.backlog,
      lateViews,
      hasEpochEnd: this.epochEndingAtMs >= fromMs,
    });
    if (waitMs <= boundMs) return;
    const text = `envelope ${id} waited ${waitMs.toFixed(0)} ms on a stable network; the bound is ${String(boundMs)} ms`;
    this.blame('wait', admission.member, text);
  }
}
