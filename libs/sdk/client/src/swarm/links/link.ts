import type { AnswerOf, ApiEndpoint, CallArguments, CallName } from '@concordat/api';
import { pathFields, responseTimeoutMs, routeOf } from '@concordat/api/routes';
import { RefusedRequest } from '../../ask-members';
import type { TicketStore } from '../../tickets/ticket-store';
import type { SocketLike } from '../live-frames';

/** The timeout, abort signal and headers of a request. */
export interface LinkOptions {
  /** The timeout in milliseconds. */
  readonly timeoutMs: number;
  /** Aborts the wait for the response. */
  readonly signal?: AbortSignal | undefined;
  /** Additional headers, for example the approvals of a membership change. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** The options that control which member a link sends a request to. */
export interface AskingOptions extends LinkOptions {
  /**
   * If this callback is set, the link may send the request to a less busy member than its current one. The callback
   * checks the less busy member's response. If the callback returns false, the link retries at its current member.
   * Ignored over NATS, where the broker balances the load.
   */
  readonly spread?: (answer: unknown) => boolean | Promise<boolean>;
  /**
   * If set, the request goes to a member other than the link's current one, as a cross-check. The value selects that
   * member: increment it to reach a different one. A failure of this request does not affect other calls.
   */
  readonly aside?: number;
  /** Sends the request only to the address with this index. See `addresses`. */
  readonly address?: number;
  /**
   * Disables failover after a member may have accepted the request. Otherwise the next member might reject the request,
   * and the caller would wrongly conclude that it was not executed.
   */
  readonly once?: boolean;
  /** If false, the link treats a write as non-idempotent, even if its operation is idempotent. */
  readonly idempotent?: boolean;
  /** Called before each request with the receiving member, or with undefined if the broker chooses the member. */
  readonly onSend?: (member: string | undefined) => void;
  /** Set by `race` on the first attempt. */
  readonly raced?: RaceRule<unknown>['kind'];
}

/** When a call is copied to another member. The call must take effect only once, even if several members receive it. */
export interface RaceRule<T> {
  /**
   * An `unverified` call is copied only when it is late, so that a member cannot get a false response accepted by
   * being fast. A `verified` call is sometimes copied early, to compare members. The copy of a `poll` must not wait.
   */
  readonly kind: 'verified' | 'unverified' | 'poll';
  /** Returns whether the result of a copy may end the call. Default: unless it is undefined. */
  readonly counts?: (result: T) => boolean;
}

/** A NATS endpoint, or the name of an operation that has no endpoint. */
export type ClientEndpoint = ApiEndpoint | CallName;

/**
 * A way to send requests to exactly one of a link's addresses. A failure of such a request does not affect other calls.
 */
export type MemberAddress = Pick<SwarmLink, 'ask' | 'race'>;

/** What a swarm in the client's own process provides in place of the machine's clock, event loop and disk (ADR 58). */
export interface LinkRuntime {
  /** Returns the time from which the deadlines of requests are counted, in milliseconds since 1970. */
  readonly now: () => number;
  /** Runs the callback in a later event-loop iteration, even if a test has replaced the timers. */
  readonly afterTurn: (callback: () => void) => void;
  /** Registers a function that renews all leases of the client at once. */
  readonly onRenewalDue: (renew: () => Promise<unknown>) => void;
  /** Aborts when the swarm stops. `close` then no longer waits for running functions. */
  readonly stopping: AbortSignal;
  /** The default store of protected functions. */
  readonly store: TicketStore;
}

/** A transport to the members of a swarm: HTTP or NATS. */
export interface SwarmLink {
  readonly runtime?: LinkRuntime;
  /** True for HTTP, which also supports the operations that have no NATS endpoint. */
  readonly isHttp?: true;
  /** The number of distinct members that the link can address. Default: 1. */
  readonly size?: number;
  /** True if the link proves a key to some members. It then tries the other members when one refuses the client. */
  readonly provesKey?: boolean;
  /** The id of the key that the link proves to members. Absent if the link has a token, or proves no key. */
  readonly provenClient?: string | undefined;
  /**
   * Sends a request to any member. For `submit`, the envelope may be passed as bytes.
   *
   * Rejects with a RefusedRequest for an error response, an UnreachableError at the timeout, or the signal's reason. A
   * write that a member may have accepted rejects with an UnknownOutcomeError.
   */
  ask(endpoint: ClientEndpoint, question: Readonly<Record<string, unknown>>, options: AskingOptions): Promise<unknown>;
  /**
   * Calls `ask`, and again with the option `address` if the member is slow. Resolves with the first result, and rejects
   * if the first attempt fails before that. Absent if the link cannot choose members.
   */
  race?<T>(rule: RaceRule<T>, options: AskingOptions, ask: (options: AskingOptions) => Promise<T>): Promise<T>;
  /** Switches to another member for the next request. Absent if the link cannot choose members. */
  next?(): void;
  /**
   * Returns a function that makes the link switch from its current member to the next. If several failed calls each try
   * to switch away from the same member, the link switches only once.
   */
  leaver?(): () => void;
  /**
   * Returns one sender for each of the link's addresses, starting with the current address. Absent if the link has only
   * one address.
   */
  addresses?(): readonly MemberAddress[];
  /** Opens a WebSocket for events (Spec §13.3). Absent if the transport has none. */
  open?(name: string, query: Readonly<Record<string, string>>): SocketLike;
  close(): Promise<void>;
}

/**
 * Returns an INVALID_FIELD error for a field that the client rejects locally. It has the same form as a member's error
 * response.
 */
export const invalidField = (reason: string): RefusedRequest => new RefusedRequest(400, 'INVALID_FIELD', reason);

/** Implements `addresses` for a link that has `count` addresses and supports the option `address`. */
export const addressesOf = (link: SwarmLink, count: number, usual: number): MemberAddress[] =>
  Array.from({ length: count }, (_, offset) => ({
    ask: (endpoint, question, options) =>
      link.ask(endpoint, question, { ...options, address: (usual + offset) % count }),
  }));

export const VERIFIED = { kind: 'verified' } as const;
export const UNVERIFIED = { kind: 'unverified' } as const;

/** Races a call if it has a rule and the link supports races. Otherwise calls `ask` once. */
export const raceAt = <T>(
  link: MemberAddress,
  rule: RaceRule<T> | undefined,
  options: AskingOptions,
  ask: (options: AskingOptions) => Promise<T>,
): Promise<T> => (rule && link.race?.(rule, options, ask)) ?? ask(options);

/** Calls an operation over a link. The response comes from one member, and is neither verified nor validated. */
export async function call<N extends CallName>(
  link: MemberAddress,
  name: N,
  ...[request, options]: CallArguments<N, Partial<AskingOptions>>
): Promise<AnswerOf<N>> {
  const question = { ...request };
  const route = routeOf(name, question);
  const lacking = pathFields(route).find((field) => Reflect.get(question, field) === undefined);
  if (lacking !== undefined) throw invalidField(`${lacking} is required`);
  const timeoutMs = options?.timeoutMs ?? responseTimeoutMs(route, question);
  const ask = (each: AskingOptions): Promise<unknown> =>
    link.ask((route.verb ?? name) as ClientEndpoint, question, each);
  const isQuickRead = route.by === 'member' && route.waits !== true && route.http?.startsWith('GET ') === true;
  const mayRace = isQuickRead && (options?.raced ?? options?.address ?? options?.aside) === undefined;
  return (await raceAt(link, mayRace ? UNVERIFIED : undefined, { ...options, timeoutMs }, ask)) as AnswerOf<N>;
}
