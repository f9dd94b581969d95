import { ApiError, EXPIRY_HEADER, type Operation, type Role, ROLES } from '@concordat/api';
import { isAccessProof } from '@concordat/protocol';
import { type Problem } from '../problems/problems';

/** An authenticated caller. */
export interface Caller {
  /** The name of the caller's token, or `party/name` of an admitted client. Empty for an anonymous caller. */
  readonly name: string;
  readonly role: Role | 'restricted';
  /** Set if the caller has proven the key of an admitted client, or has sent that client's token. */
  readonly admitted?: { readonly id: string; readonly party: string };
  /** Set if that client expires soon: its expiry, in milliseconds since 1970. */
  readonly expiresAt?: number;
  /** True if the caller has proven a key that does not belong to this member's party. */
  readonly isForeign?: boolean;
  /** The id of the admitted client to which the caller's token belongs. */
  readonly tokenOf?: string;
  /** Returns false once the caller has lost its access or has another role. Absent if that cannot happen. */
  readonly isCurrent?: () => boolean;
}

/** Authenticates callers. */
export interface Access {
  /**
   * Returns the caller that an `Authorization` header identifies, or undefined if the caller is unknown. Rejects with an
   * ApiError if there is a more specific reason. `address` identifies the sender until it is authenticated.
   */
  who(authorization: string | undefined, address?: string): Caller | undefined | Promise<Caller | undefined>;
  /** Returns the faults in the files that define the callers. */
  problems?(): readonly Problem[];
}

/** The access rule if no tokens are configured: any caller that can reach the port may propose. */
export const EVERYBODY: Access = { who: () => ({ name: '', role: 'proposer' }) };

/** Returns whether the caller's role is at least `least`. */
export const hasRole = ({ role }: Caller, least: Role): boolean =>
  role !== 'restricted' && ROLES.indexOf(role) >= ROLES.indexOf(least);

/** The fields of an operation that determine who may call it. */
export interface Permission extends Pick<Operation, 'role' | 'restricted' | 'gatewaySigns' | 'session'> {
  /**
   * Marks a route that is meant to be public, and grants nothing for reaching the port. It skips the OriginCheck, and
   * is also served on the approvers' port.
   */
  readonly anyOrigin?: true;
}

/** Returns the permission that a route requires. */
export type PermissionOf = (method: string, route: string) => Permission;

/** The default roles: `reader` for GET and HEAD, and `proposer` for other methods. */
export const byMethod: PermissionOf = (method) => ({
  role: method === 'GET' || method === 'HEAD' ? 'reader' : 'proposer',
});

/** Throws an ApiError with status 403 if the caller may not use an operation. */
export function checkPermission(caller: Caller, { role, restricted, gatewaySigns }: Permission): void {
  if (role === 'anybody') return;
  const isOpened = caller.role === 'restricted' && restricted !== undefined && gatewaySigns !== true;
  if (!isOpened && !hasRole(caller, role))
    throw new ApiError(
      403,
      'FORBIDDEN',
      `${caller.name || 'a caller without a token'} has the role ${caller.role}, but this operation requires the role ${role}`,
    );
  if (gatewaySigns === true && caller.isForeign === true)
    throw new ApiError(
      403,
      'OTHER_PARTY',
      `this member does not sign requests for ${caller.name}: sign the request, or send it to your own party's member`,
    );
}

/** The parts of a Fastify request that identify the caller. */
export interface Call {
  readonly headers: { readonly authorization?: string | undefined };
}

/** The part of a Fastify reply that is used here. */
interface HeaderSink {
  header(name: string, value: string): unknown;
}

const BEARER = /^Bearer +([A-Za-z0-9._~+/-]+=*)$/i;
const HEADER_LENGTH_MAX = 1_024;

/** Returns the token or proof in an `Authorization` header. */
export const bearerOf = (authorization = ''): string | undefined =>
  authorization.length > HEADER_LENGTH_MAX ? undefined : BEARER.exec(authorization)?.[1];

/** Returns the error for a caller whose `Authorization` header identifies nobody. */
function unauthenticated(authorization: string | undefined): ApiError {
  if (authorization === undefined)
    return new ApiError(401, 'UNAUTHENTICATED', 'a token is required: send the header Authorization: Bearer TOKEN');
  const message = isAccessProof(bearerOf(authorization) ?? '')
    ? 'the proof of the key is malformed, or was sent to a guard, which accepts only tokens'
    : 'the token is unknown';
  return new ApiError(401, 'UNAUTHENTICATED', message);
}

const callers = new WeakMap<object, Caller>();
const refusals = new WeakMap<object, ApiError>();

/** Returns the authenticated caller of a request. Returns undefined for an unknown caller on a public route. */
export const callerOf = (request: object): Caller | undefined => callers.get(request);

/** Authenticates the caller of a request, and stores the result for `callerOf`. */
export async function identify(access: Access, request: Call, address: string): Promise<void> {
  try {
    const caller = await access.who(request.headers.authorization, address);
    if (caller !== undefined) callers.set(request, caller);
  } catch (thrown) {
    if (!(thrown instanceof ApiError)) throw thrown;
    // A refused caller still counts toward the rate limit of its address, and may use public routes.
    refusals.set(request, thrown);
  }
}

/**
 * Throws an ApiError if the caller may not use the route: 401 for an unknown caller, 403 for an insufficient role. Also
 * tells a caller that expires soon of that.
 */
export function checkRole(request: Call, reply: HeaderSink, permission: Permission | undefined): void {
  if (permission === undefined || permission.role === 'anybody') return;
  const caller = callers.get(request);
  if (caller === undefined) {
    const hasToken = request.headers.authorization !== undefined;
    const refusal = refusals.get(request) ?? unauthenticated(request.headers.authorization);
    if (refusal.status === 401)
      reply.header('WWW-Authenticate', `Bearer realm="concordat"${hasToken ? ', error="invalid_token"' : ''}`);
    throw refusal;
  }
  if (caller.expiresAt !== undefined) reply.header(EXPIRY_HEADER, String(caller.expiresAt));
  checkPermission(caller, permission);
}
