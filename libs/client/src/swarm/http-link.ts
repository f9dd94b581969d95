import { httpCall, type HttpCall, routeOf } from '@concordat/api/routes';
import { bareToken, bearerProtocol, toBase64Url, writeJson } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { parseTold } from '../told-texts';
import { UnreachableError } from './errors';
import { type ClientVerb, invalidField, type LinkOptions, type SwarmLink } from './link';
import type { OpenSocket, SocketLike } from './live-frames';
import type { FetchAnswer } from './local-fetch';
import { memberAddress } from './member-address';

type Question = Readonly<Record<string, unknown>>;

/** Answers of a member that cannot help now, where another one may. */
const ASK_ANOTHER: ReadonlySet<number> = new Set([502, 503, 504]);
/** Refusals of a member that has taken nothing. */
const NOT_TAKEN: ReadonlySet<string> = new Set(['NO_QUORUM', 'NOT_A_MEMBER', 'LEAVING']);

/** True where the question cannot have reached anybody who acts on it. */
function wasNotTaken(thrown: unknown): boolean {
  if (thrown instanceof RefusedRequest) return NOT_TAKEN.has(thrown.code);
  return ((thrown as Error).cause as { readonly code?: unknown } | undefined)?.code === 'ECONNREFUSED';
}

/** Members over HTTP: the first address that answers is kept, until it fails. */
export class HttpLink implements SwarmLink {
  private current = 0;
  private readonly servers: readonly string[];
  private readonly token: string | undefined;

  /** Addresses such as `http://127.0.0.1:8002`, at least one. Throws a TypeError for what is none, and for a token that can be none. */
  constructor(
    servers: readonly string[],
    private readonly openSocket: OpenSocket,
    token?: string,
    private readonly fetchAnswer: FetchAnswer = (url, init) => fetch(url, init),
  ) {
    this.servers = servers.map(memberAddress);
    this.token = token === undefined ? undefined : bareToken(token);
  }

  async ask(verb: ClientVerb, question: Question, { timeoutMs, signal, headers }: LinkOptions): Promise<unknown> {
    const deadline = AbortSignal.timeout(timeoutMs);
    const either = signal === undefined ? deadline : AbortSignal.any([deadline, signal]);
    const route = routeOf(verb, question);
    const { envelope } = question;
    const call = httpCall(
      route,
      envelope instanceof Uint8Array ? { ...question, envelope: toBase64Url(envelope) } : question,
      invalidField,
    );
    // It would be done twice if two members took it.
    const isOnce = call.body !== undefined && route.idempotent !== true;
    let failure: unknown;
    for (let tries = 0; tries < this.servers.length; tries++) {
      const tried = this.current;
      const server = this.servers[tried % this.servers.length] ?? '';
      try {
        return await this.send(server, verb, call, either, headers);
      } catch (thrown) {
        signal?.throwIfAborted();
        if (thrown instanceof RefusedRequest && !ASK_ANOTHER.has(thrown.status)) throw thrown;
        this.leave(tried);
        if (deadline.aborted) throw new UnreachableError(`${server} did not answer within ${String(timeoutMs)} ms`);
        failure = thrown;
        if (isOnce && !wasNotTaken(thrown)) break;
      }
    }
    if (failure instanceof RefusedRequest) throw failure;
    throw new UnreachableError(`nobody answers at ${this.servers.join(', ')}`, { cause: failure });
  }

  next(): void {
    this.leave(this.current);
  }

  open(name: string, fields: Readonly<Record<string, string>>): SocketLike {
    const server = this.servers[this.current % this.servers.length] ?? '';
    const protocols = ['concordat.v1', ...(this.token === undefined ? [] : [bearerProtocol(this.token)])];
    const { path } = httpCall({ http: 'GET /ws/{name}' }, { ...fields, name });
    return this.openSocket(`${server.replace(/^http/, 'ws')}${path}`, protocols);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Whoever finds a member wanting has all go on at the next one, once. */
  private leave(tried: number): void {
    if (this.current === tried) this.current++;
  }

  private async send(
    server: string,
    verb: ClientVerb,
    { path, body }: HttpCall,
    signal: AbortSignal,
    own: LinkOptions['headers'],
  ): Promise<unknown> {
    const headers = { ...own, ...(this.token !== undefined && { authorization: `Bearer ${this.token}` }) };
    const posted =
      body === undefined
        ? { headers }
        : { method: 'POST', headers: { ...headers, 'content-type': 'application/json' }, body: writeJson(body) };
    const response = await this.fetchAnswer(`${server}${path}`, { ...posted, signal });
    const answer: unknown = await response
      .text()
      .then(parseTold)
      .catch(() => undefined);
    if (response.ok) {
      if (answer === undefined) throw new UnreachableError(`${server} broke off in the middle of its answer`);
      return answer;
    }
    const { error } = (answer ?? {}) as { readonly error?: { readonly code?: unknown; readonly message?: unknown } };
    const code = typeof error?.code === 'string' ? error.code : '';
    const message = typeof error?.message === 'string' ? error.message : `HTTP ${String(response.status)}`;
    throw new RefusedRequest(response.status, code, `${verb}: ${message}`, message);
  }
}
