import { ApiError, type Operation, type Role, ROLES } from '@concordat/api';

/** An authenticated caller. */
export interface Caller {
  /** The name of the caller's token, or `party/name` of an admitted client. Empty for an anonymous caller. */
  readonly name: string;
  readonly role: Role | 'restricted';
  /** Set if the caller has proven the key of an admitted client. */
  readonly admitted?: { readonly id: string; readonly party: string };
  /** True if the caller has proven a key that does not belong to this member's party. */
  readonly isForeign?: boolean;
}

/** Authenticates callers. */
export interface Access {
  /** Returns the caller that an `Authorization` header identifies, or undefined if the caller is unknown. */
  who(authorization: string | undefined): Caller | undefined;
}

/**
 * The access rule if no tokens are configured: any caller that can reach the port may propose. By default the port is
 * reachable only from this machine.
 */
export const EVERYBODY: Access = { who: () => ({ name: '', role: 'proposer' }) };

/** Returns whether the caller's role is at least `least`. */
export const hasRole = ({ role }: Caller, least: Role): boolean =>
  role !== 'restricted' && ROLES.indexOf(role) >= ROLES.indexOf(least);

/** The fields of an operation that determine who may call it. */
export type Permission = Pick<Operation, 'role' | 'restricted' | 'gatewaySigns'>;

/** Returns the permission that a route requires. */
export type PermissionOf = (method: string, route: string) => Permission;

/** The default roles: `reader` for GET and HEAD, and `proposer` for other methods. */
export const byMethod: PermissionOf = (method) => ({
  role: method === 'GET' || method === 'HEAD' ? 'reader' : 'proposer',
});

/** Throws an ApiError with status 403 if the caller may not use an operation. */
export function checkPermission(caller: Caller, { role, restricted, gatewaySigns }: Permission): void {
  if (role === 'anybody') return;
  const isOpened = caller.role === 'restricted' && restricted === true && gatewaySigns !== true;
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

/** The parts of a Fastify request that identify the caller and the route. */
export interface Call {
  readonly method: string;
  readonly headers: { readonly authorization?: string | undefined };
  readonly routeOptions: { readonly url?: string | undefined };
}

/** The part of a Fastify reply that is used here. */
interface HeaderSink {
  header(name: string, value: string): unknown;
}

const callers = new WeakMap<object, Caller>();

/** Returns the authenticated caller of a request. Returns undefined for an unknown caller on a public route. */
export const callerOf = (request: object): Caller | undefined => callers.get(request);

/** Authenticates the caller of a request, and stores the result for `callerOf`. */
export function identify(access: Access, request: Call): Caller | undefined {
  const caller = access.who(request.headers.authorization);
  if (caller !== undefined) callers.set(request, caller);
  return caller;
}

/** Throws an ApiError if the caller may not use the route: 401 for an unknown caller, 403 for an insufficient role. */
export function checkRole(request: Call, reply: HeaderSink, permissionOf: PermissionOf): void {
  const { url: route } = request.routeOptions;
  const permission = route === undefined ? undefined : permissionOf(request.method, route);
  if (permission === undefined || permission.role === 'anybody') return;
  const caller = callers.get(request);
  if (caller === undefined) {
    const hasToken = request.headers.authorization !== undefined;
    reply.header('WWW-Authenticate', `Bearer realm="concordat"${hasToken ? ', error="invalid_token"' : ''}`);
    const message = hasToken
      ? 'the token is unknown'
      : 'a token is required: send the header Authorization: Bearer TOKEN';
    throw new ApiError(401, 'UNAUTHENTICATED', message);
  }
  checkPermission(caller, permission);
}
