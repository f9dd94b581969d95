import { CALLER_HEADER } from '@concordat/api';
import { normalizeIP } from '@fastify/rate-limit';
import { callerOf } from './caller-check';

/** Identifies a caller, so that callers can get equal shares of a busy process. */
export interface CallSource {
  /** The name of the caller's token or, without a token, its address. All callers over NATS are one client. */
  readonly client: string;
  /** Distinguishes the programs of one client. The caller can choose it, so it only divides that client's share. */
  readonly instance: string;
}

/** The parts of a Fastify request that identify its source. */
export interface SourcedRequest {
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** The IP address of the caller. */
  readonly ip: string;
  readonly socket?: { readonly remotePort?: number | undefined };
}

const INSTANCE_LENGTH_MAX = 128;
const HEADER = CALLER_HEADER.toLowerCase();

/** Returns the client of an HTTP request. A token's name cannot contain a space, so it never equals another name. */
export function clientOf(request: { readonly ip: string | undefined }): string {
  const name = callerOf(request)?.name ?? '';
  // A socket that is already closed has no address.
  return name === '' ? `from ${request.ip === undefined ? '' : normalizeIP(request.ip)}` : name;
}

/** Without the caller header, each connection counts as one instance. */
export const httpSource = (request: SourcedRequest): CallSource => ({
  client: clientOf(request),
  instance: request.headers[HEADER]?.slice(0, INSTANCE_LENGTH_MAX) ?? String(request.socket?.remotePort),
});

export const natsSource = (inbox: string): CallSource => ({
  client: 'over NATS',
  instance: inbox.slice(0, INSTANCE_LENGTH_MAX),
});
