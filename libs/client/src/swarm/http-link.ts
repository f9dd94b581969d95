import { httpCall, type HttpCall, routeOf } from '@concordat/api/routes';
import { bareToken, bearerProtocol, toBase64Url, writeJson } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { parseTold } from '../told-texts';
import { UnreachableError } from './errors';
import {
  addressesOf,
  type AskingOptions,
  type MemberAddress,
  type ClientVerb,
  invalidField,
  type LinkOptions,
  type SwarmLink,
} from './link';
import type { OpenSocket, SocketLike } from './live-frames';
import type { FetchText } from './local-fetch';
import { memberAddress } from './member-address';
import { Spread } from './spread';
import { onAbort, timerMs } from './waiting';

type Question = Readonly<Record<string, unknown>>;

/** Answers of a member that cannot help now, where another one may. */
const ASK_ANOTHER: ReadonlySet<number> = new Set([502, 503, 504]);
/** Refusals of a member that has taken nothing. */
const NOT_TAKEN: ReadonlySet<string> = new Set(['NO_QUORUM', 'NOT_A_MEMBER', 'LEAVING']);

/** True where the question cannot have reached anybody who acts on it. */
export function wasNotTaken(thrown: unknown): boolean {
  if (thrown instanceof RefusedRequest) return NOT_TAKEN.has(thrown.code);
  return ((thrown as Error).cause as { readonly code?: unknown } | undefined)?.code === 'ECONNREFUSED';
}

const PROBE_MS = 2_000;

/** A call on its way. */
interface Asked extends AskingOptions {
  readonly verb: ClientVerb;
  readonly call: HttpCall;
  readonly isOnce: boolean;
  /** By its time or its caller. */
  readonly ended: AbortSignal;
}

/** Not by `AbortSignal.timeout`, whose timer stays for all of its time: thousands of calls end in each second. */
async function within<T>({ timeoutMs, signal }: LinkOptions, work: (ended: AbortSignal) => Promise<T>): Promise<T> {
  signal?.throwIfAborted();
  const ended = new AbortController();
  const end = (): void => ended.abort();
  const timer = setTimeout(end, timerMs(timeoutMs));
  const forget = onAbort(signal, end);
  try {
    return await work(ended.signal);
  } finally {
    clearTimeout(timer);
    forget();
  }
}

/** Members over HTTP: the first address that answers is the usual one, until it fails. */
export class HttpLink implements SwarmLink {
  readonly isHttp = true;
  private current = 0;
  private readonly closed = new AbortController();
  private readonly spread: Spread;
  private readonly servers: readonly string[];
  private readonly token: string | undefined;

  /** Addresses such as `http://127.0.0.1:8002`, at least one. Throws a TypeError for what is none, and for a token that can be none. */
  constructor(
    servers: readonly string[],
    private readonly openSocket: OpenSocket,
    token?: string,
    private readonly fetchAnswer: FetchText = (url, init) => fetch(url, init),
  ) {
    this.servers = servers.map(memberAddress);
    this.spread = new Spread(this.servers, (server) => this.probe(server));
    this.token = token === undefined ? undefined : bareToken(token);
  }

  async ask(verb: ClientVerb, question: Question, options: AskingOptions): Promise<unknown> {
    const route = routeOf(verb, question);
    const { envelope } = question;
    const call = httpCall(
      route,
      envelope instanceof Uint8Array ? { ...question, envelope: toBase64Url(envelope) } : question,
      invalidField,
    );
    // It would be done twice if two members took it.
    const isOnce = call.body !== undefined && route.idempotent !== true;
    const asked = { ...options, verb, call, isOnce: isOnce || options.once === true };
    return within(options, (ended) => this.askInTurn({ ...asked, ended }));
  }

  next(): void {
    this.leave(this.current);
  }

  leaver(): () => void {
    const tried = this.current;
    return () => this.leave(tried);
  }

  addresses(): readonly MemberAddress[] {
    return addressesOf(this, this.servers.length, this.current);
  }

  open(name: string, fields: Readonly<Record<string, string>>): SocketLike {
    const protocols = ['concordat.v1', ...(this.token === undefined ? [] : [bearerProtocol(this.token)])];
    const { path } = httpCall({ http: 'GET /ws/{name}' }, { ...fields, name });
    return this.openSocket(`${this.usual.replace(/^http/, 'ws')}${path}`, protocols);
  }

  close(): Promise<void> {
    this.closed.abort();
    return Promise.resolve();
  }

  private get usual(): string {
    return this.servers[this.current % this.servers.length] ?? '';
  }

  private async askInTurn(asked: Asked): Promise<unknown> {
    const { spread, aside } = asked;
    if (asked.address !== undefined) return this.send(this.servers[asked.address] ?? '', asked);
    if (aside !== undefined) {
      const { servers, current } = this;
      return this.send(
        servers[(current + 1 + (aside % Math.max(1, servers.length - 1))) % servers.length] ?? '',
        asked,
      );
    }
    const other = spread && this.spread.lessBusyThan(this.usual);
    if (other !== undefined) {
      try {
        const answer = await this.spread.counted(other, this.send(other, asked));
        if (await spread?.(answer)) return answer;
        this.spread.failed(other);
      } catch (thrown) {
        asked.signal?.throwIfAborted();
        this.spread.failed(other);
        this.throwIfFinal(other, asked, thrown);
      }
    }
    let failure: unknown;
    for (let tries = 0; tries < this.servers.length; tries++) {
      const [tried, server] = [this.current, this.usual];
      try {
        const answer = this.send(server, asked);
        return await (spread === undefined ? answer : this.spread.counted(server, answer));
      } catch (thrown) {
        asked.signal?.throwIfAborted();
        if (thrown instanceof RefusedRequest && !ASK_ANOTHER.has(thrown.status)) throw thrown;
        this.leave(tried);
        this.spread.failed(server);
        this.throwIfFinal(server, asked, thrown);
        failure = thrown;
      }
    }
    throw this.unanswered(failure);
  }

  /** Throws where no other member may be asked after this failure. */
  private throwIfFinal(server: string, { ended, timeoutMs, isOnce }: Asked, failure: unknown): void {
    if (ended.aborted) throw new UnreachableError(`${server} did not answer within ${String(timeoutMs)} ms`);
    if (isOnce && !wasNotTaken(failure)) throw this.unanswered(failure);
  }

  private unanswered(cause: unknown): Error {
    if (cause instanceof RefusedRequest) return cause;
    return new UnreachableError(`nobody answers at ${this.servers.join(', ')}`, { cause });
  }

  private probe(server: string): Promise<unknown> {
    const call = httpCall(routeOf('get_health'), {});
    return within({ timeoutMs: PROBE_MS, signal: this.closed.signal }, (ended) =>
      this.send(server, { verb: 'health', call, ended }),
    );
  }

  /** Whoever finds a member wanting has all go on at the next one, once. */
  private leave(tried: number): void {
    if (this.current === tried) this.current++;
  }

  private async send(
    server: string,
    { verb, call: { path, body }, ended: signal, headers: own }: Pick<Asked, 'verb' | 'call' | 'ended' | 'headers'>,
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
    const { error } = (answer ?? {}) as { readonly error?: Question };
    const code = typeof error?.['code'] === 'string' ? error['code'] : '';
    const message = typeof error?.['message'] === 'string' ? error['message'] : `HTTP ${String(response.status)}`;
    throw new RefusedRequest(response.status, code, `${verb}: ${message}`, message, error?.['details']);
  }
}
