import type { Evidence } from '@concordat/evidence';
import { encodeMessage, type EngineName, type MemberIndex, type Signed } from '@concordat/protocol';
import type { AdversaryMaker } from '../adversaries/adversary';
import { Cluster, START } from '../world/cluster';
import { CALM } from '../schedules/options';
import { quickHash } from '../keys/quick-hash';
import { Random } from '../random';
import type { Fault, ScheduleOptions } from '../schedules/schedule';
import { settle } from '../schedules/settle';
import type { Violation } from '../verdict';
import type { Checker } from '../watch';
import { Workload } from '../schedules/workload';

/** The duration of the phase in which messages are lost. */
const DURATION_MS = 120;

/**
 * The network faults of the fixed scenario, chosen so that every kind of message is sent.
 *
 * With PBFT, the members decide and checkpoint without member 3. One slot is then prepared but not decided, a view
 * change carries that slot over, and member 3 catches up.
 *
 * With HotStuff, member 3 is also disconnected, so the views that it leads time out. Another member misses a block and
 * has to fetch it.
 */
const FAULTS: Readonly<Record<EngineName, readonly Fault[]>> = {
  pbft: [
    { kind: 'network', atMs: 0, forMs: 60, rules: [{ to: [3], delayMs: 'lost' }] },
    { kind: 'network', atMs: 25, forMs: 40, rules: [{ kinds: ['commit'], view: 0, delayMs: 'lost' }] },
    { kind: 'network', atMs: 60, forMs: 40, rules: [{ to: [2], kinds: ['prePrepare'], delayMs: 'lost' }] },
  ],
  hotstuff: [
    { kind: 'network', atMs: 0, forMs: 60, rules: [{ to: [3], delayMs: 'lost' }] },
    { kind: 'network', atMs: 20, forMs: 30, rules: [{ to: [2], kinds: ['proposal'], delayMs: 'lost' }] },
  ],
};

const SCENE: Omit<ScheduleOptions, 'engine' | 'faults'> = {
  ...CALM,
  checkpointInterval: 2,
  windowSize: 4,
  durationMs: DURATION_MS,
  settleMs: 10_000,
  network: { ...CALM.network, latencyMaxMs: 2 },
  disk: { ...CALM.disk, syncMaxMs: 0 },
  replica: {
    ...CALM.replica,
    phaseTimeoutMs: 30,
    viewChangeTimeoutMs: 40,
    viewChangeTimeoutMaxMs: 160,
    statusIntervalMs: 50,
    batchSize: 1,
  },
};

/** The time at which each request is submitted, and the member that receives it. */
const SUBMISSIONS: readonly (readonly [atMs: number, member: number])[] = [
  [1, 0],
  [10, 2],
  [30, 1],
  [75, 0],
];

/** The result of one run of the fixed scenario. */
export interface SceneResult {
  readonly violations: readonly Violation[];
  /** The proofs that correct members found, each with the member that found it. */
  readonly proofs: readonly { readonly by: MemberIndex; readonly evidence: Evidence }[];
  /** The messages from the Byzantine member that correct members accepted, encoded with `bytesOf`. */
  readonly taken: ReadonlySet<string>;
  readonly traceHash: string;
  readonly decided: number;
  readonly view: number;
}

/**
 * Encodes a whole message in hexadecimal, to identify it. The signature alone is not enough, because it does not cover
 * the certificates in a HotStuff message.
 */
export const bytesOf = (message: Signed): string => encodeMessage(message).toHex();

/**
 * Runs the fixed scenario for an engine. Member `liar` is controlled by the adversary from `maker`. Violations of
 * `tolerated` rules do not end the run.
 */
export function playScene(
  engine: EngineName,
  liar: number,
  maker: AdversaryMaker,
  tolerated: readonly string[] = [],
): SceneResult {
  const proofs: { by: MemberIndex; evidence: Evidence }[] = [];
  const taken = new Set<string>();
  const listener: Checker = {
    accused: (by, evidence) => void proofs.push({ by, evidence }),
    received: (_, message: Signed) => {
      if (message.sender === liar) taken.add(bytesOf(message));
    },
  };
  const options: ScheduleOptions = {
    ...SCENE,
    engine,
    faults: FAULTS[engine],
    tolerated,
    liars: [{ member: liar, strategy: maker }],
  };
  const cluster = new Cluster(1, options, quickHash, [listener]);
  const workload = new Workload(quickHash, new Random(2), cluster.signatures, START, options.workload);
  cluster.start();
  SUBMISSIONS.forEach(([atMs, member], index) =>
    cluster.submit(member, workload.ofClient(atMs, { client: 0, text: `request ${String(index)}` }), atMs),
  );
  cluster.runUntil(DURATION_MS);
  const view = Math.max(...cluster.correctMembers.map((member) => member.engine?.state().view ?? 0));
  settle(
    cluster,
    cluster.correctMembers.map(({ index }) => workload.ofGateway(index, DURATION_MS, 'probe')),
  );
  const { violations, trace, requests } = cluster;
  return { violations, proofs, taken, traceHash: trace.hash, decided: requests.decidedCount, view };
}
