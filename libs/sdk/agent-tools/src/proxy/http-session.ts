import { randomUUID } from 'node:crypto';
import { connectionError, errorIn, StatusError } from './http-errors';
import { type HeaderValues } from './http-headers';
import { idOf, INVALID_REQUEST, type Message, messagesIn, METHOD_NOT_FOUND } from './json-rpc';
import { UpstreamError } from './upstream';

export const INITIALIZED = 'notifications/initialized';

/** MCP specifies status 404 for a lost session. Many servers send the other statuses instead. */
const LOSS_STATUSES = [400, 404, 410];
/** These statuses may show a lost session if their text mentions it. */
const WORDED_LOSS_STATUSES = [401, 403, 422, 500, 503];
/** The Python and Java SDKs call a request in an uninitialized session invalid. */
const LOSS_HINT = /session|initiali[sz]|not connected|invalid request/i;
/** A tool may have sessions of its own, so these match only the first clause of a message, if that names none. */
const LOSS_MESSAGES = [
  /^(bad request: )?(mcp )?session( id)? (not found|(has )?expired|(has been )?terminated)($|[.,:;])/i,
  /^(bad request: )?(no valid|invalid|unknown|(invalid or )?expired) (mcp )?session( id)?( provided)?($|[.,:;])/i,
  /^(bad request: )?(server|session) not initialized($|[.,:;])/i,
];

/** Returns true if a message in a successful HTTP response is an error for `request` that may concern the session. */
export const hintsAtLoss = (message: Message, request: Message): boolean =>
  message.method === undefined &&
  [request.id, 'null', undefined].includes(message.id) &&
  LOSS_HINT.test(JSON.stringify(message.fields['error'] ?? ''));

const maySignalLoss = ({ status, texts }: StatusError): boolean =>
  status < 300 ||
  LOSS_STATUSES.includes(status) ||
  (WORDED_LOSS_STATUSES.includes(status) && /session/i.test(texts.join()));

/** Returns true if a response states the loss so clearly that no check is needed. */
function statesLoss(used: HeaderValues, request: Message, { status, texts, messages }: StatusError): boolean {
  // A gateway may pass on the 404 of a service that the tool has called, and that has sessions too.
  const isOfTransport = messages.some(({ id, fields }) => 'jsonrpc' in fields && id !== request.id);
  if (status === 404) return 'mcp-session-id' in used && /session/i.test(texts.join()) && isOfTransport;
  // Some servers list their tools without a session. The codes from -32099 to -32000 belong to the server.
  const isOfServer = (code: number): boolean => code === INVALID_REQUEST || (code >= -32_099 && code <= -32_000);
  return (
    status < 300 &&
    messages
      .map(errorIn)
      .some(
        ({ code, message }) => isOfServer(Number(code)) && LOSS_MESSAGES.some((words) => words.test(String(message))),
      )
  );
}

/**
 * Returns true if the response that showed a lost session also shows that the server did not process the request.
 * After a success status or a server error, the session may have been lost during the run.
 */
export const isRefusedForSession = (used: HeaderValues, { status }: StatusError): boolean =>
  'mcp-session-id' in used && LOSS_STATUSES.includes(status);

/** The session with an HTTP server. The host's transport has no sessions, so the proxy renews it for the host. */
export class HttpSession {
  /** Each session has its own object. */
  headers: HeaderValues = {};
  /** The messages that created the session's state, in their order. */
  private readonly setup = new Map<string, Message>();
  /** The part of `setup` that the new session has not yet received. */
  private unsent: Message[] = [];
  private renewal: Promise<void> | undefined;

  /** `post` sends a message whose response is not for the host, by default in the current session. */
  constructor(private readonly post: (message: Message, session?: HeaderValues) => Promise<void>) {}

  get isInitialized(): boolean {
    return this.setup.has('initialize');
  }

  remember(message: Message): void {
    const { method, params } = message;
    if (method === 'initialize' || method === INITIALIZED || method === 'logging/setLevel')
      this.setup.set(method, message);
    if (method === 'resources/subscribe') this.setup.set(idOf(params['uri']), message);
    if (method === 'resources/unsubscribe') this.setup.delete(idOf(params['uri']));
  }

  /** Resolves when the session can be used, after a renewal if one is due. */
  async ready(): Promise<void> {
    if (this.unsent.length > 0) await (this.renewal ??= this.renew().finally(() => (this.renewal = undefined)));
  }

  /** Makes a renewal due, unless the session with the headers `used` has already been replaced. */
  expire(used: HeaderValues): void {
    if (used === this.headers && this.renewal === undefined) this.unsent = [...this.setup.values()];
  }

  /**
   * Resolves with true if the server does not know the session with the headers `used`. A response that may concern
   * only the request shows that if the server responds to a harmless request in the same way.
   */
  async isLost(used: HeaderValues, request: Message, failure: StatusError): Promise<boolean> {
    if (!this.isInitialized || !maySignalLoss(failure)) return false;
    if (statesLoss(used, request, failure)) return true;
    // A server that has put an uninitialized session in place of the lost one still responds to a ping.
    const method = failure.status < 300 ? 'tools/list' : 'ping';
    try {
      for (const check of messagesIn(`{"jsonrpc":"2.0","id":"${randomUUID()}","method":"${method}"}`) ?? [])
        await this.post(check, used);
      return false;
    } catch (thrown) {
      if (thrown instanceof StatusError && thrown.status === failure.status)
        return !thrown.messages.some((message) => errorIn(message)['code'] === METHOD_NOT_FOUND);
      const cause = connectionError(thrown);
      if (cause.isTransient && failure.status >= 300) throw new UpstreamError(cause.message, failure.mayHaveRun, cause);
      return false;
    }
  }

  /** An interrupted renewal continues later, because a server with a single session refuses a second `initialize`. */
  private async renew(): Promise<void> {
    for (const message of [...this.unsent]) {
      try {
        await this.post(message);
      } catch (thrown) {
        const failure = connectionError(thrown);
        const isFirst = message.method === 'initialize';
        // The refusal may have come from a gateway. The old session and its tasks then still exist.
        if (isFirst) this.unsent = [];
        if (isFirst || failure.isTransient || (failure instanceof StatusError && failure.status === 401))
          throw new UpstreamError(`the expired session cannot be renewed: ${failure.message}`, false, failure);
      }
      this.unsent.shift();
    }
  }
}
