import { ANSWER_MS } from '@concordat/api/routes';
import { ANSWER_BYTES_MAX, parseAnswer } from './links/answer-body';
import { SwarmError, UnreachableError } from './errors';

/** One live event of a swarm. `type` identifies the kind of event (Spec §13.3). */
export type LiveFrame = Readonly<Record<string, unknown>> & { readonly type: string };

/** The subset of the WebSocket API that the client uses. Browsers and the package `ws` both provide it. */
export interface SocketLike {
  onopen: (() => void) | null;
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  onclose: ((event: { readonly code: number; readonly reason: string }) => void) | null;
  onerror: ((event: unknown) => void) | null;
  close(code?: number, reason?: string): void;
  /** Only in `ws`: closes the connection without waiting for the closing handshake. */
  terminate?(): void;
}

/** Opens a WebSocket. */
export type OpenSocket = (url: string, protocols: string[]) => SocketLike;

/** The most frames that are buffered. A consumer that falls further behind gets an error. */
const UNREAD_MAX = 10_000;

/** Matches an HTTP 4xx status, caused by wrong credentials, or by a wrong name or event type. */
const REFUSED = /\b4\d\d$/;

/** A member has responded to the WebSocket handshake with a 4xx status. */
export class RefusedSocketError extends SwarmError {}

/** Yields the frames of one connection, and throws when the connection ends. */
export async function* framesOf(
  socket: SocketLike,
  signal: AbortSignal | undefined,
): AsyncGenerator<LiveFrame, void, void> {
  const unread: { readonly frame: LiveFrame; readonly size: number }[] = [];
  let unreadSize = 0;
  let ended: Error | undefined;
  let wake: () => void = () => undefined;
  const end = (reason: Error): void => {
    ended ??= reason;
    wake();
  };
  const disconnect = (): void => {
    socket.close();
    socket.terminate?.();
  };
  const opening = setTimeout(() => end(new UnreachableError(`no connection within ${ANSWER_MS} ms`)), ANSWER_MS);
  socket.onopen = () => clearTimeout(opening);
  socket.onmessage = ({ data }) => {
    if (ended !== undefined) return;
    const text = String(data);
    try {
      if (unread.length >= UNREAD_MAX)
        throw new SwarmError(
          `${String(UNREAD_MAX)} events are unread: read them faster, or subscribe to fewer event types`,
        );
      if (unreadSize + text.length > ANSWER_BYTES_MAX)
        throw new UnreachableError(`the member has sent more than ${ANSWER_BYTES_MAX} unread bytes`);
      unread.push({ frame: parseAnswer(text) as LiveFrame, size: text.length });
      unreadSize += text.length;
      wake();
    } catch (thrown) {
      end(thrown as Error);
      disconnect();
    }
  };
  socket.onerror = (event) => {
    // Browsers do not reveal why a connection failed.
    const { message = 'the connection failed' } = event as { readonly message?: string };
    end(
      REFUSED.test(message)
        ? new RefusedSocketError(`the member refuses the connection: ${message}`)
        : new UnreachableError(message),
    );
  };
  socket.onclose = ({ code, reason }) => end(new UnreachableError(`the connection ended: ${String(code)} ${reason}`));
  const stop = (): void => {
    unread.length = 0;
    end(new UnreachableError('stopped'));
    disconnect();
  };
  signal?.addEventListener('abort', stop, { once: true });
  try {
    for (;;) {
      const next = unread.shift();
      unreadSize -= next?.size ?? 0;
      if (next !== undefined) yield next.frame;
      else if (ended !== undefined) throw ended;
      else await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    signal?.removeEventListener('abort', stop);
    clearTimeout(opening);
    disconnect();
  }
}
