import { DEFAULT_REPLICA_CONFIG } from '@concordat/consensus';
import {
  cheapestCertificateForm,
  encodeMessage,
  faultsTolerated,
  PROTOCOL_VERSION,
  type EngineName,
  type MessageKind,
  type Signed,
} from '@concordat/protocol';
import { Cluster, START } from '../world/cluster';
import { CALM } from '../schedules/options';
import { quickHash } from '../keys/quick-hash';
import { Random } from '../random';
import type { ScheduleOptions } from '../schedules/schedule';
import type { Checker } from '../watch';
import { Workload } from '../schedules/workload';
import { fitPolynomial, type Fit } from './fit';

/** The swarm sizes for which message costs are measured. */
export const MESSAGE_SIZES: readonly number[] = [4, 7, 16, 31, 64, 100];

/**
 * The number of batches decided per run. It is a multiple of the checkpoint interval, so that the average cost per
 * decision includes the correct share of checkpoint messages.
 */
const MEASURED_DECISIONS = 32;
const CHECKPOINT_INTERVAL = 8;
/** The time allowed for all members to start. */
const WARM_UP_MS = 500;
/**
 * The interval between STATUS messages, chosen to be longer than a run. A STATUS sent in the middle of a decision would
 * cause messages to be resent unnecessarily, which would distort the count.
 */
const STATUS_INTERVAL_MS = 5000;
/** Virtual time between two requests. */
const SUBMIT_INTERVAL_MS = 0.25;
/** A timeout so long that no view change happens during a run. */
const TIMEOUT_MS = 600_000;
const DEADLINE_MS = 120_000;
/** How long an idle swarm is observed. It covers several heartbeats even in the largest swarm. */
const IDLE_MS = 4000;

/**
 * The message kind that is counted separately. STATUS messages are sent periodically, so their number does not reflect
 * the cost of agreement.
 */
const APART: MessageKind = 'status';
/** The kinds of message that indicate a leader change. A run without faults must have none. */
const OF_FAILURE: readonly MessageKind[] = ['viewChange', 'newView', 'timeout'];

/** The mean cost of one decision in a swarm of a given size, measured in a run without faults. */
export interface MessageCost {
  readonly engine: EngineName;
  readonly members: number;
  /** The number of batches decided. */
  readonly decisions: number;
  /** Messages sent per decision, counted once per receiver, excluding STATUS. */
  readonly messages: number;
  readonly bytes: number;
  /** STATUS messages sent per decision, counted once per receiver. `statusBytes` is their size. */
  readonly statuses: number;
  readonly statusBytes: number;
  /** Messages sent per second by an idle swarm with default settings. */
  readonly idlePerSecond: number;
  /** Messages sent per decision, by kind. */
  readonly byKind: Readonly<Partial<Record<MessageKind, number>>>;
  /** CPU milliseconds per decision for all members together, with stub signatures and including the checkers. */
  readonly cpuMs: number;
}

/** Counts the messages that members send, once per receiver. */
class Tally implements Checker {
  readonly copies = new Map<MessageKind, { count: number; bytes: number }>();
  private readonly sizes = new WeakMap<Signed, number>();

  sent(_member: number, _to: number, message: Signed): void {
    const of = this.copies.getOrInsertComputed(message.kind, () => ({ count: 0, bytes: 0 }));
    of.count++;
    of.bytes += this.sizeOf(message);
  }

  private sizeOf(message: Signed): number {
    return this.sizes.getOrInsertComputed(message, () => encodeMessage(message).length);
  }
}

const optionsFor = (engine: EngineName, members: number, protocol: number): ScheduleOptions => ({
  ...CALM,
  protocol,
  engine,
  certificateForm: cheapestCertificateForm(engine, members),
  members,
  f: faultsTolerated(members),
  checkpointInterval: CHECKPOINT_INTERVAL,
  windowSize: 2 * CHECKPOINT_INTERVAL,
  replica: {
    ...CALM.replica,
    phaseTimeoutMs: TIMEOUT_MS,
    viewChangeTimeoutMs: TIMEOUT_MS,
    viewChangeTimeoutMaxMs: TIMEOUT_MS,
    statusIntervalMs: STATUS_INTERVAL_MS,
    batchSize: 1,
  },
});

/** Measures how many heartbeats an idle swarm sends per second with default settings. */
function idlePerSecond(engine: EngineName, members: number, protocol: number): number {
  const tally = new Tally();
  const options = { ...optionsFor(engine, members, protocol), replica: DEFAULT_REPLICA_CONFIG };
  const cluster = new Cluster(1, options, quickHash, [tally]);
  cluster.start();
  cluster.runUntil(WARM_UP_MS);
  tally.copies.clear();
  cluster.runUntil(WARM_UP_MS + IDLE_MS);
  const copies = [...tally.copies.values()].reduce((sum, { count }) => sum + count, 0);
  return (copies * 1000) / IDLE_MS;
}

/**
 * Runs a swarm without faults, with one request per batch, and counts the messages sent until every member has executed
 * all requests. `cpuMs` returns this process's CPU time so far. Throws an Error on a violation, a leader change or an
 * undecided request.
 */
export function measureMessages(
  engine: EngineName,
  members: number,
  cpuMs: () => number,
  protocol: number = PROTOCOL_VERSION,
): MessageCost {
  const tally = new Tally();
  const cluster = new Cluster(1, optionsFor(engine, members, protocol), quickHash, [tally]);
  const workload = new Workload(quickHash, new Random(1), cluster.signatures, START, CALM.workload);
  const envelopes = Array.from({ length: MEASURED_DECISIONS }, (_, index) =>
    workload.ofClient(0, { client: 0, text: `request ${String(index)}` }),
  );
  cluster.start();
  // Skip the status messages that members exchange right after they start.
  cluster.runUntil(WARM_UP_MS);
  tally.copies.clear();
  // Submit the requests one at a time, so that each request is relayed in a separate message. Submit them faster than
  // they are decided, so that every leader has a request waiting.
  envelopes.forEach((envelope, index) => cluster.submit(index % members, envelope, 1 + index * SUBMIT_INTERVAL_MS));
  const startedMs = cpuMs();
  const isDone = (): boolean =>
    cluster.requests.decidedCount >= MEASURED_DECISIONS &&
    cluster.members.every(({ engine: replica }) => {
      const { executed = -1, stable = -1 } = replica?.state() ?? {};
      return executed === cluster.agreement.length && stable === executed - (executed % CHECKPOINT_INTERVAL);
    });
  const done = cluster.runUntil(DEADLINE_MS, isDone);
  const elapsedMs = cpuMs() - startedMs;
  const [violation] = cluster.violations;
  if (violation !== undefined) throw new Error(`${engine}, ${String(members)} members: ${violation.text}`);
  const failed = OF_FAILURE.find((kind) => tally.copies.has(kind));
  if (!done || failed !== undefined)
    throw new Error(`${engine}, ${String(members)} members: ${failed ?? 'undecided requests'} in a run without faults`);
  return { ...costOf(tally, engine, members, elapsedMs), idlePerSecond: idlePerSecond(engine, members, protocol) };
}

function costOf(
  { copies }: Tally,
  engine: EngineName,
  members: number,
  elapsedMs: number,
): Omit<MessageCost, 'idlePerSecond'> {
  const per = (total: number): number => total / MEASURED_DECISIONS;
  const apart = copies.get(APART) ?? { count: 0, bytes: 0 };
  const counted = [...copies].filter(([kind]) => kind !== APART);
  return {
    engine,
    members,
    decisions: MEASURED_DECISIONS,
    messages: per(counted.reduce((sum, [, { count }]) => sum + count, 0)),
    bytes: per(counted.reduce((sum, [, { bytes }]) => sum + bytes, 0)),
    statuses: per(apart.count),
    statusBytes: per(apart.bytes),
    byKind: Object.fromEntries(counted.map(([kind, { count }]) => [kind, per(count)])),
    cpuMs: per(elapsedMs),
  };
}

/** The expected degree of the polynomial that gives an engine's messages per decision. */
const DEGREE: Readonly<Record<EngineName, number>> = { pbft: 2, hotstuff: 1 };

/** Fits the messages per decision to the swarm size: linearly for HotStuff, and quadratically for PBFT. */
export const messageFit = (engine: EngineName, costs: readonly MessageCost[]): Fit =>
  fitPolynomial(
    costs.map(({ members, messages }) => [members, messages]),
    DEGREE[engine],
  );
