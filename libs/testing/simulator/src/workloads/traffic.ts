import type { Hash } from '@concordat/protocol';
import type { StateChecker } from '../checkers/shared-state';
import type { KeyScheme } from '../keys/key-scheme';
import type { Random } from '../random';
import type { StateSigner } from '../state/state-signer';
import type { Cluster } from '../world/cluster';
import type { MixedEvent } from './reach';

/** The dependencies of a workload. All workloads of a schedule share them, except `random`. */
export interface TrafficParts {
  readonly seed: number;
  readonly cluster: Cluster;
  readonly random: Random;
  readonly hash: Hash;
  readonly scheme: KeyScheme;
  /** One signer serves all workloads, because a gateway has one sequence of nonces. */
  readonly signer: StateSigner;
  readonly stateChecker: StateChecker;
  /** Whether several workloads write to the state. */
  readonly isMixed: boolean;
  /** The interactions between workloads that the run has reached. */
  readonly interactions: Set<MixedEvent>;
}

/** The clients and checkers of one workload in one run. */
export interface Traffic<Outcome = unknown> {
  /** The virtual time between two steps. */
  readonly intervalMs: number;
  /** Whether the workload has nothing left to wait for. It keeps taking steps until all workloads are done. */
  readonly isDone: boolean;
  /** What the workload has reached. */
  readonly outcome: Outcome;
  /** Runs the cluster before any workload has taken a step, while the state is empty. */
  prepare?(): void;
  beforeInterval?(): void;
  afterInterval(): void;
  /** Reports the work that is unfinished after the last step. */
  checkProgress?(): void;
  /** Runs the final checks, after the swarm has settled. */
  finish(): void;
}

/** Runs the cluster with faults, and then without faults until all workloads are done or the time is over. */
export function runTraffic(cluster: Cluster, all: readonly Traffic[]): void {
  const { durationMs, settleMs } = cluster.options;
  for (const traffic of all) traffic.prepare?.();
  runPhase(cluster, all, durationMs, () => false);
  cluster.heal();
  runPhase(cluster, all, durationMs + settleMs, () => all.every(({ isDone }) => isDone));
  for (const traffic of all) if (!cluster.failed) traffic.checkProgress?.();
}

function runPhase(cluster: Cluster, all: readonly Traffic[], endMs: number, isOver: () => boolean): void {
  const timers = all.map((traffic) => ({ traffic, dueMs: 0 }));
  let due = timers;
  while (cluster.elapsedMs < endMs && !cluster.failed) {
    for (const timer of due) {
      timer.traffic.beforeInterval?.();
      timer.dueMs = Math.min(endMs, cluster.elapsedMs + timer.traffic.intervalMs);
    }
    if (isOver()) return;
    const nextMs = Math.min(...timers.map(({ dueMs }) => dueMs));
    cluster.runUntil(nextMs);
    due = timers.filter(({ dueMs }) => dueMs === nextMs);
    for (const { traffic } of due) traffic.afterInterval();
  }
}
