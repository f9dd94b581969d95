import { CALLER_HEADER } from '@concordat/api';
import { normalizeIP } from '@fastify/rate-limit';
import { callerOf } from './caller-check';

/** Identifies a caller, so that callers can get equal shares of a busy process. */
export interface CallSource {
  /** The member that has proved that it makes the call (Spec §13.8). It has a share of its own. */
  readonly member?: string | undefined;
  /** The party of an admitted client. All other callers together count as one more party. */
  readonly party?: string | undefined;
  /** The caller's name or, without one, its address. All other callers over NATS are one client. */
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

/** Names an anonymous caller, so that it never equals an authenticated one. A closed socket has no address. */
export const addressOf = (ip: string | undefined): string => `from ${ip === undefined ? '' : normalizeIP(ip)}`;

/** Returns the client of an HTTP request. */
export function clientOf(request: { readonly ip: string | undefined }): string {
  const name = callerOf(request)?.name ?? '';
  return name === '' ? addressOf(request.ip) : name;
}

/** Without the caller header, each connection counts as one instance. */
export const httpSource = (request: SourcedRequest): CallSource => ({
  party: callerOf(request)?.admitted?.party,
  client: clientOf(request),
  instance: request.headers[HEADER]?.slice(0, INSTANCE_LENGTH_MAX) ?? String(request.socket?.remotePort),
});

export const natsSource = (inbox: string, member: string | undefined): CallSource => ({
  member,
  client: 'over NATS',
  instance: member ?? inbox.slice(0, INSTANCE_LENGTH_MAX),
});
