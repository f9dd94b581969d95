import type { AnswerOf, ApiVerb, CallArguments, CallName } from '@concordat/api';
import { pathFields, patienceMs, routeOf } from '@concordat/api/routes';
import { RefusedRequest } from '../ask-members';
import type { SocketLike } from './live-frames';

/** How long to wait, and when to give up before. */
export interface LinkOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Such as the approvals of a change of members. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** How a link is asked. */
export interface AskingOptions extends LinkOptions {
  /**
   * A member that has less to do than the usual one may be asked, and this says whether its answer will do. If not, the usual one is
   * asked. Over NATS the broker shares all calls out.
   */
  readonly spread?: (answer: unknown) => boolean | Promise<boolean>;
  /** For a second opinion: only one member is asked, a different one for each number in turn. Its failure changes nothing for other calls. */
  readonly aside?: number;
  /** Only this one of the link's addresses is asked; see `addresses`. */
  readonly address?: number;
  /** After a member that may have taken it, no other one is asked: its refusal would hide that failure from the caller. */
  readonly once?: boolean;
  /** Called before each request with the member that gets it; with undefined where the broker chooses the member. */
  readonly onSend?: (member: string | undefined) => void;
}

/** What a link is asked for: a verb, or the name of an operation that has none. */
export type ClientVerb = ApiVerb | CallName;

/** One address of a link. Its failure changes nothing for other calls, and may be any error. */
export type MemberAddress = Pick<SwarmLink, 'ask'>;

/** A way to the members of a swarm. */
export interface SwarmLink {
  /** It also carries the operations that have no verb. */
  readonly isHttp?: true;
  /** How many different members it can address. Default 1. */
  readonly size?: number;
  /**
   * Asks any member. Rejects with a RefusedRequest when one refuses, with an UnreachableError when none answers in time, and with the
   * signal's reason. A write that a member may have taken rejects with an UnknownOutcomeError. An envelope may stand in `submit` as its bytes.
   */
  ask(verb: ClientVerb, question: Readonly<Record<string, unknown>>, options: AskingOptions): Promise<unknown>;
  /** The member that answered last is not to be asked next. Absent where another one answers anyway. */
  next?(): void;
  /** `next` for the member that is asked now, to be called later: many calls that find one member wanting move on by one. */
  leaver?(): () => void;
  /** Each address by itself, the usual one first. Absent where there is only one. */
  addresses?(): readonly MemberAddress[];
  /** A connection that brings events (Spec §13.3). Absent where there is none. */
  open?(name: string, query: Readonly<Record<string, string>>): SocketLike;
  close(): Promise<void>;
}

/** What a member would say of a field that cannot even be sent. */
export const invalidField = (reason: string): RefusedRequest => new RefusedRequest(400, 'INVALID_FIELD', reason);

/** `addresses` of a link that has `count` of them and honours the option `address`. */
export const addressesOf = (link: SwarmLink, count: number, usual: number): MemberAddress[] =>
  Array.from({ length: count }, (_, offset) => ({
    ask: (verb, question, options) => link.ask(verb, question, { ...options, address: (usual + offset) % count }),
  }));

/** Calls an operation over a link. The answer is one member's word: nothing of it is checked, not its form either. */
export async function call<N extends CallName>(
  link: MemberAddress,
  name: N,
  ...[request, options]: CallArguments<N, Partial<AskingOptions>>
): Promise<AnswerOf<N>> {
  const question = { ...request };
  const route = routeOf(name, question);
  const lacking = pathFields(route).find((field) => Reflect.get(question, field) === undefined);
  if (lacking !== undefined) throw invalidField(`${lacking} is required`);
  const timeoutMs = options?.timeoutMs ?? patienceMs(route, question);
  return (await link.ask((route.verb ?? name) as ClientVerb, question, { ...options, timeoutMs })) as AnswerOf<N>;
}
