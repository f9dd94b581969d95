import { type CommittedBlock } from '@concordat/consensus';
import { type Digest, faultsTolerated, type MemberIndex } from '@concordat/protocol';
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
import type { DemoAnswer, DemoQuestion } from './demo-stage';

/** What the agents have to decide on. */
const PROPOSALS = 5;
/** Virtual time between two of them. */
const PROPOSAL_EVERY_MS = 20;
/** More agents than that get all proposals at once, and decide several together: each place in the log takes messages by the square of them. */
const ONE_BY_ONE_MAX = 31;
/** Virtual time until those that are not decided count as stuck. */
const PATIENCE_MS = 10_000;
/** Events between two looks at whether all is decided. */
const LOOK_INTERVAL = 64;

const nameOf = (agent: number): string => `agent_${agent}`;

/** What honest agents decided, and when. */
class Decisions implements Checker {
  /** By agent and sequence. */
  private readonly batches = new Map<number, Map<number, Digest>>();
  /** Virtual times by agent and envelope. */
  readonly times = new Map<number, Map<Digest, number>>();

  constructor(private readonly elapsedMs: () => number) {}

  executed(agent: MemberIndex, { sequence, certificate, batch }: CommittedBlock): void {
    mapOf(this.batches, agent).set(sequence, certificate.digest);
    const times = mapOf(this.times, agent);
    for (const { id } of batch?.envelopes ?? []) if (!times.has(id)) times.set(id, this.elapsedMs());
  }

  /** Whether nobody decided anything else than another one at the same place. */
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

function mapOf<K, V>(maps: Map<number, Map<K, V>>, agent: number): Map<K, V> {
  const found = maps.get(agent) ?? new Map<K, V>();
  maps.set(agent, found);
  return found;
}

/** Searches mean by silence that some kinds of messages are missing; people mean this. */
const SILENCE: Liar['strategy'] = () => ({ divert: () => [] });

/** The first leader lies, and others between honest ones, so that it is soon the turn of one of those. */
function liarsOf({ num_agents: all, byzantine_count: count, strategy }: DemoQuestion): Liar[] {
  const lie = strategy === 'colluding' ? colluders() : strategy === 'silent' ? SILENCE : strategy;
  return Array.from({ length: count }, (_, at) => ({ member: Math.floor((at * all) / count), strategy: lie }));
}

const rounded = (ms: number): number => Math.round(ms * 100) / 100;
const mean = (values: readonly number[]): number | null =>
  values.length === 0 ? null : rounded(values.reduce((sum, value) => sum + value, 0) / values.length);

/** Has agents with the production engine decide in virtual time, some of them against the others. The same question always has the same answer. */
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
  cluster.runUntil(PATIENCE_MS, () => looks++ % LOOK_INTERVAL === 0 && honest.every(hasAll));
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
