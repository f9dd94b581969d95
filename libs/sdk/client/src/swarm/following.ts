import { ANSWER_MS } from '@concordat/api/routes';
import { RefusedRequest } from '../ask-members';
import { WATCH_WAIT_MS } from '../state/checked-polls';
import { isTemporary, UnreachableError } from './errors';
import { isLockedOut } from './links/access-refusals';
import { call, type SwarmLink } from './links/link';
import { framesOf, type LiveFrame, RefusedSocketError, type SocketLike } from './live-frames';
import type { VerifiedLog } from './verified-log';
import { onAbort, pause, PAUSE_MS } from './waiting';
import { parseDecision, type WatchedBatch } from './watched-batch';

/** How many members to try in a row if each reports that it no longer stores the requested decisions. */
const GONE_TRIES = 8;
/** How many responses in a row must report a future cursor. Over NATS, one faulty member may respond twice. */
const FUTURE_TRIES = 3;

const isGone = (thrown: unknown): boolean => thrown instanceof RefusedRequest && thrown.code === 'DECISIONS_GONE';

const isCursorError = ({ code }: LiveFrame): boolean => code === 'DECISIONS_GONE' || code === 'FUTURE_CURSOR';
const isAboutDecisions = (frame: LiveFrame): boolean =>
  frame.type === 'decided' || 'decisions' in frame || isCursorError(frame);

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
    ended.abort();
    for (const forget of listeners) forget();
  }
}

/** Like `VerifiedLog.follow`, for a client without a genesis. It yields the batches as one member reports them. */
export async function* followBatches(
  link: SwarmLink,
  after: number | undefined,
  signal: AbortSignal,
): AsyncGenerator<WatchedBatch, void, void> {
  const beyondAll = { after: Number.MAX_SAFE_INTEGER };
  let cursor = after ?? (await call(link, 'follow_decisions', beyondAll, { signal, timeoutMs: ANSWER_MS })).executed;
  let gone = 0;
  let future = 0;
  for (let pauseMs = PAUSE_MS.first; ;) {
    try {
      const askedMs = performance.now();
      const question = { after: cursor, wait_ms: WATCH_WAIT_MS };
      const answer = await call(link, 'follow_decisions', question, { signal, timeoutMs: 2 * WATCH_WAIT_MS });
      const batches = wellFormed(() =>
        answer.batches.map((each) => ({ ...each, decisions: each.decisions.map(parseDecision) })),
      );
      if (batches.length === 0 && performance.now() - askedMs < WATCH_WAIT_MS / 2)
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
      future = thrown instanceof RefusedRequest && thrown.code === 'FUTURE_CURSOR' ? future + 1 : 0;
      const mayBeReached = future > 0 && future < FUTURE_TRIES;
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

/** Yields the items of several sources as they arrive, until one ends. The caller must then abort the others. */
async function* interleaved<T>(sources: readonly AsyncIterator<T, void>[]): AsyncGenerator<T, void, void> {
  const ready: { readonly source: AsyncIterator<T, void>; readonly next: Promise<IteratorResult<T, void>> }[] = [];
  let wake = (): void => undefined;
  const request = (source: AsyncIterator<T, void>): void => {
    const next = source.next();
    const onSettled = (): void => {
      ready.push({ source, next });
      wake();
    };
    next.then(onSettled, onSettled);
  };
  sources.forEach(request);
  for (;;) {
    const first = ready.shift();
    if (first === undefined) await new Promise<void>((resolve) => (wake = resolve));
    else {
      const next = await first.next;
      if (next.done === true) return;
      yield next.value;
      request(first.source);
    }
  }
}

/**
 * Yields live events. With `log`, the `decided` events come from that verified watch instead of the member's socket.
 * Rejects with the signal's reason, which must abort when the caller stops.
 */
export async function* followEvents(
  link: SwarmLink,
  log: VerifiedLog | undefined,
  { name, events }: { readonly name: string; readonly events: readonly string[] },
  signal: AbortSignal,
): AsyncGenerator<LiveFrame, void, void> {
  if (link.open === undefined)
    throw new TypeError('events() requires HTTP addresses of members; over NATS, subscribe to bft.<swarm>.event.>');
  const open = link.open.bind(link);
  const reported = reportedEvents(link, (after) => open(name, { events: events.join(), ...after }), !log, signal);
  // An empty list selects the default events, which include `decided`.
  if (log === undefined || (events.length > 0 && !events.includes('decided'))) return yield* reported;
  // The position is known before the first event, so a caller that proposes after that event gets the decision.
  const batches = log.follow(await log.position(signal), signal);
  async function* decided(): AsyncGenerator<LiveFrame, void, void> {
    for await (const batch of batches) yield { type: 'decided', ...batch };
  }
  yield* interleaved([reported, decided()]);
}

/** Yields the frames of one member, and reconnects to the next member after a failure. */
async function* reportedEvents(
  link: SwarmLink,
  open: (query: { readonly after?: string }) => SocketLike,
  acceptsDecisions: boolean,
  signal: AbortSignal,
): AsyncGenerator<LiveFrame, void, void> {
  let cursor: number | undefined;
  let refusals = 0;
  for (let pauseMs = PAUSE_MS.first; ;) {
    try {
      const after = cursor === undefined ? {} : { after: String(cursor) };
      for await (const frame of framesOf(open(after), signal)) {
        pauseMs = PAUSE_MS.first;
        refusals = 0;
        if (!acceptsDecisions && isAboutDecisions(frame)) continue;
        const decisions = wellFormed(() => (frame as Partial<WatchedBatch>).decisions?.map(parseDecision));
        // The member cannot resume at this cursor. Pass its error frame to the caller, and continue from the next
        // decision.
        if (isCursorError(frame)) cursor = undefined;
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
