import { DEFAULT_REPLICA_CONFIG } from '@concordat/consensus';
import type { ThreatKind } from '@concordat/guards';
import { PROTOCOL_VERSION, type EngineName, type Epochs } from '@concordat/protocol';
import type { Observation } from '@concordat/threat-detection';
import { Cluster, START } from '../world/cluster';
import { nodeName } from '../world/epoch-history';
import { CALM } from '../schedules/options';
import { quickHash } from '../keys/quick-hash';
import { Random } from '../random';
import type { ScheduleOptions } from '../schedules/schedule';
import { Workload } from '../schedules/workload';
import { BusRecorder } from './bus-recorder';

/** The time at which the attack or fault begins. By then the detectors have a baseline of normal behaviour. */
export const BEGINS_MS = 3_000;
/** The duration of a trace. */
export const TRACE_MS = 10_000;

/** The inputs from which a scenario generates its faults. */
export interface Draw {
  readonly random: Random;
  readonly members: number;
  /** The strength of the attack or fault, in the scenario's `unit`. */
  readonly strength: number;
  /** The swarm's options without the scenario. */
  readonly base: ScheduleOptions;
}

/** An attack or benign fault, with the threats that the detectors should report for it. */
export interface Scenario {
  readonly name: string;
  /** The kind of threat that should be reported. Undefined for a benign fault, for which no member may be accused. */
  readonly truth: ThreatKind | undefined;
  /** Other kinds of threat that are also correct to report, at least at some strengths. */
  readonly also: readonly ThreatKind[];
  readonly unit: string;
  readonly members: readonly number[];
  /**
   * The strengths with which the detection thresholds were tuned. `fresh` contains different strengths, which are used
   * only for evaluation.
   */
  readonly tuned: readonly number[];
  readonly fresh: readonly number[];
  /** True if the monitor starts only when the scenario begins, and so knows nothing about the swarm. */
  readonly restartsMonitor?: boolean;
  readonly happen: (draw: Draw) => Partial<ScheduleOptions>;
}

/** The traffic that an outside observer saw in a run, with the names of the members that really were Byzantine. */
export interface Trace {
  readonly observations: readonly Observation[];
  readonly epochs: Epochs;
  readonly members: number;
  readonly liars: readonly string[];
  /** The rule violations. There must be none, or the trace does not show a working swarm. */
  readonly violations: readonly string[];
}

/** Optional overrides for the swarm. By default, its size is random and its engine is PBFT. */
export interface SwarmShape {
  readonly members?: number;
  readonly engine?: EngineName;
  /** The protocol version. Defaults to the newest. */
  readonly protocol?: number;
  /** The one-way delay between any two members, in addition to that of a local network. */
  readonly distanceMs?: number;
}

/** Runs a scenario and records its traffic. The same arguments always produce the same trace. */
export function recordTrace(scenario: Scenario, strength: number, seed: number, shape: SwarmShape = {}): Trace {
  const random = new Random(seed ^ 0x7ace);
  const drawn = random.pick(scenario.members);
  const { members = drawn, engine = 'pbft', protocol = PROTOCOL_VERSION, distanceMs = 0 } = shape;
  const perSecond = random.pick([8, 15, 30]);
  const base: ScheduleOptions = {
    ...CALM,
    engine,
    protocol,
    members,
    f: Math.floor((members - 1) / 3),
    checkpointInterval: 32,
    windowSize: 64,
    durationMs: TRACE_MS,
    network: { ...CALM.network, latencyMinMs: distanceMs, latencyMaxMs: distanceMs + random.pick([1, 4, 10]) },
    roundTripMs: 2 * distanceMs,
    disk: { ...CALM.disk, syncMaxMs: random.pick([1, 4, 8]), segmentRecordsMax: 4_000 },
    clockSkewMs: random.pick([0, 50]),
    replica: DEFAULT_REPLICA_CONFIG,
    workload: { ...CALM.workload, envelopes: (perSecond * TRACE_MS) / 1_000 },
  };
  const options = { ...base, ...scenario.happen({ random: random.fork(), members, strength, base }) };
  const cluster = new Cluster(seed, options, quickHash);
  const recorder = new BusRecorder(cluster, quickHash);
  const workload = new Workload(quickHash, random.fork(), cluster.signatures, START, options.workload);
  cluster.start();
  // Submit only to honest members. If only a Byzantine member receives a request, no observer can see how it treats
  // that request.
  const honest = cluster.correctMembers.map(({ index }) => index).filter((index) => index < members);
  for (const { atMs, to, envelope } of workload.plan(TRACE_MS, honest))
    for (const member of to) cluster.submit(member, envelope, atMs);
  cluster.runUntil(TRACE_MS);
  return {
    observations: recorder.observations().filter(({ atMs }) => scenario.restartsMonitor !== true || atMs >= BEGINS_MS),
    epochs: cluster.history.epochs,
    members,
    liars: options.liars.map(({ member }) => nodeName(member)),
    violations: cluster.violations.map(({ rule, text }) => `${rule}: ${text}`),
  };
}
