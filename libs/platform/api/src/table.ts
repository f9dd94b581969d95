import type { z } from 'zod';
import type { Operation, Server } from './operation';
import { APPLICATIONS } from './operations/applications';
import { APPROVER } from './operations/approver';
import { BALLOTS } from './operations/ballots';
import { CHANGES } from './operations/changes';
import { CLIENTS } from './operations/clients';
import { DEMO } from './operations/demo';
import { EVIDENCE, FORWARDED, VALIDATION } from './operations/evidence';
import { LOG, WITNESSES } from './operations/log';
import { MEMBERS } from './operations/members';
import { PAGE } from './operations/page';
import { GUARD, PROCESS } from './operations/process';
import { PROPOSALS } from './operations/proposals';
import { PROTECTION, SECURITY_STATUS, THREATS } from './operations/protection';
import { SNAPSHOTS } from './operations/snapshots';
import { STATE } from './operations/state';
import { MIGRATION } from './operations/migration';
import { EPOCH_CONFIRMATION, EPOCHS, SWARM } from './operations/swarm';
import { SWARM_KEY } from './operations/swarm-key';
import { TICKETS } from './operations/tickets';
import { KEEP_ALIVES } from './operations/keep-alives';
import { UNORDERED_READS } from './operations/unordered-reads';

/** Every operation of every service, by name. Run `npm run generate` after a change. */
export const OPERATIONS = {
  ...PROPOSALS,
  ...STATE,
  ...UNORDERED_READS,
  ...KEEP_ALIVES,
  ...TICKETS,
  ...APPLICATIONS,
  ...SWARM,
  ...EPOCHS,
  ...EPOCH_CONFIRMATION,
  ...MIGRATION,
  ...SNAPSHOTS,
  ...MEMBERS,
  ...CHANGES,
  ...CLIENTS,
  ...SWARM_KEY,
  ...BALLOTS,
  ...EVIDENCE,
  ...FORWARDED,
  ...VALIDATION,
  ...WITNESSES,
  ...LOG,
  ...THREATS,
  ...SECURITY_STATUS,
  ...PROTECTION,
  ...DEMO,
  ...GUARD,
  ...PROCESS,
  ...PAGE,
  ...APPROVER,
};
type Table = typeof OPERATIONS;

export type OperationName = keyof Table;
/** The names of the operations that a server serves. */
export type ServedBy<S extends Server> = {
  [N in OperationName]: S extends Table[N]['servedBy'][number] ? N : never;
}[OperationName];
/** The names of the operations that clients can call: all that return JSON, except those of the pages. */
export type CallName = Exclude<
  { [N in OperationName]: Table[N]['answer'] extends string ? never : N }[OperationName],
  ServedBy<'page'> | ServedBy<'approver-page'>
>;
/** The name of a NATS request/reply endpoint. */
export type ApiEndpoint = Extract<Table[OperationName], { verb: string }>['verb'];

type Frozen<T> = T extends string | number | Uint8Array
  ? T
  : T extends object
    ? { readonly [K in keyof T]: Frozen<T[K]> }
    : T;

/** The request that a caller passes to operation `N`. */
export type RequestOf<N extends OperationName> = object &
  (Table[N] extends { request: infer R } ? Frozen<z.input<R>> : unknown) &
  (Table[N] extends { document: infer D } ? Frozen<z.input<D>> : unknown);
/**
 * The input of a handler: the validated request with defaults applied. It excludes the content described by the
 * operation's `document` schema.
 */
export type InputOf<N extends OperationName> = Table[N] extends { request: infer R } ? z.output<R> : object;
/** The response of operation `N`. */
export type AnswerOf<N extends OperationName> = Table[N]['answer'] extends string
  ? string
  : Frozen<z.output<Table[N]['answer']>>;
/** The arguments of a call. The request may be omitted if it has no required field. */
export type CallArguments<N extends OperationName, Options> =
  object extends RequestOf<N>
    ? [request?: RequestOf<N>, options?: Options]
    : [request: RequestOf<N>, options?: Options];

/** An operation with its name. */
export interface NamedOperation extends Operation {
  readonly name: string;
}

/** All operations as a list. */
export const ALL_OPERATIONS: readonly NamedOperation[] = Object.entries<Operation>(OPERATIONS).map(
  ([name, operation]) => ({ ...operation, name }),
);

/**
 * Returns the operations of a server. An operation keeps its NATS endpoint (`verb`) only if this server serves it over
 * NATS.
 */
export const operationsOf = (server: string): readonly NamedOperation[] =>
  ALL_OPERATIONS.filter(({ servedBy }) => servedBy.some((each) => each === server)).map(({ verb, ...operation }) =>
    verb !== undefined && operation.servedBy[0] === server ? { ...operation, verb } : operation,
  );

/** Returns the NATS endpoints of a server. */
export const endpointsOf = (server: string): readonly string[] => [
  ...new Set(operationsOf(server).flatMap(({ verb }) => verb ?? [])),
];
