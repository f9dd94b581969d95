import { type Role } from '@concordat/api';
import { ApiError } from '@concordat/nats';
import { type Access, type Caller, mayAs } from './access';

/** The least role that may call a route; undefined for one that is open to everybody. */
export type LeastRoleOf = (method: string, route: string) => Role | undefined;

/** Whoever reads needs the least, whoever has something done may propose. */
export const byMethod: LeastRoleOf = (method) => (method === 'GET' || method === 'HEAD' ? 'reader' : 'proposer');

/** The part of a Fastify request that tells who calls what. */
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

/** Who sent a request that was let in; undefined for somebody unknown at an open door. */
export const callerOf = (request: object): Caller | undefined => callers.get(request);

/** Finds out who calls. */
export function identify(access: Access, request: Call): Caller | undefined {
  const caller = access.who(request.headers.authorization);
  if (caller !== undefined) callers.set(request, caller);
  return caller;
}

/** Throws an ApiError when that caller may not call that route: 401 for nobody that is known, 403 for too small a role. */
export function checkRole(request: Call, reply: HeaderSink, leastRoleOf: LeastRoleOf): void {
  const { url: route } = request.routeOptions;
  const least = route === undefined ? undefined : leastRoleOf(request.method, route);
  if (least === undefined) return;
  const caller = callers.get(request);
  if (caller === undefined) {
    const given = request.headers.authorization !== undefined;
    reply.header('WWW-Authenticate', `Bearer realm="concordat"${given ? ', error="invalid_token"' : ''}`);
    const message = given ? 'the token is not known here' : 'a token is needed: Authorization: Bearer TOKEN';
    throw new ApiError(401, 'UNAUTHENTICATED', message);
  }
  if (!mayAs(caller, least))
    throw new ApiError(
      403,
      'FORBIDDEN',
      `${caller.name || 'whoever has no token'} is a ${caller.role}: this takes a ${least}`,
    );
}
