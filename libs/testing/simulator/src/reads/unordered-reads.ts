import type { Committee } from '@concordat/protocol';
import {
  createReadQuestion,
  isFailure,
  verifyReadResponse,
  type ReadResponse,
  type Result,
  type UnorderedRead,
} from '@concordat/shared-state';
import { ReadsChecker } from '../checkers/reads';
import type { Acting } from '../state/state-handler';
import type { SimulatedMember } from '../world/member';
import { runRound, type ReadCall } from './asking-member';
import { ASKER_LIES, type AskerLie, type ReadEvent } from './reach';
import { ReadLiars } from './read-liars';
import type { ReadLog } from './read-log';
import type { ReadStage } from './read-stage';

const READ_TIMEOUT_MS = 70;
/** The probability that the clients learn the newest epoch after a failed read. */
const LEARN_RATE = 0.3;

const COUNTED: Partial<Record<UnorderedRead['op'], ReadEvent>> = {
  get: 'accepted_get',
  list: 'accepted_list',
  get_lock: 'accepted_lock',
  get_ticket: 'accepted_ticket',
};

/** The member that a client asks, and what that member does if it is Byzantine. */
export interface ReadRoute {
  readonly member: SimulatedMember;
  readonly lie: AskerLie;
}

/** The simulated clients' access to unordered reads. */
export class UnorderedReads {
  readonly checker: ReadsChecker;
  private readonly liars: ReadLiars;
  private readonly unsent = new Map<SimulatedMember, ReadCall[]>();
  /** The newest epoch that the clients know. They never confirm it, so only the members' rules keep their reads fresh. */
  private committee: Committee;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    readonly stage: ReadStage,
    private readonly log: ReadLog,
  ) {
    this.checker = new ReadsChecker(stage.cluster, log);
    this.liars = new ReadLiars(stage);
    this.committee = stage.cluster.committee;
  }

  /** Runs after each step of the clients. The questions of one step for the same member share a round. */
  tick(): void {
    const { stage, liars } = this;
    this.checker.checkBarriers();
    for (const [member, calls] of this.unsent)
      stage.later(member, stage.random.below(3), () => runRound(stage, liars, member, calls));
    this.unsent.clear();
  }

  /** Asks one question. Returns undefined if the reads have to be ordered. */
  *read(reads: readonly UnorderedRead[], route: ReadRoute = this.randomRoute()): Acting<Result[] | undefined> {
    const { stage, committee } = this;
    const { cluster, random, counts } = stage;
    const floor = this.log.revision;
    const question = createReadQuestion(reads, (length) => random.bytes(length));
    if (committee.epoch < cluster.history.epochs.newest.epoch) counts.asked_in_old_epoch++;
    const responses: (ReadResponse | undefined)[] = [];
    this.submit(route, { question, reply: (each) => responses.push(each) });
    for (const untilMs = cluster.elapsedMs + READ_TIMEOUT_MS; responses.length === 0 && cluster.elapsedMs < untilMs;)
      yield;
    const [response] = responses;
    const results = response && verifyReadResponse(stage.basisOf(committee), question, response);
    if (response === undefined || results === undefined) {
      counts[response === undefined ? 'unanswered' : 'rejected_by_client']++;
      if (random.chance(LEARN_RATE)) this.committee = cluster.history.epochs.newest;
      return undefined;
    }
    this.liars.overhear(committee, question, response);
    this.countAccepted(committee, route.member);
    for (const [index, read] of reads.entries()) {
      const result = results[index] as Result;
      const event = COUNTED[read.op];
      if (event !== undefined && !isFailure(result)) counts[event]++;
      this.checker.accepted(read, result, floor);
    }
    return results;
  }

  /** Performs one read, and falls back to `order` if the members do not answer it without ordering. */
  *readOrOrder(read: UnorderedRead, order: () => Acting<Result | undefined>): Acting<Result | undefined> {
    const results = yield* this.read([read]);
    if (results !== undefined) return results[0];
    const result = yield* order();
    if (result !== undefined) this.stage.counts.ordered_instead++;
    return result;
  }

  private randomRoute(): ReadRoute {
    const { cluster, random } = this.stage;
    const running = cluster.members.filter(({ isUp }) => isUp);
    return { member: random.pick(running.length > 0 ? running : cluster.members), lie: random.pick(ASKER_LIES) };
  }

  private submit({ member, lie }: ReadRoute, call: ReadCall): void {
    if (this.stage.liars.includes(member)) this.liars.serve(member, lie, this.committee, call.question, call.reply);
    else this.unsent.set(member, [...(this.unsent.get(member) ?? []), call]);
  }

  private countAccepted({ epoch, table }: Committee, asker: SimulatedMember): void {
    const { counts, liars } = this.stage;
    counts.accepted++;
    if (liars.includes(asker)) counts.accepted_from_liar++;
    if (epoch > 0) counts.accepted_in_later_epoch++;
    if (new Set(table.members.map(({ weight }) => weight)).size > 1) counts.accepted_with_weights++;
  }
}
