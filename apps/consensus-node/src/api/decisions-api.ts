import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { writeJson } from '@concordat/protocol';
import { type LogBounds } from '@concordat/shared-state';
import { type Batch, decidedFrame } from '../events/frames';
import { DECISION_POLLS_MAX } from '../load/member-load';
import { type LogPort, type StatusPort } from '../member/member-port';
import { pastDecisions, type PastDecisions } from './past-decisions';
import { checkCursor } from './reached';
import { leaving } from './refusals';

/** The size limit of a response, which must stay below the broker's message limit of 1 MiB. */
const ANSWER_BYTES_MAX = 768 * 1024;
const READERS_MAX = 64;
/** The most reads of the store for one response. A watcher of a busy swarm needs more than one to keep up. */
const READS_MAX = 4;
/**
 * A member that signs a range applies the limits of a response times this factor. Members store different certificates,
 * so the range may be larger here than at the member that chose it.
 */
const SIGNER_FACTOR = 3;

/** Serves decisions to clients that follow the log by long polling (Spec §13.2). */
export class DecisionsApi {
  private readonly reads = new Map<string, Promise<readonly Batch[]>>();
  private waiting = 0;

  constructor(
    private readonly member: StatusPort & LogPort,
    private readonly past: PastDecisions = pastDecisions(member, READERS_MAX),
  ) {}

  /**
   * Responds as soon as there is a batch after the cursor `after`, or with no batches after `wait_ms`. Rejects with an
   * ApiError.
   */
  async read({
    after,
    limit,
    wait_ms: waitMs,
  }: Omit<InputOf<'follow_decisions'>, 'attest'>): Promise<AnswerOf<'follow_decisions'>> {
    const { member } = this;
    const untilMs = member.monotonicMs() + waitMs;
    // A client that only wants to know the last executed sequence sends the highest possible cursor. Do not reject that
    // cursor as being in the future.
    const isProbe = after === Number.MAX_SAFE_INTEGER && waitMs === 0;
    if (after > this.past.bounds().executed && !isProbe) await this.counted(() => checkCursor(member, after));
    const leftMs = untilMs - member.monotonicMs();
    if (this.past.bounds().executed <= after && leftMs > 0 && !member.isLeaving)
      await this.counted(() => member.live.executed(leftMs));
    const { executed, oldest } = this.past.bounds();
    if (this.member.isLeaving && executed <= after) throw leaving();
    if (after + 1 < oldest) {
      const message = `this member stores decisions only from sequence ${oldest} onward: try another member for earlier ones`;
      throw new ApiError(410, 'DECISIONS_GONE', message, { after, oldest });
    }
    const last = Math.min(executed, after + limit);
    const batches = after < last ? await this.shared(after + 1, last, 1) : [];
    return { cursor: after + batches.length, executed, batches };
  }

  /** Waits up to `waitMs` until this member has executed a sequence, and returns its bounds in either case. */
  async reach(sequence: number, waitMs: number): Promise<LogBounds> {
    const { member } = this;
    const untilMs = member.monotonicMs() + waitMs;
    for (;;) {
      const { executed, oldest } = this.past.bounds();
      const leftMs = untilMs - member.monotonicMs();
      if (executed >= sequence || leftMs <= 0 || member.isLeaving) return { executed, oldest };
      await this.counted(() => member.live.executed(leftMs));
    }
  }

  /** Reads the executed batches after `after` up to `through`. Returns undefined if some are missing, or are too large. */
  async range(after: number, through: number): Promise<readonly Batch[] | undefined> {
    const batches = await this.shared(after + 1, through, SIGNER_FACTOR);
    return batches.length === through - after ? batches : undefined;
  }

  /**
   * Reads a range of batches. Concurrent requests for the same range share one read, because many clients wait for the
   * same decision and then request it at the same time.
   */
  private shared(from: number, last: number, factor: number): Promise<readonly Batch[]> {
    const range = `${from}-${last}-${factor}`;
    return this.reads.getOrInsertComputed(range, () =>
      this.batches(from, last, factor).finally(() => this.reads.delete(range)),
    );
  }

  private async batches(from: number, last: number, factor: number): Promise<readonly Batch[]> {
    const batches: Batch[] = [];
    let bytes = 0;
    for (let reads = 0; reads < factor * READS_MAX && from + batches.length <= last; reads++) {
      const records = await this.past.read(from + batches.length, last);
      if (records[0]?.sequence !== from + batches.length) break;
      for (const record of records) {
        const { type: _, ...batch } = decidedFrame(record);
        bytes += Buffer.byteLength(writeJson(batch));
        if (batches.length > 0 && bytes > factor * ANSWER_BYTES_MAX) return batches;
        batches.push(batch);
      }
    }
    return batches;
  }

  private async counted(wait: () => Promise<unknown>): Promise<void> {
    if (this.waiting >= DECISION_POLLS_MAX)
      throw new ApiError(429, 'POOL_FULL', 'too many requests are waiting for decisions at this member: retry later');
    this.waiting++;
    await wait().finally(() => this.waiting--);
  }
}
