import { type CommittedBlock } from '@concordat/consensus';
import { type Digest, faultsTolerated, sumOf, type MemberIndex } from '@concordat/protocol';
import {
  CALM,
  type Checker,
  Cluster,
  colluders,
  type Liar,
  quickHash,
  Random,
  START,
  Workload,
} from '@concordat/simulator';
import { Proofs } from './demo-proofs';
import type { DemoAnswer, DemoQuestion } from './demo-runner';

/** The number of proposals in a demonstration. */
const PROPOSALS = 5;
/** The virtual time between two proposals. */
const PROPOSAL_EVERY_MS = 20;
/**
 * The largest swarm that receives the proposals one at a time. A larger swarm receives them all together and batches
 * them, because the number of messages per batch grows quadratically with the number of members.
 */
const ONE_BY_ONE_MAX = 31;
/** The virtual time after which undecided proposals count as stuck. */
const TIMEOUT_MS = 10_000;
/** The number of simulation events between checks for completion. */
const LOOK_INTERVAL = 64;

const nameOf = (agent: number): string => `agent_${agent}`;

/** Records what the honest members decided, and when. */
class Decisions implements Checker {
  /** The digests of the decided batches, by member and sequence. */
  private readonly batches = new Map<number, Map<number, Digest>>();
  /** The virtual times of the decisions, by member and envelope. */
  readonly times = new Map<number, Map<Digest, number>>();

  constructor(private readonly elapsedMs: () => number) {}

  executed(agent: MemberIndex, { sequence, certificate, batch }: CommittedBlock): void {
    this.batches.getOrInsertComputed(agent, () => new Map()).set(sequence, certificate.digest);
    const times = this.times.getOrInsertComputed(agent, () => new Map());
    for (const { id } of batch?.envelopes ?? []) if (!times.has(id)) times.set(id, this.elapsedMs());
  }

  /** True if no two members decided different batches at the same sequence. */
  get agree(): boolean {
    const first = new Map<number, Digest>();
    for (const batches of this.batches.values())
      for (const [sequence, digest] of batches) {
        if ((first.get(sequence) ?? digest) !== digest) return false;
        first.set(sequence, digest);
      }
    return true;
  }
}

/** A member that sends nothing at all. The simulator's own `silent` strategy omits only some kinds of message. */
const SILENCE: Liar['strategy'] = () => ({ divert: () => [] });

/**
 * Chooses the Byzantine members. The first leader is always one of them. The rest are spread evenly over the member
 * table, so that an honest member becomes leader after few view changes.
 */
function liarsOf({ num_agents: all, byzantine_count: count, strategy }: DemoQuestion): Liar[] {
  const lie = strategy === 'colluding' ? colluders() : strategy === 'silent' ? SILENCE : strategy;
  return Array.from({ length: count }, (_, at) => ({ member: Math.floor((at * all) / count), strategy: lie }));
}

const rounded = (ms: number): number => Math.round(ms * 100) / 100;
const mean = (values: readonly number[]): number | null =>
  values.length === 0 ? null : rounded(sumOf(values) / values.length);

/**
 * Runs a demonstration: simulates a swarm with the production engine and some Byzantine members, in virtual time. The
 * same input always gives the same result.
 */
export function runDemo(question: DemoQuestion): DemoAnswer {
  const { num_agents: members, byzantine_count: count, strategy, seed } = question;
  const f = faultsTolerated(members);
  const options = { ...CALM, members, f, liars: liarsOf(question) };
  const decisions = new Decisions(() => cluster.elapsedMs);
  const proofs = new Proofs(() => {
    const { epochs } = cluster.history;
    return { hash: quickHash, epochs, verifyStatement: cluster.signatures.verifierIn(epochs) };
  });
  const cluster: Cluster = new Cluster(seed, options, quickHash, [decisions, proofs]);
  const workload = new Workload(quickHash, new Random(seed), cluster.signatures, START, options.workload);
  const honest = cluster.correctMembers.map(({ index }) => index);
  const everyMs = members > ONE_BY_ONE_MAX ? 0 : PROPOSAL_EVERY_MS;
  const proposals = Array.from({ length: PROPOSALS }, (_, at) => {
    const atMs = at * everyMs;
    const envelope = workload.ofClient(atMs, { client: at % options.workload.clients, text: `proposal ${at}` });
    cluster.submit(honest[at % honest.length] ?? 0, envelope, atMs);
    return { id: envelope.id, atMs };
  });
  const timesOf = (agent: number): number[] =>
    proposals.flatMap(({ id, atMs }) => {
      const decidedMs = decisions.times.get(agent)?.get(id);
      return decidedMs === undefined ? [] : [decidedMs - atMs];
    });
  const hasAll = (agent: number): boolean => timesOf(agent).length === PROPOSALS;
  cluster.start();
  let looks = 0;
  cluster.runUntil(TIMEOUT_MS, () => looks++ % LOOK_INTERVAL === 0 && honest.every(hasAll));
  const decided = proposals.filter(({ id }) => honest.some((agent) => decisions.times.get(agent)?.has(id)));
  return {
    scenario: { num_agents: members, byzantine_count: count, can_tolerate: f },
    consensus_reached: decisions.agree && honest.every(hasAll),
    results_by_node: Object.fromEntries(
      honest.map((agent) => [
        nameOf(agent),
        {
          decided: hasAll(agent),
          duration_ms: mean(timesOf(agent)),
          byzantine_detected: proofs.knownTo(agent).map(nameOf),
        },
      ]),
    ),
    analysis: {
      agreement: decisions.agree,
      total_decisions: decided.length,
      avg_latency_ms: mean(honest.flatMap(timesOf)),
    },
    seed,
    strategy,
  };
}
