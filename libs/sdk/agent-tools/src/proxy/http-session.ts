import { randomUUID } from 'node:crypto';
import { connectionError, StatusError } from './http-errors';
import { type HeaderValues } from './http-headers';
import { fieldsOf, idOf, type Message, messagesIn, METHOD_NOT_FOUND } from './json-rpc';
import { UpstreamError } from './upstream';

export const INITIALIZED = 'notifications/initialized';

const messagesOf = ({ texts }: StatusError): readonly Message[] => texts.flatMap((text) => messagesIn(text) ?? []);

const maySignalLoss = ({ status, texts }: StatusError): boolean =>
  [400, 404, 410].includes(status) || ([401, 403, 422, 500, 503].includes(status) && /session/i.test(texts.join()));

/** The session with an HTTP server. The host's transport has no sessions, so the proxy renews it for the host. */
export class HttpSession {
  /** Each session has its own object. */
  headers: HeaderValues = {};
  /** The messages that created the session's state, in their order. */
  private readonly setup = new Map<string, Message>();
  /** The part of `setup` that the new session has not yet received. */
  private unsent: Message[] = [];
  private renewal: Promise<void> | undefined;

  /** `post` sends a message whose response is not for the host. */
  constructor(private readonly post: (message: Message) => Promise<void>) {}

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
   * Resolves with true if the server refused a request because it does not know the session. MCP specifies status 404,
   * but many servers send 400, as for an invalid request. The session is then lost only if they also refuse a ping.
   */
  async isLost(used: HeaderValues, request: Message, refusal: StatusError): Promise<boolean> {
    if (!this.isInitialized || !maySignalLoss(refusal)) return false;
    const isAnswered = messagesOf(refusal).some(({ id }) => id === request.id);
    if (used !== this.headers || (refusal.status === 404 && 'mcp-session-id' in used && !isAnswered)) return true;
    try {
      for (const ping of messagesIn(`{"jsonrpc":"2.0","id":"${randomUUID()}","method":"ping"}`) ?? [])
        await this.post(ping);
      return false;
    } catch (thrown) {
      if (thrown instanceof StatusError && thrown.status === refusal.status)
        return !messagesOf(thrown).some(({ fields }) => fieldsOf(fields['error'])['code'] === METHOD_NOT_FOUND);
      const failure = connectionError(thrown);
      if (failure.isTransient) throw new UpstreamError(failure.message, refusal.mayHaveRun, failure);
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
