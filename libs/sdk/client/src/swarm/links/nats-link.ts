import type { ApiEndpoint } from '@concordat/api';
import { ANSWER_HEADER, CERTIFICATE_HEADER, routeOf } from '@concordat/api/routes';
import type { Bus } from '@concordat/nats';
import { fromBase64Url, subjectsOf } from '@concordat/protocol';
import { askMembers, readAnswer, RefusedRequest } from '../../ask-members';
import { parseAnswer } from './answer-body';
import { NoRespondersError, NotSentError, UnreachableError } from '../errors';
import {
  addressesOf,
  type AskingOptions,
  type ClientEndpoint,
  type MemberAddress,
  type RaceRule,
  type SwarmLink,
} from './link';
import { Races } from './races';
import { unlessAborted } from '../waiting';
import { asWriteFailure, isDiskFull, isWrite } from '../write-outcome';

type Question = Readonly<Record<string, unknown>>;

/**
 * The statuses with which a member reports that it is temporarily unavailable, so that another member should be tried.
 */
const ASK_ANOTHER: ReadonlySet<number> = new Set([429, 503]);
const SEARCH_PAUSE_MS = 1_000;
/** How long the link avoids the shared subject after a slow response. The broker then balances the load again. */
const UNSHARED_MS = 60_000;

/** Converts a bus error to the client's error types. Other errors, such as rejections, are returned unchanged. */
function asLinkFailure(thrown: unknown): unknown {
  const { name, code, message, cause } = thrown as Error & { readonly code?: unknown };
  if (name !== 'BusRequestError') return thrown;
  // The error code `unavailable` without a `cause` field means that the request was never sent. With a `cause`, the
  // connection was lost after the request was sent.
  if (code === 'permission_denied' || (code === 'unavailable' && cause === undefined))
    return new NotSentError(message, { cause: thrown });
  // The broker reports "no responders" in an ordinary reply, which a member could forge. The client therefore trusts
  // this error no more than a single member's rejection.
  if (code === 'no_responders') return new NoRespondersError(message, { cause: thrown });
  return new UnreachableError(message, { cause: thrown });
}

/**
 * Reaches members over NATS request/reply. Requests first go to a subject on which any ready member may respond. After
 * a failure, they go to each member's own subject in turn. A Byzantine member can intercept requests on the shared
 * subject, but not on another member's subject.
 */
export class NatsLink implements SwarmLink {
  /** The current target: 0 for any ready member, and a higher number for one named member. */
  private current = 0;
  /** A random starting offset, so that clients that fail over together do not all choose the same member. */
  private readonly first: number;
  private search: Promise<unknown> | undefined;
  private searchedMs = -Infinity;
  private sharesAtMs = Infinity;
  private readonly races = new Races({
    // Without the members' names, a copy goes to the shared subject too.
    othersThan: (member) =>
      this.members.length === 0
        ? [0]
        : this.members.flatMap((_, index) => (this.memberAt(index + 1) === member ? [] : [index + 1])),
    move: (member, address) => {
      if (member !== this.memberAt(this.current)) return;
      if (this.current === 0) this.sharesAtMs = performance.now() + UNSHARED_MS;
      this.current = address;
    },
    isShared: () => this.current === 0,
  });

  constructor(
    private readonly bus: Pick<Bus, 'request' | 'close'>,
    private readonly swarm: string,
    /** The node ids of the known members. */
    private readonly members: readonly string[] = [],
    /** Moves the bus to another broker server if the current one cannot reach the members. Never rejects. */
    private readonly findServer: () => Promise<unknown> = () => Promise.resolve(),
  ) {
    this.first = Math.floor(Math.random() * members.length);
  }

  get size(): number {
    return Math.max(1, this.members.length);
  }

  async ask(
    endpoint: ClientEndpoint,
    question: Question,
    { signal, aside, address, ...options }: AskingOptions,
  ): Promise<unknown> {
    signal?.throwIfAborted();
    if (address !== undefined) return unlessAborted(this.send(endpoint, question, options, address), signal);
    if (aside !== undefined)
      return unlessAborted(this.send(endpoint, question, options, this.members.length === 0 ? 0 : 1 + aside), signal);
    const tried = this.current;
    const answer = this.send(endpoint, question, options, tried).catch((thrown: unknown) => {
      const failure = asLinkFailure(thrown);
      const isRefused = failure instanceof RefusedRequest;
      if (!isRefused && !(failure instanceof UnreachableError)) throw failure;
      if (!isRefused || ASK_ANOTHER.has(failure.status) || isDiskFull(failure)) this.switchFrom(tried);
      throw isWrite(routeOf(endpoint, question)) ? asWriteFailure(failure) : failure;
    });
    return unlessAborted(answer, signal);
  }

  race<T>(rule: RaceRule<T>, options: AskingOptions, ask: (options: AskingOptions) => Promise<T>): Promise<T> {
    if (performance.now() >= this.sharesAtMs) {
      this.sharesAtMs = Infinity;
      this.current = 0;
    }
    return this.members.length === 1 ? ask(options) : this.races.run(rule, options, ask);
  }

  next(): void {
    this.switchFrom(this.current);
  }

  leaver(): () => void {
    const tried = this.current;
    return () => this.switchFrom(tried);
  }

  addresses(): readonly MemberAddress[] {
    return addressesOf(this, this.members.length + 1, this.current);
  }

  close(): Promise<void> {
    return this.bus.close();
  }

  /** Starts a search for a better broker server, unless one is running or ended within the last second. */
  private searchServer(): void {
    if (this.search !== undefined || performance.now() - this.searchedMs < SEARCH_PAUSE_MS) return;
    this.search = this.findServer().then(() => {
      this.search = undefined;
      this.searchedMs = performance.now();
    });
  }

  private memberAt(address: number): string | undefined {
    return address === 0 ? undefined : this.members[(this.first + address) % this.members.length];
  }

  private switchFrom(tried: number): void {
    if (this.current === tried) this.current = (tried + 1) % (this.members.length + 1);
  }

  private async send(
    endpoint: ClientEndpoint,
    question: Question,
    options: Omit<AskingOptions, 'signal'>,
    current: number,
  ): Promise<unknown> {
    const deadlineMs = performance.now() + options.timeoutMs;
    try {
      return await this.request(endpoint, question, options, current);
    } catch (thrown) {
      if ((thrown as Error).name !== 'BusRequestError') throw thrown;
      this.searchServer();
      // Wait until the search for another broker server ends. The "no responders" error arrives immediately, so without
      // this wait the caller would use up its retries before the connection has moved.
      const leftMs = Math.floor(deadlineMs - performance.now());
      if (this.search !== undefined && leftMs > 0)
        await unlessAborted(this.search, AbortSignal.timeout(leftMs)).catch(() => undefined);
      throw thrown;
    }
  }

  private async request(
    asked: ClientEndpoint,
    question: Question,
    { onSend, ...options }: Omit<AskingOptions, 'signal'>,
    current: number,
  ): Promise<unknown> {
    const { bus, swarm } = this;
    const route = routeOf(asked, question);
    const endpoint = route.verb as ApiEndpoint | undefined;
    if (endpoint === undefined) throw new TypeError(`${asked} is available over HTTP only`);
    const node = route.by === 'member' ? this.memberAt(current) : undefined;
    onSend?.(node);
    if (route.raw !== 'envelope')
      return askMembers(bus, swarm, parseAnswer)(endpoint, question, {
        timeoutMs: options.timeoutMs,
        ...(options.headers && { headers: options.headers }),
        ...(node === undefined ? {} : { node }),
      });
    const { envelope, wait, certificate } = question;
    const headers = {
      ...options.headers,
      [ANSWER_HEADER]: wait === true ? 'decided' : 'accepted',
      ...(certificate === true && { [CERTIFICATE_HEADER]: 'true' }),
    };
    const bytes = typeof envelope === 'string' ? fromBase64Url(envelope) : (envelope as Uint8Array);
    return readAnswer(
      endpoint,
      await bus.request(subjectsOf(swarm).api(endpoint, node), bytes, { ...options, headers }),
      parseAnswer,
    );
  }
}
