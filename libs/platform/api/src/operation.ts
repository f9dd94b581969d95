import type { z } from 'zod';
import type { ErrorCode } from './errors';

/** The kinds of process that serve API operations. */
export const SERVICES = ['member', 'validator', 'security-monitor', 'memory-logger', 'orchestrator'] as const;
/** One of SERVICES. */
export type Service = (typeof SERVICES)[number];
/**
 * A kind of process that serves an operation. `page` stands for every process that serves the live page, and
 * `approver-page` for a member. Their operations exist only for those pages, and are not a stable API.
 */
export type Server = Service | 'page' | 'approver-page';

/** Returns whether an operation exists only for one of our pages. */
export const isInternal = ({ servedBy }: Pick<Operation, 'servedBy'>): boolean =>
  servedBy.includes('page') || servedBy.includes('approver-page');

/** The roles of callers. Each role includes the permissions of the roles before it. */
export const ROLES = ['reader', 'proposer', 'operator'] as const;
/** One of ROLES. */
export type Role = (typeof ROLES)[number];

/**
 * The classes of calls that have their own, larger share of a busy member. `urgent` is for lease renewals and the other
 * calls that must not time out. `peer` is for work that a member requests for a call that it has already admitted.
 */
export type CallPriority = 'urgent' | 'peer';

/** The version number of a release. */
export type Version = `${number}.${number}.${number}`;

/** The definition of one API operation, shared by all transports, clients and generated documents. */
export interface Operation {
  /** The heading under which generated documents list the operation. */
  readonly topic: string;
  /**
   * The kinds of process that serve the operation. All of them serve it over HTTP. Only the first in the list serves it
   * over NATS, because different services would otherwise respond on the same subject.
   */
  readonly servedBy: readonly Server[];
  readonly summary: string;
  /** The release that added the operation, if the previous release lacks it. */
  readonly since?: Version;
  /** The minimum role that an HTTP caller needs if tokens are configured. */
  readonly role: Role | 'anybody';
  /**
   * Admits clients with the role `restricted`, to which every other operation that needs a role is closed. An `open`
   * operation returns no client's data. The handler of a `filtered` one must apply the caller's scope (Spec §17.7).
   */
  readonly restricted?: 'open' | 'filtered';
  /**
   * Marks an operation for which the member's gateway signs a request, at the expense of the member's party. It is
   * closed to restricted clients and to the clients of other parties.
   */
  readonly gatewaySigns?: true;
  /** Marks an operation that accepts only the session of a passkey. No other operation accepts a session. */
  readonly session?: true;

  /**
   * The HTTP method and path. Fields in braces are path parameters. The other fields are in the query of a GET or in
   * the body of a POST.
   */
  readonly http?: `${'GET' | 'POST'} /${string}`;
  /** The fields of a POST that are sent in the query. */
  readonly query?: readonly string[];
  /**
   * The name of the NATS request/reply endpoint. Two operations may share an endpoint, such as a list and its single
   * item: a request that contains the second operation's path fields selects the second operation.
   */
  readonly verb?: string;
  /**
   * If set, the NATS payload is raw bytes instead of JSON. With `envelope`, the payload is the request's `envelope`
   * field, and the request's other fields (`wait` and `certificate`) are sent as headers. With `document`, the payload
   * is the content that the `document` schema describes.
   */
  readonly raw?: 'envelope' | 'document';
  /** The maximum number of NATS requests that are handled concurrently. The default is 256, or 8,192 at a member. */
  readonly inFlightMax?: number;
  /** Lets the operation overtake ordinary calls at a busy member. Its cost is limited like theirs. */
  readonly priority?: CallPriority;
  /** Marks an operation for members. Any reader may call it, but only an authenticated member gets its priority. */
  readonly internal?: true;
  /** The field that selects this operation on a shared NATS endpoint. Default: any of its path parameters. */
  readonly selectedBy?: string;

  /** The schema that validates a request before the handler runs. Without a schema, the operation accepts no fields. */
  readonly request?: z.ZodType;
  /**
   * The schema of the request content that `request` does not cover, such as signed data. The schema is used only for
   * documentation, because the handler validates this content with the protocol's own parser.
   */
  readonly document?: z.ZodType;
  /** The fields that are passed to `request` as the exact JSON text that the sender wrote. */
  readonly verbatim?: readonly string[];
  /** The operation's specific headers, each with a description. It rejects other conditions and idempotency keys. */
  readonly headers?: Readonly<Record<string, string>>;
  /** An example of a valid request. Signed requests have no example, because a signature is valid in only one swarm. */
  readonly example?: Readonly<Record<string, unknown>>;

  readonly answer: z.ZodType | 'text/plain' | 'text/html';
  /**
   * The HTTP statuses with which the operation can return its normal response. The first status is used unless the
   * handler sets another. The default is 200.
   */
  readonly statuses?: readonly number[];
  /** The operation's error codes, apart from those that any operation can return. */
  readonly errors?: readonly ErrorCode[];
  /** Marks a POST as safe to repeat, so that a client may retry at another member when a response is lost. */
  readonly idempotent?: true;
  /** Marks an operation whose response may wait for a decision or for long-running work. */
  readonly waits?: true;
}

/** Returns how an operation treats a client with the role `restricted`, which can use only HTTP. */
export function restrictedAccess({ http, role, restricted, session }: Operation): 'open' | 'filtered' | 'closed' {
  if (http === undefined || session === true) return 'closed';
  return restricted ?? (role === 'anybody' ? 'open' : 'closed');
}

/** The definition of an operation without `topic` and `servedBy`, which the function `topic` adds. */
export type Entry = Omit<Operation, 'topic' | 'servedBy'>;

/** Adds the same topic and servers to each of a group of operations, keyed by name. */
export const topic = <const S extends readonly Server[], const T extends Readonly<Record<string, Entry>>>(
  name: string,
  servedBy: S,
  entries: T & { readonly [N in keyof T]: Record<Exclude<keyof T[N], keyof Entry>, never> },
) =>
  Object.fromEntries(
    Object.entries<Entry>(entries).map(([key, entry]) => [key, { ...entry, topic: name, servedBy }]),
  ) as { readonly [N in keyof T]: T[N] & { readonly topic: string; readonly servedBy: S } };
