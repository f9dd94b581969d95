import { type IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { aborted } from '@concordat/tooling';
import {
  connectionError,
  exchange,
  isEventStream,
  isSuccess,
  statusError,
  type StreamPosition,
  textsOf,
} from './http-exchange';
import { RequestHeaders } from './http-headers';
import { CANCELLED, fieldsOf, idOf, isRequest, type Message, messagesIn, statedVersion } from './json-rpc';
import { type Upstream, UpstreamError, type UpstreamListener } from './upstream';

type Headers = Readonly<Record<string, string>>;

/** One POST request, until all JSON-RPC requests in it have a response. */
interface Post {
  readonly line: string;
  readonly first: Message;
  readonly unanswered: Map<string | undefined, Message>;
  readonly stop: AbortController;
  /** True if the message is repeated for a new session. The host already has its response. */
  readonly isReplay: boolean;
}

const INITIALIZED = 'notifications/initialized';
const RETRY_MS = 1000;
const RESUME_FAILURES_MAX = 3;
const CLOSE_MS = 1000;

/** The Streamable HTTP transport. */
export class HttpUpstream implements Upstream {
  private listener: UpstreamListener | undefined;
  private readonly requestHeaders = new RequestHeaders();
  private session: Headers = {};
  /** The messages that created the session's state, in their order. */
  private readonly setup = new Map<string, Message>();
  private isExpired = false;
  private renewal: Promise<void> | undefined;
  /** Later messages wait for the handshake, because separate HTTP requests can overtake each other. */
  private handshake: Promise<void> | undefined;
  private readonly posts = new Set<Post>();
  private notifications = new AbortController();
  private readonly closed = new AbortController();

  constructor(
    private readonly url: URL,
    private readonly headers: Headers,
  ) {}

  listen(listener: UpstreamListener): Promise<void> {
    this.listener = listener;
    return aborted(this.closed.signal);
  }

  send(line: string, messages: readonly Message[]): Promise<void> {
    const [first] = messages;
    if (first === undefined || (first.method === CANCELLED && this.cancel(first))) return Promise.resolve();
    const post = this.createPost(line, first, messages);
    const sent = this.postInSession(post).catch((thrown: unknown) => {
      if (post.stop.signal.aborted) return;
      for (const message of messages.some(isRequest) ? post.unanswered.values() : messages)
        this.listener?.onFailure(message, connectionError(thrown));
    });
    void sent.then(() => this.posts.delete(post));
    if (first.method === 'initialize' || first.method === INITIALIZED) this.handshake = sent;
    return Promise.resolve();
  }

  async close(): Promise<void> {
    this.closed.abort();
    this.notifications.abort();
    for (const { stop } of this.posts) stop.abort();
    if (!('mcp-session-id' in this.session)) return;
    // If this request fails, the session expires by itself.
    (await this.request('DELETE', this.session, AbortSignal.timeout(CLOSE_MS)).catch(() => undefined))?.destroy();
  }

  private createPost(line: string, first: Message, messages: readonly Message[], isReplay = false): Post {
    const unanswered = new Map(messages.filter(isRequest).map((request) => [request.id, request]));
    const post = { line, first, unanswered, stop: new AbortController(), isReplay };
    this.posts.add(post);
    return post;
  }

  /** Closes the stream of a cancelled request. Returns true if that is the cancellation, as since MCP 2026-07-28. */
  private cancel({ params }: Message): boolean {
    const post = [...this.posts].find(({ unanswered }) => unanswered.delete(idOf(params['requestId'])));
    if (post?.unanswered.size === 0) post.stop.abort();
    return !this.setup.has('initialize') && (post === undefined || statedVersion(post.first) !== undefined);
  }

  private request(method: string, own: Headers, signal: AbortSignal, body?: string): Promise<IncomingMessage> {
    const headers = { ...this.headers, accept: 'application/json, text/event-stream', ...own };
    return exchange(this.url, { method, headers, signal }, body);
  }

  private post({ line, first, stop }: Post): Promise<IncomingMessage> {
    const session = first.method === 'initialize' ? {} : this.session;
    const headers = { ...session, ...this.requestHeaders.of(first), 'content-type': 'application/json' };
    return this.request('POST', headers, stop.signal, line);
  }

  /** Status 404 means that the session has expired and the message was not processed. Nothing else is sent twice. */
  private async postInSession(post: Post): Promise<void> {
    const isResponse = post.first.method === undefined;
    for (let mayRepeat = isRequest(post.first); ; mayRepeat = false) {
      if (!isResponse) await this.handshake;
      if (this.isExpired && !isResponse)
        await (this.renewal ??= this.renew().finally(() => (this.renewal = undefined)));
      const { session } = this;
      const response = await this.post(post);
      const isExpired = response.statusCode === 404 && 'mcp-session-id' in session;
      if (!isExpired || !mayRepeat || post.first.method === 'initialize') return this.receive(post, response);
      response.destroy();
      if (this.session === session) this.isExpired = true;
    }
  }

  /** Starts a new session on behalf of the host, whose transport has no sessions. */
  private async renew(): Promise<void> {
    for (const message of [...this.setup.values()]) {
      const post = this.createPost(message.text, message, [message], true);
      try {
        await this.receive(post, await this.post(post));
      } catch (thrown) {
        throw new UpstreamError(`the expired session cannot be renewed: ${connectionError(thrown).message}`, false);
      } finally {
        this.posts.delete(post);
      }
    }
    this.isExpired = false;
  }

  private remember(message: Message): void {
    const { method, params } = message;
    if (method === 'initialize' || method === INITIALIZED || method === 'logging/setLevel')
      this.setup.set(method, message);
    if (method === 'resources/subscribe') this.setup.set(idOf(params['uri']), message);
    if (method === 'resources/unsubscribe') this.setup.delete(idOf(params['uri']));
  }

  private async receive(post: Post, response: IncomingMessage): Promise<void> {
    const position: StreamPosition = { retryMs: RETRY_MS };
    if (!isSuccess(response)) {
      // A refusal may contain the JSON-RPC error. A status of 500 or more may come from a gateway, while the tool runs.
      const error = statusError(response);
      if (error.mayHaveRun || post.isReplay || post.unanswered.size === 0) response.destroy();
      else if (await this.relay(response, position, post)) return;
      throw error;
    }
    const id = response.headers['mcp-session-id'];
    if (post.first.method === 'initialize') this.session = typeof id === 'string' ? { 'mcp-session-id': id } : {};
    if (post.first.method === INITIALIZED) void this.followNotifications();
    this.remember(post.first);
    if (post.unanswered.size === 0) response.resume();
    else await this.readResponses(post, response, position);
  }

  /** Relays a response stream, and resumes it after an interruption if its events have ids. */
  private async readResponses(post: Post, first: IncomingMessage, position: StreamPosition): Promise<void> {
    const { signal } = post.stop;
    const { session } = this;
    let failure = new UpstreamError('the MCP server ended its HTTP response without a result', true);
    for (let next = Promise.resolve(first), failures = 0; ; next = this.openStream(session, position, signal)) {
      try {
        if (await this.relay(await next, position, post)) return;
        failures = 0;
      } catch (thrown) {
        failure = new UpstreamError(connectionError(thrown).message, true);
        failures++;
      }
      if (post.unanswered.size === 0) return;
      if (position.lastEventId === undefined || failures > RESUME_FAILURES_MAX) throw failure;
      await pause(position.retryMs, undefined, { signal });
    }
  }

  private async openStream(
    session: Headers,
    { lastEventId }: StreamPosition,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const headers = lastEventId === undefined ? session : { ...session, 'last-event-id': lastEventId };
    const response = await this.request('GET', headers, signal);
    if (isSuccess(response) && isEventStream(response)) return response;
    response.destroy();
    // Status 409 means that the server has not yet noticed the end of the previous stream.
    const { statusCode = 0 } = response;
    throw Object.assign(statusError(response), { isFinal: statusCode < 500 && ![409, 429].includes(statusCode) });
  }

  /** Relays the messages that belong to no request, until the session ends or the server refuses such a stream. */
  private async followNotifications(): Promise<void> {
    this.notifications.abort();
    const { signal } = (this.notifications = new AbortController());
    const position: StreamPosition = { retryMs: RETRY_MS };
    while (!signal.aborted && !this.closed.signal.aborted) {
      try {
        await this.relay(await this.openStream(this.session, position, signal), position);
      } catch (thrown) {
        if (fieldsOf(thrown)['isFinal'] === true) return;
      }
      await pause(position.retryMs, undefined, { ref: false });
    }
  }

  /** Passes a response's messages to the listener. Resolves with true when all requests of `post` have a response. */
  private async relay(response: IncomingMessage, position: StreamPosition, post?: Post): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    for await (const text of textsOf(response, position)) {
      const messages = messagesIn(text) ?? [];
      const hasResponse = messages.filter((message) => post && this.takeResponse(post, message)).length > 0;
      const isForHost = hasResponse ? post?.isReplay === false : isSuccess(response) && messages.length > 0;
      if (isForHost) await this.listener?.onLine(text, messages);
      // The connection can be reused if the server ends the stream now, which it does not have to do.
      if (post?.unanswered.size === 0) timer ??= setTimeout(() => response.destroy(), CLOSE_MS).unref();
    }
    clearTimeout(timer);
    return post?.unanswered.size === 0;
  }

  private takeResponse({ unanswered }: Post, { id, method, fields }: Message): boolean {
    const request = method === undefined ? unanswered.get(id) : undefined;
    const result = fieldsOf(fields['result']);
    const version = result['protocolVersion'];
    if (request?.method === 'tools/list') this.requestHeaders.learnTools(result);
    if (request?.method === 'initialize' && typeof version === 'string')
      this.session = { ...this.session, 'mcp-protocol-version': version };
    return request !== undefined && unanswered.delete(id);
  }
}
