import type { Hash } from '@concordat/protocol';
import { StateChecker } from '../checkers/shared-state';
import type { KeyScheme } from '../keys/key-scheme';
import { Random } from '../random';
import type { ScheduleOptions } from '../schedules/schedule';
import { memberResultsOf } from '../state/state-log';
import { StateSigner } from '../state/state-signer';
import type { Checker } from '../watch';
import { Cluster } from '../world/cluster';
import type { MixedEvent } from './reach';
import { connect, isMixed, workloadsOf, type WorkloadEntry, type WorkloadOutcomes } from './table';
import type { Traffic } from './traffic';

/** What the workloads of a run have reached, each by itself and together. */
export interface Reached extends WorkloadOutcomes {
  /** Only present if several workloads write. */
  readonly mixed?: readonly MixedEvent[];
}

/** A cluster that has not started yet, with its workloads. */
export interface Assembly {
  readonly cluster: Cluster;
  readonly traffic: readonly Traffic[];
  readonly reached: () => Reached;
}

/** Creates the cluster of a schedule, and the workloads that its options enable. */
export function assemble(seed: number, options: ScheduleOptions, hash: Hash, scheme: KeyScheme): Assembly {
  const entries: readonly WorkloadEntry[] = workloadsOf(options);
  const logged = entries.map((entry) => ({ entry, log: entry.createLog(() => cluster.elapsedMs) }));
  const results: Checker = {
    executed(member, block) {
      for (const execution of memberResultsOf(member, block)) stateChecker.executed(execution);
    },
  };
  const listeners = entries.length === 0 ? [] : [results, ...logged.map(({ log }) => log)];
  const cluster: Cluster = new Cluster(seed, options, hash, listeners, scheme);
  const stateChecker = new StateChecker(cluster.blame, options.clientFocus === 'cancellations');
  const signer = new StateSigner(cluster);
  const interactions = new Set<MixedEvent>();
  const shared = { seed, cluster, hash, scheme, signer, stateChecker, interactions, isMixed: isMixed(options) };
  const named = logged.map(({ entry, log }): [string, Traffic] => [
    entry.name,
    entry.createTraffic({ ...shared, random: new Random(seed ^ entry.salt) }, log),
  ]);
  connect(Object.fromEntries(named));
  return {
    cluster,
    traffic: named.map(([, traffic]) => traffic),
    reached: () => ({
      ...Object.fromEntries(named.map(([name, { outcome }]) => [name, outcome])),
      ...(shared.isMixed && { mixed: [...interactions] }),
    }),
  };
}
