import type { z } from 'zod';
import type { ErrorCode } from './errors';

/** Processes that answer calls. */
export const SERVICES = ['member', 'validator', 'security-monitor', 'memory-logger', 'orchestrator'] as const;
/** One of SERVICES. */
export type Service = (typeof SERVICES)[number];
/** Where an operation is served. `page`: wherever the live page is, for that page alone; programs are promised nothing of it. */
export type Server = Service | 'page';

/** What callers may do, each role all that those before it may. */
export const ROLES = ['reader', 'proposer', 'operator'] as const;
/** One of ROLES. */
export type Role = (typeof ROLES)[number];

/** Of a release. */
export type Version = `${number}.${number}.${number}`;

/** One call, for every transport, client and document. */
export interface Operation {
  /** Operations of one topic stand together in documents. */
  readonly topic: string;
  /** All of them answer over HTTP; over NATS, where they would share a subject, the first alone. */
  readonly servedBy: readonly Server[];
  readonly summary: string;
  readonly since: Version;
  /** It goes on working; `use` names the operation that new programs call. */
  readonly deprecated?: { readonly since: Version; readonly use: string };
  /** The least that a caller over HTTP needs, where callers have tokens. */
  readonly role: Role | 'anybody';

  /** Fields in braces stand in the path; the others in the query of a GET, or the body of a POST. */
  readonly http?: `${'GET' | 'POST'} /${string}`;
  /** Fields of a POST that stand in its query. */
  readonly query?: readonly string[];
  /** It takes any query and reads none, as supervisors and released programs expect. Other operations refuse what they do not know. */
  readonly ignoresQuery?: true;
  /** Of NATS request/reply. A list and one item of it may share a verb: the fields of the item's path tell them apart. */
  readonly verb?: string;
  /** The payload over NATS is bytes: the request's `envelope`, with its flags in headers, or the document. */
  readonly raw?: 'envelope' | 'document';
  /** Requests over NATS that are worked on at one time; by default 256. */
  readonly inFlightMax?: number;

  /** Checked before the handler sees it. Without it the operation takes no fields. */
  readonly request?: z.ZodType;
  /** All other fields, where a reader of the protocol checks them, as it does with what is signed. This schema only describes them. */
  readonly document?: z.ZodType;
  /** Fields that reach `request` as the texts that their sender wrote. */
  readonly verbatim?: readonly string[];
  /** Headers of its own, and what they are for. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A request that it takes. Those that are signed have none: a signature holds in one swarm only. */
  readonly example?: Readonly<Record<string, unknown>>;

  readonly answer: z.ZodType | 'text/plain' | 'text/html';
  /** Of HTTP, with that answer: the first unless the handler sets another. By default 200. */
  readonly statuses?: readonly number[];
  /** Besides those that every call can end with. */
  readonly errors?: readonly ErrorCode[];
  /** Of a POST: twice is the same as once, so that a client may ask another member when an answer is lost. */
  readonly idempotent?: true;
  /** The answer may wait for a decision, or for long work. */
  readonly waits?: true;
}

/** An operation as it is written inside its topic. */
export type Entry = Omit<Operation, 'topic' | 'servedBy'>;

/** Operations about one topic that the same services answer, by their names. */
export const topic = <const S extends readonly Server[], const T extends Readonly<Record<string, Entry>>>(
  name: string,
  servedBy: S,
  entries: T & { readonly [N in keyof T]: Record<Exclude<keyof T[N], keyof Entry>, never> },
) =>
  Object.fromEntries(
    Object.entries<Entry>(entries).map(([key, entry]) => [key, { ...entry, topic: name, servedBy }]),
  ) as { readonly [N in keyof T]: T[N] & { readonly topic: string; readonly servedBy: S } };
