import { DEFAULT_REPLICA_CONFIG } from '@concordat/consensus';
import type { ThreatKind } from '@concordat/guards';
import { PROTOCOL_VERSION, type EngineName, type Epochs } from '@concordat/protocol';
import type { Observation } from '@concordat/threat-detection';
import { Cluster, START } from '../cluster';
import { nodeName } from '../epoch-history';
import { CALM } from '../options';
import { quickHash } from '../quick-hash';
import { Random } from '../random';
import type { ScheduleOptions } from '../schedule';
import { Workload } from '../workload';
import { BusRecorder } from './bus-recorder';

/** When misconduct or bad luck begins: by then a watcher knows what is usual. */
export const BEGINS_MS = 3_000;
/** Length of a trace. */
export const TRACE_MS = 10_000;

/** What a scenario is drawn for. */
export interface Draw {
  readonly random: Random;
  readonly members: number;
  /** How strong it is, in the scenario's own unit. */
  readonly strength: number;
  /** What happens to the swarm otherwise. */
  readonly base: ScheduleOptions;
}

/** Something that happens to a swarm, and what it truly is. */
export interface Scenario {
  readonly name: string;
  /** What a watcher is to say; undefined for bad luck, about which it may accuse nobody. */
  readonly truth: ThreatKind | undefined;
  /** Other things that are true as well, at least at some strengths. */
  readonly also: readonly ThreatKind[];
  readonly unit: string;
  readonly members: readonly number[];
  /** Strengths that thresholds were tuned on, and others that they are judged by. */
  readonly tuned: readonly number[];
  readonly fresh: readonly number[];
  readonly happen: (draw: Draw) => Partial<ScheduleOptions>;
}

/** What somebody beside the members heard of a run, and what was true. */
export interface Trace {
  readonly observations: readonly Observation[];
  readonly epochs: Epochs;
  readonly members: number;
  readonly liars: readonly string[];
  /** Broken rules: there must be none, or the trace shows no swarm that works. */
  readonly violations: readonly string[];
}

/** What may be said of a swarm; else it is drawn, and orders by PBFT. */
export interface SwarmShape {
  readonly members?: number;
  readonly engine?: EngineName;
  /** By default the newest. */
  readonly protocol?: number;
}

/** Runs a scenario, in a swarm of one of its sizes. The same arguments always give the same trace. */
export function recordTrace(scenario: Scenario, strength: number, seed: number, shape: SwarmShape = {}): Trace {
  const random = new Random(seed ^ 0x7ace);
  const drawn = random.pick(scenario.members);
  const { members = drawn, engine = 'pbft', protocol = PROTOCOL_VERSION } = shape;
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
    network: { ...CALM.network, latencyMinMs: 0, latencyMaxMs: random.pick([1, 4, 10]) },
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
  // What a liar alone was told waits nowhere else: whatever it makes of that, nobody can see.
  const honest = cluster.correctMembers.map(({ index }) => index).filter((index) => index < members);
  for (const { atMs, to, envelope } of workload.plan(TRACE_MS, honest))
    for (const member of to) cluster.submit(member, envelope, atMs);
  cluster.runUntil(TRACE_MS);
  return {
    observations: recorder.observations(),
    epochs: cluster.history.epochs,
    members,
    liars: options.liars.map(({ member }) => nodeName(member)),
    violations: cluster.violations.map(({ rule, text }) => `${rule}: ${text}`),
  };
}
