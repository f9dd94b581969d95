import { type AnswerOf, type InputOf, type OperationName, type ServedBy, type Service } from '@concordat/api';
import { type CallSource, type SourcedRequest } from '../access/call-source';
import { type Caller } from '../access/caller-check';

/** The part of a Fastify request that operations use. */
export interface HttpRequest extends SourcedRequest {
  readonly params: Readonly<Record<string, unknown>>;
  readonly query: Readonly<Record<string, unknown>>;
  readonly body: unknown;
  readonly rawBody?: Uint8Array;
}

/** The part of a Fastify reply that operations use. */
export interface HttpReply {
  status(code: number): HttpReply;
  header(name: string, value: string): HttpReply;
}

/** The context that a handler receives with its request. */
export interface Call {
  /**
   * The request content that the operation's `request` schema does not cover, such as signed data. It has not been
   * validated.
   */
  readonly document: unknown;
  readonly header: (name: string) => string | undefined;
  /** Absent for a call that the process makes itself. */
  readonly source?: CallSource;
  /** The authenticated caller. Absent over NATS, and for an unknown caller of a public operation. */
  readonly caller?: Caller | undefined;
  /** The subject of a call over NATS that names no process, so that the broker has chosen this one. */
  readonly sharedSubject?: string | undefined;
  /** The HTTP request and reply. Absent for a call over NATS. */
  readonly http?: { readonly request: HttpRequest; readonly reply: HttpReply };
}

/** One handler per operation, shared by all transports. A handler rejects a request by throwing an ApiError. */
export type Handlers<Names extends OperationName> = {
  readonly [N in Names]: (request: InputOf<N>, call: Call) => AnswerOf<N> | Promise<AnswerOf<N>>;
};

/** The operations that every process serves in the same way. */
export type OfEveryProcess = 'get_liveness' | 'get_readiness' | 'get_metrics' | 'get_docs' | 'get_openapi';

/** The handlers that a service must provide: one for each of its operations, except those that all processes share. */
export type HandlersOf<S extends Service> = Handlers<Exclude<ServedBy<S>, OfEveryProcess>>;

/** Injection token of a service's handlers, HandlersOf. */
export const HANDLERS = Symbol('handlers');
