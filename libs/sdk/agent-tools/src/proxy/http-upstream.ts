import { type IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { aborted } from '@concordat/tooling';
import { Backoff, OUTAGE_MS } from './backoff';
import { type EndpointOptions, HttpEndpoint } from './http-endpoint';
import { connectionError, SessionError, StatusError } from './http-errors';
import { isEventStream, type StreamPosition, textsOf } from './http-exchange';
import { type HeaderValues, RequestHeaders } from './http-headers';
import { carriesResponse, createPost, type Post } from './http-post';
import { hintsAtLoss, HttpSession, INITIALIZED, isRefusedForSession } from './http-session';
import { CANCELLED, fieldsOf, idOf, isRequest, type Message, messagesIn, statedVersion } from './json-rpc';
import { type Attempt, RESPONSE_MS, type Upstream, UpstreamError, type UpstreamListener } from './upstream';

const RETRIES_MS = 10_000;
const RETRY_MS = 1000;
const RESUME_FAILURES_MAX = 3;
const CLOSE_MS = 1000;

/** The Streamable HTTP transport. */
export class HttpUpstream implements Upstream {
  readonly isRemote = true;
  private listener: UpstreamListener | undefined;
  private readonly requestHeaders = new RequestHeaders();
  private readonly endpoint: HttpEndpoint;
  private readonly session = new HttpSession((message, session) => this.postInternal(message, session));
  /** Later messages wait for the handshake, because separate HTTP requests can overtake each other. */
  private handshake: Promise<void> | undefined;
  private readonly posts = new Set<Post>();
  private notifications = new AbortController();
  private readonly closed = new AbortController();

  constructor(url: URL, headers: HeaderValues, options: EndpointOptions = {}) {
    this.endpoint = new HttpEndpoint(url, headers, options);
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
      if (thrown instanceof StatusError && carriesResponse(thrown, post))
        for (const text of thrown.texts) await this.relayText(text, messagesIn(text) ?? [], post, false);
      throw thrown;
    }
  }

  /** Opens a new session if the server has lost the old one, and then sends the request once more if that is safe. */
  private async postInSession(post: Post): Promise<void> {
    const { session } = this;
    const { first } = post;
    for (let isRenewed = false; ; isRenewed = true) {
      if (first.method !== undefined) await session.ready();
      const used = session.headers;
      try {
        await this.post(post, used);
        return;
      } catch (thrown) {
        const mayBeLost = thrown instanceof StatusError && isRequest(first) && first.method !== 'initialize';
        const isOutdated = post.isRepeatable && used !== session.headers;
        if (!mayBeLost || !(isOutdated || (await session.isLost(used, first, thrown)))) throw thrown;
        const mayHaveRun = thrown.mayHaveRun && !isRefusedForSession(used, thrown);
        if (!isRenewed) session.expire(used);
        if (isRenewed || (mayHaveRun && !post.isRepeatable))
          throw new UpstreamError(
            `the MCP server has lost the session (HTTP status ${thrown.status})`,
            mayHaveRun,
            thrown,
          );
      }
    }
  }

  private postInternal(message: Message, session = this.session.headers): Promise<void> {
    const post = { ...createPost(message.text, message, [message], { timeoutMs: RESPONSE_MS }), isInternal: true };
    return this.track(post, this.post(post, session));
  }

  private async post(post: Post, sessionHeaders: HeaderValues): Promise<void> {
    const { session, endpoint } = this;
    const { line: body, first, stop, attempt, isRepeatable } = post;
    const used = first.method === 'initialize' ? {} : sessionHeaders;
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
        const response = await next;
        if (await this.relay(response, position, post, response === first ? this.endpoint.refusalCodes : [])) return;
        failures = 0;
        denials = new Backoff(OUTAGE_MS);
      } catch (thrown) {
        if (thrown instanceof SessionError) throw thrown;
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

  /**
   * Passes a response's messages to the listener. Resolves with true when all requests of `post` have a response.
   * A resumed stream has no `refusalCodes`, because the server has accepted its request.
   */
  private async relay(
    response: IncomingMessage,
    position: StreamPosition,
    post?: Post,
    refusalCodes: readonly number[] = [],
  ): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    for await (const text of textsOf(response, position)) {
      const messages = messagesIn(text) ?? [];
      if (post !== undefined && this.mayShowLoss(messages, post)) throw new SessionError(response, text, refusalCodes);
      await this.relayText(text, messages, post, true);
      // The connection can be reused if the server ends the stream now, which it does not have to do.
      if (post?.unanswered.size === 0) timer ??= setTimeout(() => response.destroy(), CLOSE_MS).unref();
    }
    clearTimeout(timer);
    return post?.unanswered.size === 0;
  }

  private mayShowLoss(messages: readonly Message[], { first, unanswered }: Post): boolean {
    const isInSession = this.session.isInitialized && first.method !== 'initialize' && unanswered.has(first.id);
    return isInSession && messages.some((message) => hintsAtLoss(message, first));
  }

  private async relayText(
    text: string,
    messages: readonly Message[],
    post: Post | undefined,
    isSuccess: boolean,
  ): Promise<void> {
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
