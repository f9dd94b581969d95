import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { type Readable, type Writable } from 'node:stream';
import { type Fields, idOf, type Message, messagesIn, PROGRESS, type Reply, replyIn } from './json-rpc';
import { linesOf, relayLine } from './lines';

/** How long the proxy waits for the response to a request that runs no tool. */
export const RESPONSE_MS = 30_000;

/** A request got no response. `mayHaveRun` is false only if the server certainly did not process it. */
export class UpstreamError extends Error {
  /** True if the cause may end without the user's help. */
  readonly isTransient: boolean;
  /** The pause that the server has asked for, or 0. */
  readonly retryAfterMs: number;

  constructor(
    message: string,
    readonly mayHaveRun: boolean,
    { isTransient = false, retryAfterMs = 0 }: { readonly isTransient?: boolean; readonly retryAfterMs?: number } = {},
  ) {
    super(message);
    this.isTransient = isTransient;
    this.retryAfterMs = retryAfterMs;
  }
}

/** The terms of a request to a remote server whose sender decides about retries. The transport retries the others. */
export interface Attempt {
  /** Called just before each transmission. If it returns false, the request fails without reaching the server. */
  readonly isWanted?: () => boolean;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface UpstreamListener {
  readonly onLine: (line: string, messages: readonly Message[] | undefined) => Promise<void>;
  readonly onFailure: (message: Message, error: UpstreamError) => void;
}

/** The transport to the MCP server behind the proxy. */
export interface Upstream {
  /** True if the server can be unavailable while the proxy runs. */
  readonly isRemote: boolean;
  /** Passes the server's messages to the listener, and settles when no more can arrive. */
  listen(listener: UpstreamListener): Promise<void>;
  /** Sends a line that contains `messages`, and resolves when the transport can accept another. Never rejects. */
  send(line: string, messages: readonly Message[], attempt?: Attempt): Promise<void>;
  close(): Promise<void>;
}

/** Returns the transport to a server's standard input and output. `close` must end the server's output. */
export function stdioUpstream(stdin: Writable, stdout: Readable, close: () => Promise<void>): Upstream {
  // A write fails if the server has exited, which `listen` reports.
  stdin.on('error', () => undefined);
  return {
    isRemote: false,
    async listen({ onLine }) {
      for await (const line of linesOf(stdout)) await onLine(line, messagesIn(line));
    },
    send: (line) => relayLine(stdin, line),
    close,
  };
}

interface OwnRequest {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: UpstreamError) => void;
}

/** The requests that the proxy itself sends. Their ids are random, so that no id of the host can collide with them. */
export class OwnRequests {
  /** The listeners for progress notifications, by progress token. */
  readonly progress = new Map<unknown, (params: Fields) => void>();
  private readonly pending = new Map<string | undefined, OwnRequest>();
  private readonly ending = new AbortController();
  /** Aborts when no more responses can arrive. */
  readonly ended = this.ending.signal;

  constructor(
    private readonly upstream: Upstream,
    readonly refusalCodes: readonly number[] = [],
  ) {
    setMaxListeners(0, this.ended);
  }

  get isRemote(): boolean {
    return this.upstream.isRemote;
  }

  /** Sends a request with the JSON text `params`. Rejects with an UpstreamError. */
  async request(method: string, params: string, attempt?: Attempt): Promise<Reply> {
    if (this.ended.aborted) throw new UpstreamError('the MCP server has stopped', false);
    const id = idOf(randomUUID());
    const line = `{"jsonrpc":"2.0","id":${id},"method":"${method}","params":${params}}`;
    return new Promise<Reply>((resolve, reject) => {
      this.pending.set(id, { resolve, reject });
      void this.upstream.send(line, messagesIn(line) ?? [], attempt);
    }).finally(() => this.pending.delete(id));
  }

  /** Handles a message from the server. Returns false if the message is for the host. */
  take({ method, id, params, text }: Message): boolean {
    const onProgress = method === PROGRESS ? this.progress.get(params['progressToken']) : undefined;
    const request = method === undefined ? this.pending.get(id) : undefined;
    onProgress?.(params);
    request?.resolve(replyIn(text));
    return onProgress !== undefined || request !== undefined;
  }

  /** Rejects a request. Returns false if the request came from the host. */
  fail({ id }: Message, error: UpstreamError): boolean {
    this.pending.get(id)?.reject(error);
    return this.pending.has(id);
  }

  end(): void {
    this.ending.abort();
    const error = new UpstreamError('the MCP server stopped before it responded', true);
    for (const { reject } of this.pending.values()) reject(error);
  }
}
