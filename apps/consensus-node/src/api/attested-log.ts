import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import type { Digest } from '@concordat/protocol';
import { attestedBatch, attestedHistory, type LogQuestion, type Question } from '@concordat/shared-state';
import { type Batch } from '../events/frames';
import { resultCost, SIGNATURES_COST } from '../load/costs';
import { QUEUE_WAIT_MS } from '../load/member-load';
import { type OrderingPort } from '../member/member-port';
import { ATTEST_WAIT_MS } from '../state/attestation-groups';
import { type Attested } from '../state/attesters';
import { type DecisionsApi } from './decisions-api';
import { type NodeApi } from './node-api';
import { behind, notAMember, notAttested } from './state-refusals';

/** Serves parts of the log that f + 1 members sign (Spec §14.7). All methods reject with ApiErrors. */
export class AttestedLog {
  /** The ranges whose signatures are being collected. Many watchers wait for the same batch, and share them. */
  private readonly gathering = new Map<string, Promise<Attested>>();

  constructor(
    private readonly member: OrderingPort,
    private readonly decisions: DecisionsApi,
    private readonly proposals: Pick<NodeApi, 'history'>,
  ) {}

  async follow(request: InputOf<'follow_decisions'>): Promise<AnswerOf<'follow_decisions'>> {
    const { after, nonce, attest } = request;
    if (nonce !== undefined) return this.bounds(nonce as Digest, after);
    const page = await this.decisions.read(request);
    if (!attest || page.batches.length === 0) return page;
    return { ...page, ...(await this.attestationsOf(after, page.batches)) };
  }

  async history(request: InputOf<'get_history'>): Promise<AnswerOf<'get_history'>> {
    const { cursor, oldest, limit, scope } = request;
    if (oldest === undefined) return this.proposals.history(request);
    if (cursor === undefined) throw new ApiError(400, 'INVALID_FIELD', 'cursor is required with oldest');
    const page = await this.proposals.history(request);
    return { ...page, ...(await this.gather({ log: 'history', cursor, oldest, limit, scope }, attestedHistory(page))) };
  }

  /** Computes the answer that another member asks about, and returns this member's signature on it. */
  async attest(question: LogQuestion): Promise<AnswerOf<'attest_state'>> {
    const answer = await this.answerTo(question);
    const attestation = this.member.shared.attesters.attest(question, answer);
    if (attestation === undefined) throw notAMember();
    return question.log === 'bounds' ? { ...attestation, ...answer } : attestation;
  }

  private async answerTo(question: LogQuestion): Promise<object> {
    const { decisions } = this;
    if (question.log === 'bounds') return decisions.reach(question.after, ATTEST_WAIT_MS);
    if (question.log === 'history') return attestedHistory(await this.proposals.history(question));
    const { after, through } = question;
    const { executed } = await decisions.reach(through, ATTEST_WAIT_MS);
    const batches = executed < through ? undefined : await decisions.range(after, through);
    if (batches === undefined) throw behind(`this member cannot read the batches after ${after} up to ${through}`);
    return batches.map(attestedBatch);
  }

  /** The other members wait for this member's last batch, so that a watch does not start before a known decision. */
  private async bounds(nonce: Digest, after: number): Promise<AnswerOf<'follow_decisions'>> {
    const { member, decisions } = this;
    const question = { log: 'bounds', nonce, after: Math.max(after, member.state().executed) } as const;
    const own = decisions.reach(question.after, ATTEST_WAIT_MS);
    const signed = await member.shared.attesters.gatherBounds(question, own);
    if (signed === undefined) throw notAttested();
    return { cursor: question.after, executed: member.state().executed, batches: [], ...signed };
  }

  private attestationsOf(after: number, batches: readonly Batch[]): Promise<Attested> {
    const through = after + batches.length;
    const range = `${after}-${through}`;
    return this.gathering.getOrInsertComputed(range, () =>
      this.gather({ log: 'batches', after, through }, batches.map(attestedBatch)).finally(() =>
        this.gathering.delete(range),
      ),
    );
  }

  private async gather(question: Question, answer: object): Promise<Attested> {
    const { load, shared } = this.member;
    // The time that a call has waited for a batch does not count as time in a queue.
    const job = { ...load.job, refuseAtMs: performance.now() + QUEUE_WAIT_MS.normal };
    const cost = SIGNATURES_COST + resultCost({ answer });
    const attested = await load.rounds.run(job, cost, () => shared.attesters.gather(question, answer));
    if (attested === undefined) throw notAttested();
    return attested;
  }
}
