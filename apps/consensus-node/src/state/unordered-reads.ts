import { askMembers } from '@concordat/client';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { type Bus } from '@concordat/nats';
import { type MemberIndex, type NodeId } from '@concordat/protocol';
import {
  isFailure,
  READ_BOUNDS,
  type ReadQuestion,
  type ReadResponse,
  ReadRound,
  type RoundStep,
} from '@concordat/shared-state';
import { type NodeMetrics } from '@concordat/telemetry';
import { overloaded } from '../load/call-queue';
import { FULL_RESULT_COST, ReadCosts } from '../load/costs';
import { createJob } from '../load/member-load';
import { functionsIn } from '../load/slow-functions';
import { BARRIER_WAIT_MS, ReadSigner, type ReadSignerPorts } from './read-signer';
import { RoundResponses } from './round-responses';
import { isSandboxFailure, sandboxFailed } from './sandbox-failure';

/** Requests another member's statement. Rejects if the member returns none. The response is not yet verified. */
export type AskReader = (node: NodeId, epoch: number, questions: readonly ReadQuestion[]) => Promise<unknown>;

/** The dependencies of UnorderedReads. */
export interface UnorderedReadPorts extends ReadSignerPorts {
  readonly self: () => MemberIndex;
  readonly ask: AskReader;
  /** Default: `setImmediate`. */
  readonly nextTurn?: (callback: () => void) => void;
  readonly counts: Pick<NodeMetrics['state']['unorderedReads'], 'inc'>;
}

/** A response, and the epoch of its signers. */
export type ProvenRead = ReadResponse & { readonly epoch: number };

/** Other callers' questions used up the work limit of the round before this one was evaluated. */
const DISPLACED = new Error('the question did not fit into its round');

interface Caller {
  readonly question: ReadQuestion;
  readonly resolve: (response: ProvenRead | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/** A round that questions can still join. */
interface OpenRound {
  readonly callers: Caller[];
  reads: number;
  cost: number;
}

/** The maximum duration of a round, with all of its attempts. */
const ROUND_MS = BARRIER_WAIT_MS + 500;
/** How long a round waits for the remaining members after a quorum's last statements have proved nothing. */
const SLOW_MEMBER_MS = 50;

/** Returns a function that requests statements over the bus. */
export const askReader =
  (bus: Pick<Bus, 'request'>, swarm: string): AskReader =>
  (node, epoch, questions) =>
    askMembers(bus, swarm)('state.attest', { epoch, questions }, { node, timeoutMs: ROUND_MS });

/**
 * Answers reads with the statements of a quorum, without ordering them (Spec §14.10). The questions that arrive in one
 * turn of the event loop share a round, and therefore its messages and signatures.
 */
export class UnorderedReads {
  readonly signer: ReadSigner;
  /** By the functions that the round's questions run, because a member refuses a round as a whole. */
  private readonly open = new Map<string, OpenRound>();
  private readonly costs = new ReadCosts();

  constructor(private readonly ports: UnorderedReadPorts) {
    this.signer = new ReadSigner(ports);
  }

  /** Resolves with undefined if the reads must be ordered instead. Rejects with OVERLOADED if load is the cause. */
  async read(question: ReadQuestion): Promise<ProvenRead | undefined> {
    const { load, counts } = this.ports;
    const { reads } = question;
    const { job } = load;
    const cost = Math.min(FULL_RESULT_COST, this.costs.of(reads) + load.code.costs.of(reads));
    if (!load.code.isEmpty) await load.code.enter(job, reads);
    const response = await load.rounds.run(job, cost, async () => {
      try {
        return await this.joinRound(question, cost);
      } catch (error) {
        // The query that failed may be that of another caller.
        if (error !== DISPLACED && !isSandboxFailure(error)) throw error;
      }
      // With the highest cost, the question is alone in its round, and so cannot be displaced again.
      return this.joinRound(question, FULL_RESULT_COST);
    });
    load.code.leave(job);
    for (const [index, read] of reads.entries()) {
      const result = response?.results[index];
      if (result !== undefined && !isFailure(result)) this.costs.record(read, result);
    }
    counts.inc(response === undefined ? 'no_quorum' : 'ok', reads.length);
    return response;
  }

  /** Each member evaluates a round in one step, so the cost of a round is limited too. */
  private joinRound(question: ReadQuestion, cost: number): Promise<ProvenRead | undefined> {
    const { length } = question.reads;
    const functions = functionsIn(question.reads).join();
    const round = this.roundWithRoom(functions, length, cost);
    round.reads += length;
    round.cost += cost;
    return new Promise((resolve, reject) => round.callers.push({ question, resolve, reject }));
  }

  private roundWithRoom(functions: string, reads: number, cost: number): OpenRound {
    const open = this.open.get(functions);
    if (open !== undefined) {
      const isFull = open.callers.length === READ_BOUNDS.questions || open.reads + reads > READ_BOUNDS.reads;
      if (!isFull && open.cost + cost <= FULL_RESULT_COST) return open;
      this.startRound(functions);
    }
    const round: OpenRound = { callers: [], reads: 0, cost: 0 };
    this.open.set(functions, round);
    (this.ports.nextTurn ?? setImmediate)(() => this.startRound(functions));
    return round;
  }

  private startRound(functions: string): void {
    const callers = this.open.get(functions)?.callers;
    if (callers === undefined) return;
    this.open.delete(functions);
    this.runRound(callers).then(
      () => callers.forEach(({ resolve }) => resolve(undefined)),
      (error: unknown) => callers.forEach(({ reject }) => reject(error)),
    );
  }

  /** Responds to each caller as soon as its results are proven. Resolves when the round has ended. */
  private async runRound(callers: readonly Caller[]): Promise<void> {
    const { swarmId, ask, load } = this.ports;
    const committee = this.ports.committee();
    const self = this.ports.self();
    if (!committee.isVoter(self)) return;
    const { epoch, table } = committee;
    const questions = callers.map(({ question }) => question);
    const verify = verifierPrimitives(table.signatureScheme).verifySignature;
    const round = new ReadRound({ hash: nativeHash, swarmId, committee, verify }, self, questions.length);
    const timers: NodeJS.Timeout[] = [];
    let isOver = false;
    const unanswered = new Set(callers.keys());
    const responses = new RoundResponses(committee, self);
    await new Promise<void>((resolve, reject) => {
      const perform = ({ answered, next }: RoundStep): void => {
        for (const [index, response] of answered)
          if (unanswered.delete(index)) callers[index]?.resolve({ epoch, ...response });
        if (next === 'ask') askAll(round.attempt);
        if (next === 'wait-briefly') timers.push(setTimeout(resolve, SLOW_MEMBER_MS));
        isOver = next === 'end';
        if (isOver) resolve();
      };
      const take = <T>(arriving: Promise<T>, step: (arrived: T) => RoundStep): void =>
        void arriving.then((arrived) => isOver || perform(step(arrived))).catch(reject);
      const askAll = (attempt: number): void => {
        responses.beginAttempt();
        for (const voter of committee.voters) {
          const node = committee.member(voter)?.nodeId;
          if (voter === self || node === undefined) continue;
          const asking = responses.observe(voter, ask(node, epoch, questions));
          take(asking, (response) => round.onResponse(attempt, voter, response));
        }
        const answering = this.signer.answer(epoch, questions, createJob('attest_reads', 'peer'));
        take(responses.observeOwn(answering), (own) => {
          for (let index = own?.evaluations.length ?? Infinity; index < callers.length; index++)
            if (unanswered.delete(index)) callers[index]?.reject(DISPLACED);
          return round.onOwn(attempt, own);
        });
      };
      timers.push(setTimeout(resolve, ROUND_MS));
      askAll(round.attempt);
    }).finally(() => {
      isOver = true;
      for (const timer of timers) clearTimeout(timer);
    });
    if (unanswered.size > 0 && responses.lacksQuorumFromSandbox) throw sandboxFailed();
    if (unanswered.size > 0 && responses.lacksQuorumFromLoad(load.isOverloaded)) throw overloaded('the swarm');
  }
}
