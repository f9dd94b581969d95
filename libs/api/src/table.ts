import type { z } from 'zod';
import type { Operation, Server } from './operation';
import { BALLOTS } from './operations/ballots';
import { DEMO } from './operations/demo';
import { EVIDENCE, FORWARDED, VALIDATION } from './operations/evidence';
import { LOG, WITNESSES } from './operations/log';
import { MEMBERS } from './operations/members';
import { PAGE } from './operations/page';
import { GUARD, PROCESS } from './operations/process';
import { PROPOSALS } from './operations/proposals';
import { PROTECTION, THREATS } from './operations/protection';
import { STATE } from './operations/state';
import { EPOCH_CONFIRMATION, EPOCHS, SWARM } from './operations/swarm';
import { SWARM_KEY } from './operations/swarm-key';
import { TICKETS } from './operations/tickets';

/** Every call of every service, by its name. After a change run `npm run generate`. */
export const OPERATIONS = {
  ...PROPOSALS,
  ...STATE,
  ...TICKETS,
  ...SWARM,
  ...EPOCHS,
  ...EPOCH_CONFIRMATION,
  ...MEMBERS,
  ...SWARM_KEY,
  ...BALLOTS,
  ...EVIDENCE,
  ...FORWARDED,
  ...VALIDATION,
  ...WITNESSES,
  ...LOG,
  ...THREATS,
  ...PROTECTION,
  ...DEMO,
  ...GUARD,
  ...PROCESS,
  ...PAGE,
};
type Table = typeof OPERATIONS;

export type OperationName = keyof Table;
/** Names of the operations that a server answers. */
export type ServedBy<S extends Server> = {
  [N in OperationName]: S extends Table[N]['servedBy'][number] ? N : never;
}[OperationName];
/** Names of the operations that clients call: all that answer with JSON, but for the page's. */
export type CallName = Exclude<
  { [N in OperationName]: Table[N]['answer'] extends string ? never : N }[OperationName],
  ServedBy<'page'>
>;
/** Every verb of NATS request/reply. */
export type ApiVerb = Extract<Table[OperationName], { verb: string }>['verb'];

type Frozen<T> = T extends string | number | Uint8Array
  ? T
  : T extends object
    ? { readonly [K in keyof T]: Frozen<T[K]> }
    : T;

/** What a caller gives. */
export type RequestOf<N extends OperationName> = object &
  (Table[N] extends { request: infer R } ? Frozen<z.input<R>> : unknown) &
  (Table[N] extends { document: infer D } ? Frozen<z.input<D>> : unknown);
/** What a handler gets: the request checked, with its defaults, without its document. */
export type InputOf<N extends OperationName> = Table[N] extends { request: infer R } ? z.output<R> : object;
/** What a handler gives, and a caller gets. */
export type AnswerOf<N extends OperationName> = Table[N]['answer'] extends string
  ? string
  : Frozen<z.output<Table[N]['answer']>>;
/** Arguments of a call: a request that needs no field may be left out. */
export type CallArguments<N extends OperationName, Options> =
  object extends RequestOf<N>
    ? [request?: RequestOf<N>, options?: Options]
    : [request: RequestOf<N>, options?: Options];

/** An operation with its name. */
export interface NamedOperation extends Operation {
  readonly name: string;
}

/** The table as a list. */
export const ALL_OPERATIONS: readonly NamedOperation[] = Object.entries<Operation>(OPERATIONS).map(
  ([name, operation]) => ({ ...operation, name }),
);

/** What a server answers; an operation has its verb only where that server answers it over NATS. */
export const operationsOf = (server: string): readonly NamedOperation[] =>
  ALL_OPERATIONS.filter(({ servedBy }) => servedBy.some((each) => each === server)).map(({ verb, ...operation }) =>
    verb !== undefined && operation.servedBy[0] === server ? { ...operation, verb } : operation,
  );

/** The verbs that a server answers. */
export const verbsOf = (server: string): readonly string[] => [
  ...new Set(operationsOf(server).flatMap(({ verb }) => verb ?? [])),
];
