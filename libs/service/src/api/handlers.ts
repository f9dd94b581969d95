import { type AnswerOf, type InputOf, type OperationName } from '@concordat/api';

/** The part of a Fastify request that operations use. */
export interface HttpRequest {
  readonly params: Readonly<Record<string, unknown>>;
  readonly query: Readonly<Record<string, unknown>>;
  readonly body: unknown;
  readonly rawBody?: Uint8Array;
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Where it came from. */
  readonly ip: string;
}

/** The part of a Fastify reply that operations use. */
export interface HttpReply {
  status(code: number): HttpReply;
  header(name: string, value: string): HttpReply;
}

/** What a handler is given beside its request. */
export interface Call {
  /** Of an operation that has one. Nothing of it is checked. */
  readonly document: unknown;
  readonly header: (name: string) => string | undefined;
  /** Absent over NATS. */
  readonly http?: { readonly request: HttpRequest; readonly reply: HttpReply };
}

/** One function for each operation, whatever transport brings it. Each throws an ApiError for what it refuses. */
export type Handlers<Names extends OperationName> = {
  readonly [N in Names]: (request: InputOf<N>, call: Call) => AnswerOf<N> | Promise<AnswerOf<N>>;
};
