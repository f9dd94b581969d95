import { ballotsModule } from '@concordat/modules';
import type { Hash } from '@concordat/protocol';
import { assemble, type Reached } from '../workloads/assemble';
import { runTraffic } from '../workloads/traffic';
import { BallotTraffic } from './ballot-traffic';
import { START, type Cluster } from '../world/cluster';
import type { FaultCoverage } from './fault-coverage';
import { stubScheme, type KeyScheme } from '../keys/key-scheme';
import type { SimulatedMember } from '../world/member';
import { optionsOf } from './options';
import { quickHash } from '../keys/quick-hash';
import { Random } from '../random';
import type { ScheduleOptions } from './schedule';
import { settle } from './settle';
import { entryText } from '../trace-text';
import type { Violation } from '../verdict';
import { Workload } from './workload';

/** The statistics of a run. */
interface ScheduleStats {
  readonly events: number;
  readonly messages: number;
  readonly sequences: number;
  readonly decided: number;
  readonly admitted: number;
  /** The highest view of any correct member, or the highest term if terms are long and skip most views. */
  readonly view: number;
  /** The number of members against which a proof was found. */
  readonly accused: number;
  /** The highest epoch that any correct member reached. */
  readonly epochs: number;
  /** The number of epoch changes at correct members. `takeovers` is the number of snapshots that they installed. */
  readonly crossings: number;
  readonly takeovers: number;
  /**
   * The number of NEW-VIEWs that preserved a decided batch without a prepared certificate, using only the votes that
   * the VIEW-CHANGEs reported.
   */
  readonly rescues: number;
  /** The number of ballots whose record was signed by a quorum. */
  readonly tallied: number;
  /** The virtual milliseconds that the swarm needed to finish all work after the faults ended. */
  readonly settledMs: number;
}

/** The result of a run. */
export interface ScheduleResult extends Reached {
  readonly seed: number;
  readonly options: ScheduleOptions;
  readonly violations: readonly Violation[];
  /** A hash of all events. It is equal for two runs that behaved identically. */
  readonly traceHash: string;
  readonly stats: ScheduleStats;
  /** How often each fault hit each protocol step. */
  readonly coverage: FaultCoverage;
  /**
   * A human-readable report with the seed, options, violations and last events. It is empty if no rule was violated.
   */
  readonly report: string;
}

/**
 * Runs one schedule: first a phase with faults, then a fault-free phase in which all work must finish. The same seed
 * and overrides always produce the same run.
 */
export function runSchedule(
  seed: number,
  overrides: Partial<ScheduleOptions> = {},
  hash: Hash = quickHash,
  keyScheme: KeyScheme = stubScheme(hash),
): ScheduleResult {
  const options = optionsOf(seed, overrides);
  const { cluster, traffic, reached } = assemble(seed, options, hash, keyScheme);
  const workload = new Workload(hash, new Random(seed ^ 0x5eed), cluster.signatures, START, options.workload);
  const nodes = cluster.members.map(({ index }) => index);
  cluster.start();
  for (const { atMs, to, envelope } of workload.plan(options.durationMs, nodes)) {
    for (const member of to) cluster.submit(member, envelope, atMs);
  }
  if (traffic.length > 0) runTraffic(cluster, traffic);
  else if (options.ballots.questions === 0) cluster.runUntil(options.durationMs);
  else new BallotTraffic(cluster, new Random(seed ^ 0xba110), hash, keyScheme).run();
  const probes = cluster.correctMembers.map(({ index }) => workload.ofGateway(index, options.durationMs, 'probe'));
  settle(cluster, probes, () => workload.ofClient(cluster.elapsedMs, { text: 'beat' }));
  if (!cluster.failed) cluster.evidence.finish();
  for (const each of traffic) if (!cluster.failed) each.finish();
  return { ...resultOf(seed, cluster), ...reached() };
}

/** Collects the result of a cluster's run. */
function resultOf(seed: number, cluster: Cluster): ScheduleResult {
  const { options, violations, trace, agreement, requests, admissions, conduct, network, witness } = cluster;
  const { committee } = cluster;
  const views = cluster.correctMembers.map(({ engine }) => {
    if (engine === undefined) return 0;
    const { epoch, view } = engine.state();
    const current = cluster.history.epochs.of(epoch) ?? committee;
    return current.hasLongTerms ? current.termOf(view) : view;
  });
  return {
    seed,
    options,
    violations,
    traceHash: trace.hash,
    stats: {
      events: trace.entries,
      messages: network.stats.sent,
      sequences: agreement.length,
      decided: requests.decidedCount,
      admitted: admissions.admittedCount,
      view: Math.max(...views),
      accused: conduct.accusedMembers.size,
      epochs: cluster.history.epochs.newest.epoch,
      crossings: cluster.epochs.crossings,
      takeovers: cluster.epochs.takeovers,
      rescues: cluster.fastPath.rescues,
      tallied: options.ballots.questions === 0 ? 0 : Math.max(...cluster.correctMembers.map(talliedAt)),
      settledMs: cluster.elapsedMs - options.durationMs,
    },
    coverage: witness.coverage,
    report: violations.length === 0 ? '' : reportOf(seed, cluster),
  };
}

function talliedAt({ engine }: SimulatedMember): number {
  const ballots = engine?.moduleView(ballotsModule);
  return ballots?.all.filter((ballot) => ballot.isTallied).length ?? 0;
}

function reportOf(seed: number, { options, violations, trace }: Cluster): string {
  return [
    `seed ${String(seed)}`,
    `options ${JSON.stringify(options)}`,
    ...violations.map(
      ({ rule, member, atMs, text }) => `VIOLATION ${rule} at member ${String(member)}, ${atMs.toFixed(2)} ms: ${text}`,
    ),
    'last events (ms since the start):',
    ...trace.last().map((entry) => entryText(entry, START)),
  ].join('\n');
}
