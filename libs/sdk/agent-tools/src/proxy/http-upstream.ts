import { type IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { aborted } from '@concordat/tooling';
import { Backoff, OUTAGE_MS } from './backoff';
import { HttpEndpoint } from './http-endpoint';
import { connectionError, StatusError } from './http-errors';
import { isEventStream, type StreamPosition, textsOf } from './http-exchange';
import { type HeaderValues, RequestHeaders } from './http-headers';
import { HttpSession, INITIALIZED } from './http-session';
import { CANCELLED, fieldsOf, idOf, isRequest, type Message, messagesIn, statedVersion } from './json-rpc';
import { type Attempt, RESPONSE_MS, type Upstream, UpstreamError, type UpstreamListener } from './upstream';

/** One POST request, until all JSON-RPC requests in it have a response. */
interface Post {
  readonly line: string;
  readonly first: Message;
  readonly unanswered: Map<string | undefined, Message>;
  readonly stop: AbortController;
  readonly isRepeatable: boolean;
  readonly attempt: Attempt | undefined;
  /** True if the message checks or renews the session, so that the listener expects no response. */
  readonly isInternal: boolean;
}

/** The methods that do no harm if the server processes them twice. */
const REPEATABLE =
  /^(initialize|notifications\/initialized|ping|server\/discover|(tools|prompts|resources(\/templates)?|tasks)\/list|resources\/read|prompts\/get|tasks\/(get|result))$/;
const RETRIES_MS = 10_000;
const RETRY_MS = 1000;
const RESUME_FAILURES_MAX = 3;
const CLOSE_MS = 1000;

const createPost = (line: string, first: Message, messages: readonly Message[], attempt?: Attempt): Post => ({
  line,
  first,
  attempt,
  unanswered: new Map(messages.filter(isRequest).map((request) => [request.id, request])),
  stop: new AbortController(),
  isRepeatable: messages.every(({ method }) => typeof method === 'string' && REPEATABLE.test(method)),
  isInternal: false,
});

/** The Streamable HTTP transport. */
export class HttpUpstream implements Upstream {
  readonly isRemote = true;
  private listener: UpstreamListener | undefined;
  private readonly requestHeaders = new RequestHeaders();
  private readonly endpoint: HttpEndpoint;
  private readonly session = new HttpSession((message) => this.postInternal(message));
  /** Later messages wait for the handshake, because separate HTTP requests can overtake each other. */
  private handshake: Promise<void> | undefined;
  private readonly posts = new Set<Post>();
  private notifications = new AbortController();
  private readonly closed = new AbortController();

  constructor(url: URL, headers: HeaderValues, authFile?: string) {
    this.endpoint = new HttpEndpoint(url, headers, authFile);
  }

  listen(listener: UpstreamListener): Promise<void> {
    this.listener = listener;
    return aborted(this.closed.signal);
  }

  send(line: string, messages: readonly Message[], attempt?: Attempt): Promise<void> {
    const [first] = messages;
    if (first === undefined || (first.method === CANCELLED && this.cancel(first))) return Promise.resolve();
    const post = createPost(line, first, messages, attempt);
    const sent = this.track(post, this.postWithRetries(post)).catch((thrown: unknown) => {
      if (this.closed.signal.aborted) return;
      for (const message of messages.some(isRequest) ? post.unanswered.values() : messages)
        this.listener?.onFailure(message, connectionError(thrown));
    });
    if (first.method === 'initialize' || first.method === INITIALIZED) this.handshake = sent;
    return Promise.resolve();
  }

  async close(): Promise<void> {
    this.closed.abort();
    this.notifications.abort();
    for (const { stop } of this.posts) stop.abort();
    const { headers } = this.session;
    if (!('mcp-session-id' in headers)) return;
    const request = { method: 'DELETE', headers, signal: AbortSignal.timeout(CLOSE_MS), isRepeatable: true } as const;
    // If this request fails, the session expires by itself.
    (await this.endpoint.request(request).catch(() => undefined))?.destroy();
  }

  /** Waits for the work on a post, until the post is cancelled or times out. */
  private async track(post: Post, work: Promise<void>): Promise<void> {
    const { timeoutMs, signal } = post.attempt ?? {};
    const stop = (): void => post.stop.abort();
    const timer = timeoutMs === undefined ? undefined : setTimeout(stop, timeoutMs);
    const stopped = aborted(post.stop.signal).then(() => {
      throw new UpstreamError('the MCP server did not respond in time', true, { isTransient: true });
    });
    signal?.addEventListener('abort', stop);
    this.posts.add(post);
    if (this.closed.signal.aborted || signal?.aborted) stop();
    try {
      await Promise.race([stopped, work]);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', stop);
      this.posts.delete(post);
    }
  }

  /** Closes the stream of a cancelled request. Returns true if that is the cancellation, as since MCP 2026-07-28. */
  private cancel({ params }: Message): boolean {
    const post = [...this.posts].find(({ unanswered }) => unanswered.delete(idOf(params['requestId'])));
    if (post?.unanswered.size === 0) post.stop.abort();
    return !this.session.isInitialized && (post === undefined || statedVersion(post.first) !== undefined);
  }

  private async postWithRetries(post: Post): Promise<void> {
    const { first, attempt, stop } = post;
    const backoff = new Backoff(RETRIES_MS);
    if (first.method !== undefined) await this.handshake;
    // A later session needs this notification, also if the current session does not receive it.
    if (first.method === INITIALIZED && this.session.isInitialized) this.session.remember(first);
    try {
      for (;;) {
        const failure = await this.postInSession(post).then(() => undefined, connectionError);
        if (failure === undefined) return;
        const isSafe = post.isRepeatable || !failure.mayHaveRun;
        if (attempt !== undefined || !failure.isTransient || !isSafe) throw failure;
        await backoff.wait(failure, stop.signal);
      }
    } catch (thrown) {
      // A refusal may contain the JSON-RPC error. If it denies access, it must not become the outcome of a ticket.
      if (!(thrown instanceof StatusError) || thrown.mayHaveRun || (thrown.deniesAccess && attempt !== undefined))
        throw thrown;
      for (const text of thrown.texts) await this.relayText(text, post, false);
      throw thrown;
    }
  }

  /** Sends a request once more in a new session, if the server refuses it because it does not know the old one. */
  private async postInSession(post: Post): Promise<void> {
    const { session } = this;
    const { first } = post;
    for (let isRenewed = false; ; isRenewed = true) {
      if (first.method !== undefined) await session.ready();
      const used = session.headers;
      try {
        await this.post(post);
        return;
      } catch (thrown) {
        const mayBeLost = thrown instanceof StatusError && isRequest(first) && first.method !== 'initialize';
        if (!mayBeLost || !(await session.isLost(used, first, thrown))) throw thrown;
        if (isRenewed) throw new UpstreamError(thrown.message, thrown.mayHaveRun, thrown);
        session.expire(used);
        // The server may have lost the session during the run.
        if (thrown.mayHaveRun && !post.isRepeatable) throw thrown;
      }
    }
  }

  private postInternal(message: Message): Promise<void> {
    const post = { ...createPost(message.text, message, [message], { timeoutMs: RESPONSE_MS }), isInternal: true };
    return this.track(post, this.post(post));
  }

  private async post(post: Post): Promise<void> {
    const { session, endpoint } = this;
    const { line: body, first, stop, attempt, isRepeatable } = post;
    const used = first.method === 'initialize' ? {} : session.headers;
    const headers = { ...used, ...this.requestHeaders.of(first), 'content-type': 'application/json' };
    const response = await endpoint.request({
      method: 'POST',
      headers,
      body,
      signal: stop.signal,
      attempt,
      isRepeatable,
    });
    const id = response.headers['mcp-session-id'];
    if (first.method === 'initialize') session.headers = typeof id === 'string' ? { 'mcp-session-id': id } : {};
    if (first.method === INITIALIZED) void this.followNotifications();
    session.remember(first);
    if (post.unanswered.size === 0) response.resume();
    else await this.readResponses(post, response, { retryMs: RETRY_MS });
  }

  /** Relays a response stream, and resumes it after an interruption if its events have ids. */
  private async readResponses(post: Post, first: IncomingMessage, position: StreamPosition): Promise<void> {
    const { signal } = post.stop;
    const session = this.session.headers;
    let denials = new Backoff(OUTAGE_MS);
    let failure = new UpstreamError('the MCP server ended its HTTP response without a result', true);
    for (let next = Promise.resolve(first), failures = 0; ; next = this.openStream(session, position, signal)) {
      try {
        if (await this.relay(await next, position, post)) return;
        failures = 0;
        denials = new Backoff(OUTAGE_MS);
      } catch (thrown) {
        // The server has accepted the request, so a refusal of the resumed stream proves nothing.
        const cause = connectionError(thrown);
        failure = new UpstreamError(cause.message, true, cause);
        if (cause instanceof StatusError && (cause.retryAfterMs > 0 || (cause.deniesAccess && cause.isTransient)))
          await denials.wait(failure, signal);
        else failures++;
      }
      if (post.unanswered.size === 0) return;
      if (position.lastEventId === undefined || failures > RESUME_FAILURES_MAX) throw failure;
      await pause(position.retryMs, undefined, { signal });
    }
  }

  private async openStream(
    session: HeaderValues,
    { lastEventId }: StreamPosition,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const headers = lastEventId === undefined ? session : { ...session, 'last-event-id': lastEventId };
    const response = await this.endpoint.request({ method: 'GET', headers, signal, isRepeatable: true });
    if (isEventStream(response)) return response;
    response.destroy();
    throw new StatusError(response, { advice: 'the response is not an event stream' });
  }

  /** Relays the messages that belong to no request, until the session ends or the server refuses such a stream. */
  private async followNotifications(): Promise<void> {
    this.notifications.abort();
    const { signal } = (this.notifications = new AbortController());
    const position: StreamPosition = { retryMs: RETRY_MS };
    let backoff = new Backoff();
    while (!signal.aborted && !this.closed.signal.aborted) {
      let delayMs = 0;
      try {
        const stream = await this.openStream(this.session.headers, position, signal);
        backoff = new Backoff();
        await this.relay(stream, position);
      } catch (thrown) {
        // Status 409 means that the server has not yet noticed the end of the previous stream.
        if (thrown instanceof StatusError && !thrown.isTransient && thrown.status < 500 && thrown.status !== 409)
          return;
        delayMs = backoff.nextMs(connectionError(thrown));
      }
      await pause(Math.max(position.retryMs, delayMs), undefined, { ref: false });
    }
  }

  /** Passes a response's messages to the listener. Resolves with true when all requests of `post` have a response. */
  private async relay(response: IncomingMessage, position: StreamPosition, post?: Post): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    for await (const text of textsOf(response, position)) {
      await this.relayText(text, post, true);
      // The connection can be reused if the server ends the stream now, which it does not have to do.
      if (post?.unanswered.size === 0) timer ??= setTimeout(() => response.destroy(), CLOSE_MS).unref();
    }
    clearTimeout(timer);
    return post?.unanswered.size === 0;
  }

  private async relayText(text: string, post: Post | undefined, isSuccess: boolean): Promise<void> {
    const messages = messagesIn(text) ?? [];
    const hasResponse = messages.filter((message) => post && this.takeResponse(post, message)).length > 0;
    const isForListener = hasResponse ? post?.isInternal === false : isSuccess && messages.length > 0;
    if (isForListener) await this.listener?.onLine(text, messages);
  }

  private takeResponse({ unanswered }: Post, { id, method, fields }: Message): boolean {
    const request = method === undefined ? unanswered.get(id) : undefined;
    const result = fieldsOf(fields['result']);
    const version = result['protocolVersion'];
    if (request?.method === 'tools/list') this.requestHeaders.learnTools(result);
    if (request?.method === 'initialize' && typeof version === 'string')
      this.session.headers = { ...this.session.headers, 'mcp-protocol-version': version };
    return request !== undefined && unanswered.delete(id);
  }
}
