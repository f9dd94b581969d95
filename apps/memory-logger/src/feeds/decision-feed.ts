import type { Ask } from '@concordat/client';
import { type EpochFollower, OperatorEnvelopes } from '@concordat/client/internal';
import {
  type BatchCertificate,
  type DecidedBatch,
  verifyBatch,
  type VerifierPrimitives,
} from '@concordat/client/verify';
import { type LogEvent, ticketEvent } from '@concordat/audit-log';
import { errorMessage, type Digest, type Sequence } from '@concordat/protocol';
import { recordedRequest } from '@concordat/shared-state';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import { Backlog } from '../log/backlog';

/** The log's position in the sequence of the members' decisions. */
export interface FeedPosition {
  /** The next sequence to log. */
  readonly next: number;
  /** The latest log time seen so far, in milliseconds since 1970. */
  readonly time: number;
}

/** The dependencies of a DecisionFeed. */
export interface DecisionFeedOptions {
  readonly swarmId: Digest;
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  readonly primitives: VerifierPrimitives;
  readonly ask: Ask;
  readonly record: (event: LogEvent) => void;
  /** Resolves when the recorded entries are on disk and the given position has been saved. */
  readonly settle: (position: FeedPosition) => Promise<void>;
  /** A monotonic clock, in milliseconds. */
  readonly monotonicMs: () => number;
  /** Called when a response is invalid or does not arrive. */
  readonly onFailed: (reason: string) => void;
}

/**
 * The range of the number of decisions per request. A busy member may need longer than the request timeout for a large
 * page. The feed therefore uses the smallest page after a failure, and doubles the page after each quick response.
 */
const PAGE = { min: 16, max: 256, quickMs: 500 };

const answerSchema = z.looseObject({
  executed: z.number().int().min(0),
  oldest: z.number().int().min(1),
  decisions: z.array(z.unknown()).max(PAGE.max),
  operator_envelopes: z
    .array(z.object({ sequence: z.number(), index: z.number().int(), envelope: z.string(), path: z.array(z.string()) }))
    .default([]),
});
type Answer = z.output<typeof answerSchema>;
/** The number of batches to verify before yielding to the event loop. API requests wait during that time. */
const BATCHES_PER_YIELD = 16;
/**
 * How long the logger waits for all members to respond before it logs a missing decision as a gap. The wait is long
 * because a logged gap can never be filled.
 */
const MISSING_TIMEOUT_MS = 30_000;

/**
 * Logs every batch that the members executed, in order. The feed trusts no single member: it verifies a quorum's
 * signatures on each batch.
 *
 * Batches that contain only log heads are skipped. Otherwise each head that the logger submits would add an entry,
 * which would require another head, without end.
 */
export class DecisionFeed {
  readonly backlog: Backlog;
  private next: number;
  private time: number;
  private done: number;
  private limit = PAGE.max;
  /** The last executed sequence that a member has reported. */
  private executed = 0;
  /**
   * When the logger first found that no responding member has the next decision. Undefined while no decision is
   * missing.
   */
  private missedMs: number | undefined;

  constructor(
    private readonly options: DecisionFeedOptions,
    position: FeedPosition,
  ) {
    ({ next: this.next, time: this.time } = position);
    this.done = this.next - 1;
    this.backlog = new Backlog(options.monotonicMs);
  }

  /** The highest sequence up to which all decisions are logged on disk. */
  get settled(): number {
    return this.done;
  }

  /** Whether the last response had fewer decisions than its member had executed. */
  get isBehind(): boolean {
    return this.executed >= this.next;
  }

  /** The latest batch timestamp seen, in milliseconds since 1970, or 0 if there is none. */
  get logTime(): number {
    return this.time;
  }

  /** Fetches and logs new decisions. Resolves with true if more may be available. Never rejects. */
  async pull(): Promise<boolean> {
    const before = this.next;
    try {
      const startMs = this.options.monotonicMs();
      const answer = await this.fetchDecisions();
      if (this.options.monotonicMs() - startMs < PAGE.quickMs) this.limit = Math.min(2 * this.limit, PAGE.max);
      this.executed = answer.executed;
      if (answer.decisions.length > 0) await this.verifyAndLog(answer);
      else if (answer.executed >= this.next) await this.askAllMembers();
      this.backlog.update(answer.executed, this.done);
    } catch (error) {
      this.limit = PAGE.min;
      this.options.onFailed(errorMessage(error));
    }
    return this.next > before;
  }

  private async fetchDecisions(node?: string): Promise<Answer> {
    return answerSchema.parse(
      await this.options.ask(
        'cluster.decisions',
        { from: this.next, limit: this.limit },
        node === undefined ? {} : { node },
      ),
    );
  }

  private async verifyAndLog({ decisions, operator_envelopes: envelopes }: Answer): Promise<void> {
    const { swarmId, follower, primitives } = this.options;
    for (const [at, certificate] of decisions.entries()) {
      const batch = verifyBatch(certificate, swarmId, follower.epochs, primitives);
      if (!batch.holds) {
        // The most likely cause is a new epoch that this logger does not know yet.
        await follower.catchUp();
        throw new Error(`decision ${this.next}: ${batch.reason}`);
      }
      if (batch.sequence !== this.next)
        throw new Error(`requested decision ${this.next}, but received ${batch.sequence}`);
      this.logOperatorRequests(batch, certificate as BatchCertificate, envelopes);
      this.log(batch);
      if (at % BATCHES_PER_YIELD === BATCHES_PER_YIELD - 1) await setImmediate();
    }
    await this.settle();
  }

  /**
   * Verifies and logs the decisions in one member's response. Returns false instead of throwing if the response
   * contains no valid decision, so that the caller goes on to the other members' responses.
   */
  private async tryVerifyAndLog(answer: Answer): Promise<boolean> {
    const before = this.next;
    try {
      await this.verifyAndLog(answer);
    } catch (error) {
      if (this.next > before) throw error;
      return false;
    }
    return true;
  }

  private async settle(): Promise<void> {
    const { next, time } = this;
    await this.options.settle({ next, time });
    this.done = next - 1;
  }

  /** Runs before the decision is logged, so that a crash between the two repeats a request instead of losing it. */
  private logOperatorRequests(
    { sequence, batch }: DecidedBatch,
    certificate: BatchCertificate,
    all: Answer['operator_envelopes'],
  ): void {
    const envelopes = all.filter((envelope) => envelope.sequence === sequence);
    if (envelopes.length === 0) return;
    const { swarmId, follower, primitives, record } = this.options;
    const committee = follower.epochs.at(sequence as Sequence);
    const basis = { swarmId, committee, hash: primitives.hash, verify: primitives.verifySignature };
    for (const { operator, request } of new OperatorEnvelopes(basis).verify(
      envelopes,
      batch,
      certificate.batch?.count ?? 0,
    ))
      record(ticketEvent({ about: 'request', sequence, operator, request: recordedRequest(basis.hash, request) }));
  }

  private log({ epoch, sequence, view, batch, time, isIdle }: DecidedBatch): void {
    // A gap does not restart the wait for a silent member. The others would prune further during each wait.
    this.missedMs = undefined;
    this.next = sequence + 1;
    this.time = Math.max(this.time, time ?? 0);
    if (!isIdle) this.options.record({ kind: 'decision', epoch, sequence, view, batch, time: this.time });
  }

  /**
   * Asks all members for the next decision, after one member did not have it, for example because that member joined
   * later. Logs a gap if all n members report that they no longer have the decision. After `MISSING_TIMEOUT_MS`, n - f
   * such reports are enough, because f members may be silent or Byzantine.
   */
  private async askAllMembers(): Promise<void> {
    const { follower, monotonicMs, record } = this.options;
    const { n, table, f } = follower.epochs.newest;
    const members = table.members.map(({ nodeId }) => nodeId);
    const answers = await Promise.allSettled(members.map((node) => this.fetchDecisions(node)));
    const responses = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
    for (const answer of responses) if (answer.decisions.length > 0 && (await this.tryVerifyAndLog(answer))) return;
    const oldest = responses.map((answer) => answer.oldest).filter((each) => each > this.next);
    this.missedMs ??= monotonicMs();
    const needed = monotonicMs() - this.missedMs < MISSING_TIMEOUT_MS ? n : n - f;
    if (oldest.length < needed)
      throw new Error(`${responses.length} of ${n} members responded, and none of them has decision ${this.next}`);
    const through = Math.min(...oldest) - 1;
    record({ kind: 'gap', from: this.next, through });
    this.next = through + 1;
    await this.settle();
  }
}
