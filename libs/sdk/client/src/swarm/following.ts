import type { AnswerOf } from '@concordat/api';
import { ANSWER_MS } from '@concordat/api/routes';
import { RefusedRequest } from '../ask-members';
import { parseSerializedValue } from '../json/value-texts';
import { isTemporary, UnreachableError } from './errors';
import { isLockedOut } from './links/access-refusals';
import { call, type SwarmLink } from './links/link';
import { framesOf, type LiveFrame, RefusedSocketError } from './live-frames';
import { onAbort, pause, PAUSE_MS } from './waiting';

type Batch = AnswerOf<'follow_decisions'>['batches'][number];
type ReportedDecision = Batch['decisions'][number];

/**
 * An executed batch. All members execute batches in the same order, so `watch({ after: cursor })` can resume at any
 * member.
 */
export interface WatchedBatch extends Batch {
  /**
   * The batch's requests. `value_text` is the exact JSON text that was proposed. `value_is_exact` is false if parsing
   * that text into `value` lost information.
   */
  readonly decisions: readonly (ReportedDecision & {
    readonly value_text?: string;
    readonly value_is_exact: boolean;
  })[];
}

/**
 * The duration of a long poll: how long a member waits for a decision before it responds. It is short because NATS does
 * not report a member that crashes during the request, so only a timeout reveals the crash.
 */
const WAIT_MS = 2_000;
/** How many members to try in a row if each reports that it no longer stores the requested decisions. */
const GONE_TRIES = 8;

const isGone = (thrown: unknown): boolean => thrown instanceof RefusedRequest && thrown.code === 'DECISIONS_GONE';

function parseDecision(decision: ReportedDecision): WatchedBatch['decisions'][number] {
  const { value, text, isExact } = parseSerializedValue(decision.value, decision.value_encoding);
  return { ...decision, value, ...(text === undefined ? {} : { value_text: text }), value_is_exact: isExact };
}

/** Runs `read` on a response, and reports any exception as a failure of the member that sent it. */
function wellFormed<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new UnreachableError('a member sends malformed decisions', { cause });
  }
}

/** Yields the items of `follow` until one of the signals aborts. */
export async function* untilAny<T>(
  signals: readonly (AbortSignal | undefined)[],
  follow: (ended: AbortSignal) => AsyncGenerator<T, void, void>,
): AsyncGenerator<T, void, void> {
  if (signals.some((signal) => signal?.aborted === true)) return;
  const ended = new AbortController();
  const listeners = signals.map((signal) => onAbort(signal, () => ended.abort()));
  try {
    for await (const item of follow(ended.signal)) {
      if (ended.signal.aborted) return;
      yield item;
    }
  } catch (thrown) {
    if (!ended.signal.aborted) throw thrown;
  } finally {
    for (const forget of listeners) forget();
  }
}

/** Yields every batch after a cursor, by default starting with the next batch. Rejects with the signal's reason. */
export async function* followBatches(
  link: SwarmLink,
  after: number | undefined,
  f: number,
  signal: AbortSignal,
): AsyncGenerator<WatchedBatch, void, void> {
  const beyondAll = { after: Number.MAX_SAFE_INTEGER };
  let cursor = after ?? (await call(link, 'follow_decisions', beyondAll, { signal, timeoutMs: ANSWER_MS })).executed;
  let gone = 0;
  let future = 0;
  for (let pauseMs = PAUSE_MS.first; ;) {
    try {
      const askedMs = performance.now();
      const question = { after: cursor, wait_ms: WAIT_MS };
      const answer = await call(link, 'follow_decisions', question, { signal, timeoutMs: 2 * WAIT_MS });
      const batches = wellFormed(() =>
        answer.batches.map((each) => ({ ...each, decisions: each.decisions.map(parseDecision) })),
      );
      if (batches.length === 0 && performance.now() - askedMs < WAIT_MS / 2)
        throw new UnreachableError('a member ended the long poll too early, although it had no decisions to report');
      gone = 0;
      future = 0;
      for (const batch of batches) {
        if (batch.cursor !== cursor + 1)
          throw new UnreachableError(`a member skips the batch after cursor ${String(cursor)}`);
        cursor++;
        yield batch;
      }
      pauseMs = PAUSE_MS.first;
    } catch (thrown) {
      // A member that caught up by state transfer lacks decisions that other members may still store.
      const mayBeElsewhere = isGone(thrown) && ++gone < GONE_TRIES;
      // Byzantine members can return a false FUTURE_CURSOR, so report it only after f + 2 such responses in a row. f +
      // 1 would not be enough, because over NATS one member may respond twice.
      future = thrown instanceof RefusedRequest && thrown.code === 'FUTURE_CURSOR' ? future + 1 : 0;
      const mayBeReached = future > 0 && future < f + 2;
      if (!isTemporary(thrown) && !mayBeElsewhere && !mayBeReached) throw thrown;
      link.next?.();
      await pause(pauseMs, signal);
      pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most);
    }
  }
}

/**
 * Moves the link to a member that lets the client follow decisions, and returns false if none responds. Rejects with
 * the reason if the members refuse the client, which a failed WebSocket handshake does not reveal.
 */
async function findAcceptingMember(link: SwarmLink, signal: AbortSignal): Promise<boolean> {
  try {
    await call(link, 'follow_decisions', { after: Number.MAX_SAFE_INTEGER }, { signal, timeoutMs: ANSWER_MS });
    return true;
  } catch (thrown) {
    if (isLockedOut(thrown)) throw thrown;
    return false;
  }
}

/** Yields live events, and reconnects to the next member after a failure. Rejects with the signal's reason. */
export async function* followEvents(
  link: SwarmLink,
  name: string,
  events: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<LiveFrame, void, void> {
  if (link.open === undefined)
    throw new TypeError('events() requires HTTP addresses of members; over NATS, subscribe to bft.<swarm>.event.>');
  let cursor: number | undefined;
  let refusals = 0;
  for (let pauseMs = PAUSE_MS.first; ;) {
    try {
      const after = cursor === undefined ? {} : { after: String(cursor) };
      for await (const frame of framesOf(link.open(name, { events: events.join(), ...after }), signal)) {
        pauseMs = PAUSE_MS.first;
        refusals = 0;
        const decisions = wellFormed(() => (frame as Partial<WatchedBatch>).decisions?.map(parseDecision));
        // The member cannot resume at this cursor. Pass its error frame to the caller, and continue from the next
        // decision.
        if (frame['code'] === 'DECISIONS_GONE' || frame['code'] === 'FUTURE_CURSOR') cursor = undefined;
        if (frame.type === 'decided') {
          if (frame['cursor'] !== (cursor ?? Number(frame['cursor']) - 1) + 1)
            throw new UnreachableError(`a member skips the batch after cursor ${String(cursor)}`);
          cursor = frame['cursor'];
        }
        yield decisions === undefined ? frame : { ...frame, decisions };
      }
    } catch (thrown) {
      signal.throwIfAborted();
      link.next?.();
      if (thrown instanceof RefusedSocketError && link.provesKey === true) {
        if ((await findAcceptingMember(link, signal)) && ++refusals > (link.size ?? 1)) throw thrown;
      } else if (!isTemporary(thrown)) throw thrown;
      await pause(pauseMs, signal);
      pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most);
    }
  }
}
