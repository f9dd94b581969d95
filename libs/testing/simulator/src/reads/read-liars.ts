import { sharedStateModule } from '@concordat/modules';
import type { Committee } from '@concordat/protocol';
import {
  verifyReadResponse,
  type OwnStatement,
  type ReadQuestion,
  type ReadResponse,
  type ReadStatement,
  type StateView,
  type UnorderedRead,
} from '@concordat/shared-state';
import type { SimulatedMember } from '../world/member';
import { RESPONDER_LIES, type AskerLie } from './reach';
import type { ReadStage } from './read-stage';

/** The longest delay with which the attacker passes a question to a correct member. */
const SPREAD_MS = 12;
/** How long the attacker collects statements. */
const COLLECT_MS = 25;

/** Returns a read whose result could pass for that of the given read. */
function otherRead(read: UnorderedRead): UnorderedRead {
  if (read.op === 'get') return { ...read, key: 'unused' };
  if (read.op === 'list') return { ...read, prefix: 'unused' };
  return read.op === 'get_lock' ? { ...read, name: 'unused' } : { op: 'list_tickets', kind: 'unused' };
}

/**
 * The Byzantine members' part in unordered reads. They act as one attacker, which sees every member's state and reaches
 * every running member, also across a partition.
 */
export class ReadLiars {
  private readonly lastStatements = new Map<SimulatedMember, ReadStatement | undefined>();
  /** The first response that a client accepted, by epoch and reads. */
  private readonly oldRounds = new Map<string, ReadResponse>();

  constructor(private readonly stage: ReadStage) {}

  /** Stores a valid response for a later replay. */
  overhear(committee: Committee, question: ReadQuestion, response: ReadResponse): void {
    const key = roundKey(committee, question);
    if (!this.oldRounds.has(key)) this.oldRounds.set(key, response);
  }

  /** Responds to a correct member that asks for a statement. */
  respond(
    liar: SimulatedMember,
    committee: Committee,
    questions: readonly ReadQuestion[],
    send: (statement: ReadStatement | undefined) => void,
  ): void {
    const { stage } = this;
    const { random, cluster, counts } = stage;
    const lie = random.pick(RESPONDER_LIES);
    const last = this.lastStatements.get(liar);
    if (lie === 'silence' || (lie === 'replayed_statement' && last === undefined)) {
      counts.silence++;
      return;
    }
    counts[lie]++;
    if (lie === 'replayed_statement') {
      send(last);
      return;
    }
    const views = cluster.members.flatMap(({ engine }): StateView | [] => engine?.moduleView(sharedStateModule) ?? []);
    const isStale = lie === 'stale_statement';
    const view = isStale ? views.reduce((a, b) => (b.revision < a.revision ? b : a)) : random.pick(views);
    const revision = isStale ? view.revision : Math.max(0, view.revision + random.pick([-5, -1, 1, 1000]));
    const evaluations = view.evaluate(questions).map(({ results }) => ({ results, since: 0 }));
    const statement = stage.sign(liar, committee, questions, revision, evaluations);
    this.lastStatements.set(liar, statement);
    send(statement);
  }

  /** Handles the question of a client that trusts `committee`. */
  serve(
    liar: SimulatedMember,
    lie: AskerLie,
    committee: Committee,
    question: ReadQuestion,
    reply: (response: ReadResponse | undefined) => void,
  ): void {
    const { stage } = this;
    const old = lie === 'old_round' ? this.oldRounds.get(roundKey(committee, question)) : undefined;
    if (old !== undefined) {
      stage.counts.old_round++;
      reply(old);
      return;
    }
    const changes = lie === 'changed_question';
    stage.counts[changes ? lie : 'picked_statements']++;
    const asked = changes ? { ...question, reads: question.reads.map(otherRead) } : question;
    const collected: OwnStatement[] = [];
    for (const member of stage.cluster.correctMembers) {
      const ask = (): void => stage.answer(member, [asked], (own) => own && collected.push(own));
      stage.later(member, stage.random.below(SPREAD_MS), ask);
    }
    stage.later(liar, COLLECT_MS, () => reply(this.worstResponse(committee, question, collected)));
  }

  /**
   * Combines each collected result with each promising revision, and adds the liars' signatures. Returns the first
   * combination that the client's own verification accepts, starting with the oldest result, or else an invalid one.
   */
  private worstResponse(
    committee: Committee,
    question: ReadQuestion,
    collected: readonly OwnStatement[],
  ): ReadResponse | undefined {
    const { stage } = this;
    const honest = collected.map(({ statement }) => statement);
    const byRevision = new Map(collected.map((own) => [own.statement.revision, own]));
    const reached = [...byRevision.keys()].sort((a, b) => a - b);
    const revisions = new Set([Math.max(...reached) + 1, ...reached.flatMap((each) => [Math.max(0, each - 1), each])]);
    let response: ReadResponse | undefined;
    for (const { results } of reached.flatMap((each) => byRevision.get(each)?.evaluations ?? [])) {
      for (const revision of revisions) {
        const forged = stage.liars.flatMap(
          (liar) => stage.sign(liar, committee, [question], revision, [{ results, since: 0 }]) ?? [],
        );
        response = { results, revision, statements: [...honest, ...forged] };
        if (verifyReadResponse(stage.basisOf(committee), question, response) !== undefined) return response;
      }
    }
    return response;
  }
}

const roundKey = ({ epoch }: Committee, { reads }: ReadQuestion): string => `${epoch} ${JSON.stringify(reads)}`;
