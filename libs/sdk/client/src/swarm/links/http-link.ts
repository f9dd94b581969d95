import { httpCall, routeOf } from '@concordat/api/routes';
import { bareToken, bearerProtocol, toBase64Url } from '@concordat/protocol';
import { RefusedRequest } from '../../ask-members';
import { isOverload } from '../back-off';
import { NotSentError, reasonsOf, UnknownOutcomeError, UnreachableError, UntrustedError } from '../errors';
import { AccessRefusals, isAccessRefusal } from './access-refusals';
import { certificateFault } from './fetch-failure';
import { answerIn, type Exchange, exchange } from './http-exchange';
import {
  addressesOf,
  type AskingOptions,
  type ClientEndpoint,
  invalidField,
  type LinkOptions,
  type MemberAddress,
  type RaceRule,
  type SwarmLink,
  VERIFIED,
} from './link';
import type { OpenSocket, SocketLike } from '../live-frames';
import type { FetchText } from './quick-fetch';
import { memberAddress } from './member-address';
import { Races } from './races';
import { Spread } from '../spread';
import { timerMs } from '../waiting';
import { isInDoubt, isRefusal, isWrite, wasNotTaken } from '../write-outcome';

type Question = Readonly<Record<string, unknown>>;

const HEALTH = { verb: 'health', call: httpCall(routeOf('get_health'), {}) } as const;
const PROBE_MS = 2_000;
/** A remaining time below this counts as expired, because timers may fire slightly early. */
const TRY_MIN_MS = 5;
/** The minimum time that each member gets to respond to a read, even if many other members remain to be tried. */
const SHARE_MIN_MS = 2_000;
/** The timeout for connecting, if there is another member to try. */
const CONNECT_MS = 3_000;
/** A server that responded within this time is assumed to still have an open connection. */
const CONNECTED_MS = 3_000;

type Sent = Exchange & { readonly verb: ClientEndpoint };

/** The means to reach one server. */
export interface HttpTarget {
  readonly fetch: FetchText;
  readonly openSocket: OpenSocket;
  /** Returns the proof of the client's key for this server. */
  readonly proof?: () => string;
}

/** The members to which a link proves a key, by their normalized address. */
interface Proving {
  readonly client: string;
  /** The number of faulty members that the genesis tolerates. */
  readonly f: number;
  readonly members: ReadonlyMap<string, HttpTarget>;
}

/** The state of a call in progress. */
interface Asked extends AskingOptions, Pick<Sent, 'verb' | 'call'> {
  readonly isOnce: boolean;
  readonly isWrite: boolean;
  /** The duration of a long poll, or 0. */
  readonly waitMs: number;
  /** The deadline, from `performance.now()`. */
  readonly endMs: number;
  /** One failure for each member that was tried. */
  readonly failures: unknown[];
  /** Absent if the link proves no key. The refusal of a token is then final. */
  readonly refusals: AccessRefusals | undefined;
}

/** Records a failure, and returns true if no other member may be tried after it. */
function isFinal({ failures, endMs, isOnce, refusals }: Asked, server: string, failure: unknown): boolean {
  failures.push(failure);
  const isLate = endMs - performance.now() < TRY_MIN_MS;
  if (refusals !== undefined && isAccessRefusal(failure)) {
    refusals.add(server, failure);
    return isLate || refusals.isSettled;
  }
  // The caller backs off before it tries the next member.
  if (isOverload(failure)) return true;
  return isLate || (isOnce && !wasNotTaken(failure));
}

/** Reaches members over HTTP. Calls go to the first address that responds, until that address fails or is slow. */
export class HttpLink implements SwarmLink {
  readonly isHttp = true;
  readonly provenClient: string | undefined;
  private current = 0;
  private readonly closed = new AbortController();
  private readonly spread: Spread;
  private readonly servers: readonly string[];
  private readonly token: string | undefined;
  private readonly tokenServers: readonly string[];
  private readonly plain: HttpTarget;
  /** The members whose last response refused the client's key. */
  private readonly refusing = new Set<string>();
  private readonly answeredMs = new Map<string, number>();
  private readonly races = new Races({
    othersThan: (member = this.usual) =>
      this.servers.flatMap((server, address) => (server === member || this.refusing.has(server) ? [] : [address])),
    move: (member = this.usual, address) => {
      const { length } = this.servers;
      this.spread.failed(member);
      if (member === this.usual) this.current += (address + length - (this.current % length)) % length;
    },
  });

  /**
   * The link needs at least one address, such as `http://127.0.0.1:8002`. Throws a TypeError for an invalid
   * address or token.
   */
  constructor(
    servers: readonly string[],
    openSocket: OpenSocket,
    token?: string,
    fetchAnswer: FetchText = (url, init) => fetch(url, init),
    private readonly proving?: Proving,
  ) {
    const own = servers.map(memberAddress);
    this.servers = [...own, ...[...(proving?.members.keys() ?? [])].filter((url) => !own.includes(url))];
    this.tokenServers = token === undefined ? [] : own;
    this.provenClient = this.tokenServers.length === 0 ? proving?.client : undefined;
    this.plain = { fetch: fetchAnswer, openSocket };
    this.spread = new Spread(this.servers, (server) => this.probe(server));
    this.token = token === undefined ? undefined : bareToken(token);
  }

  async ask(endpoint: ClientEndpoint, question: Question, options: AskingOptions): Promise<unknown> {
    const route = routeOf(endpoint, question);
    const { envelope } = question;
    const call = httpCall(
      route,
      envelope instanceof Uint8Array ? { ...question, envelope: toBase64Url(envelope) } : question,
      invalidField,
    );
    // A non-idempotent write would be executed twice if two members accepted it.
    const isOnce = call.body !== undefined && (route.idempotent !== true || options.idempotent === false);
    options.signal?.throwIfAborted();
    const endMs = performance.now() + timerMs(options.timeoutMs);
    const waitMs = Number.isInteger(question['wait_ms']) ? Math.max(0, question['wait_ms'] as number) : 0;
    const refusals = this.proving && new AccessRefusals(this.servers.length, this.tokenServers, this.proving.f);
    const kind = { waitMs, isOnce: isOnce || options.once === true, isWrite: isWrite(route) };
    return this.askInTurn({ ...options, ...kind, verb: endpoint, call, endMs, failures: [] as unknown[], refusals });
  }

  race<T>(rule: RaceRule<T>, options: AskingOptions, ask: (options: AskingOptions) => Promise<T>): Promise<T> {
    return this.servers.length > 1 ? this.races.run(rule, options, ask) : ask(options);
  }

  get provesKey(): boolean {
    return this.proving !== undefined;
  }

  get size(): number {
    return Math.max(1, new Set(this.servers).size - this.refusing.size);
  }

  next(): void {
    this.switchFrom(this.current);
  }

  leaver(): () => void {
    const tried = this.current;
    return () => this.switchFrom(tried);
  }

  addresses(): readonly MemberAddress[] {
    return addressesOf(this, this.servers.length, this.current);
  }

  open(name: string, fields: Readonly<Record<string, string>>): SocketLike {
    const { openSocket, token } = this.targetOf(this.usual);
    const protocols = ['concordat.v1', ...(token === undefined ? [] : [bearerProtocol(token)])];
    const { path } = httpCall({ http: 'GET /ws/{name}' }, { ...fields, name });
    return openSocket(`${this.usual.replace(/^http/, 'ws')}${path}`, protocols);
  }

  close(): Promise<void> {
    this.closed.abort();
    return Promise.resolve();
  }

  private get usual(): string {
    return this.servers[this.current % this.servers.length] ?? '';
  }

  private targetOf(server: string): HttpTarget & Pick<Exchange, 'token'> {
    const target = this.proving?.members.get(server) ?? this.plain;
    return { ...target, token: this.tokenServers.includes(server) ? this.token : target.proof?.() };
  }

  /** Returns whether a failure is a member's response to the request itself, which another member would repeat. */
  private isAnswer(failure: unknown): boolean {
    return isRefusal(failure) && !wasNotTaken(failure) && !this.isKeyRefusal(failure);
  }

  private isKeyRefusal(failure: unknown): boolean {
    return this.provesKey && isAccessRefusal(failure);
  }

  private async askInTurn(asked: Asked): Promise<unknown> {
    const { spread, aside } = asked;
    const { servers } = this;
    if (asked.address !== undefined) return this.attempt(servers[asked.address] ?? '', asked, false);
    if (aside !== undefined) {
      const server = servers[(this.current + 1 + (aside % Math.max(1, servers.length - 1))) % servers.length] ?? '';
      return this.attempt(server, asked, false);
    }
    const other = spread && this.spread.lessBusyThan(this.usual);
    if (other !== undefined) {
      try {
        const answer = await this.spread.counted(other, this.attempt(other, asked, true));
        if (await spread?.(answer)) return answer;
        this.spread.failed(other);
        asked.failures.push(new UnreachableError(`${other} responded without a proof`));
      } catch (thrown) {
        asked.signal?.throwIfAborted();
        this.spread.failed(other);
        if (isFinal(asked, other, thrown)) throw this.failureOf(asked);
      }
    }
    for (const untried = [...servers]; untried.length > 0;) {
      // Concurrent calls also advance `current`. This call must still reach every member.
      const position = untried.indexOf(this.usual);
      const tried = position < 0 ? undefined : this.current;
      const [server = ''] = untried.splice(Math.max(0, position), 1);
      try {
        const answer = this.attempt(server, asked, untried.length > 0);
        return await (spread === undefined ? answer : this.spread.counted(server, answer));
      } catch (thrown) {
        asked.signal?.throwIfAborted();
        const isAnswered = this.isAnswer(thrown);
        if (!isAnswered) {
          this.switchFrom(tried);
          this.spread.failed(server);
        }
        if (isFinal(asked, server, thrown) || isAnswered) break;
      }
    }
    throw this.failureOf(asked);
  }

  /** Returns the error for the caller after all attempts have failed. */
  private failureOf({ failures, isWrite, refusals }: Asked): unknown {
    if (isWrite && failures.some(isInDoubt)) return new UnknownOutcomeError(failures);
    const received = failures.filter((failure) => !(failure instanceof NotSentError));
    const last = received.filter((failure) => !this.isKeyRefusal(failure)).at(-1);
    const refusal = last instanceof RefusedRequest && refusals?.isSettled !== true ? last : refusals?.cause();
    if (refusal !== undefined) return refusal;
    const { cause } = (last ?? failures.at(-1)) as Error;
    const message = `no member responds at ${this.servers.join(', ')} (${reasonsOf(failures)})`;
    const untrusted = failures.filter((failure) => certificateFault((failure as Error).cause) !== undefined);
    if (untrusted.length >= this.servers.length && received.length === 0) return new UntrustedError(message, { cause });
    return new (received.length === 0 ? NotSentError : UnreachableError)(message, { cause });
  }

  /**
   * Sends the call to one server. If `hasOthers` is true, this attempt gets only part of the remaining time where that
   * is safe, so that the next server can still be tried.
   */
  private async attempt(server: string, asked: Asked, hasOthers: boolean): Promise<unknown> {
    const { verb: endpoint, call, headers, signal } = asked;
    const leftMs = (): number => Math.max(1, Math.ceil(asked.endMs - performance.now()));
    const connectMs = hasOthers ? Math.min(CONNECT_MS, leftMs() / 2) : undefined;
    if (connectMs !== undefined && asked.isOnce && asked.once !== true && server.startsWith('https:'))
      await this.connect(server, { signal, timeoutMs: connectMs });
    const isShared = hasOthers && call.body === undefined && !/[?&]wait/.test(call.path);
    const timeoutMs = isShared ? Math.min(leftMs(), Math.max(SHARE_MIN_MS, Math.ceil(leftMs() / 2))) : leftMs();
    asked.onSend?.(server);
    const answer = this.send(server, { verb: endpoint, call, headers, signal, timeoutMs, connectMs });
    return hasOthers ? this.races.probeBeside(answer, asked, () => this.compareHealth(server)) : answer;
  }

  /** The responses need no verification, because they are not used. */
  private compareHealth(server: string): Promise<unknown> {
    return this.races.run(VERIFIED, { timeoutMs: PROBE_MS, signal: this.closed.signal }, (options) => {
      const { address, onSend, timeoutMs, signal } = options;
      onSend?.(server);
      return this.send(address === undefined ? server : (this.servers[address] ?? ''), {
        ...HEALTH,
        timeoutMs,
        signal,
      });
    });
  }

  /**
   * Tests the connection with a health request before a non-idempotent write. If the TLS handshake stalls here, the
   * write can safely go to another member. During the write itself, `fetch` could not distinguish a stalled handshake
   * from a lost response.
   */
  private async connect(server: string, options: LinkOptions): Promise<void> {
    if (performance.now() - (this.answeredMs.get(server) ?? -Infinity) < CONNECTED_MS) return;
    try {
      await this.exchange(server, { ...options, call: HEALTH.call });
    } catch (thrown) {
      throw thrown instanceof UnreachableError ? new NotSentError(thrown.message, { cause: thrown.cause }) : thrown;
    }
  }

  private probe(server: string): Promise<unknown> {
    return this.send(server, { ...HEALTH, timeoutMs: PROBE_MS, signal: this.closed.signal });
  }

  /** Switches all calls to the next server. Concurrent failures of the same server cause only one switch. */
  private switchFrom(tried: number | undefined): void {
    if (this.current === tried) this.current++;
  }

  private exchange(server: string, sent: Exchange): ReturnType<typeof exchange> {
    const { fetch: fetchText, token } = this.targetOf(server);
    return exchange(fetchText, server, { ...sent, token });
  }

  private async send(server: string, sent: Sent): Promise<unknown> {
    const response = await this.exchange(server, sent);
    this.answeredMs.set(server, performance.now());
    if (response.status === 401 && this.provesKey) this.refusing.add(server);
    else this.refusing.delete(server);
    return answerIn(sent.verb, response);
  }
}
