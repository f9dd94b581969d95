import type { Operation } from './operation';
import routes from './routes.json';

// Routing information for clients. `routes.json` is the table of operations without the schemas, so that a client need
// not load the schema library.

/** The header that carries the approvals of a membership change, over both HTTP and NATS (Spec §7.9). */
export const SIGNATURE_HEADER = 'Concordat-Signature';
/** The metadata with which a signed change of the member table says that members must not check its quorum (Spec §7.14). */
export const CHECKED_METADATA = '{"quorum_checked":true}';
/** The end of the message of WOULD_LOSE_QUORUM. */
export const FORCE_ADVICE =
  'correct that first, or override this check with the option `force` (`--force` in a command)';
/** The NATS header that selects when to respond to a raw envelope: once it is `decided` (the default) or `accepted`. */
export const ANSWER_HEADER = 'Concordat-Answer';
/** The NATS header that, set to `true`, requests the certificate of a raw envelope. */
export const CERTIFICATE_HEADER = 'Concordat-Certificate';
/** The HTTP header with which a client marks its connections as those of one caller. */
export const CALLER_HEADER = 'Concordat-Caller';
/** The HTTP header with which a member tells a client that expires soon its expiry, in milliseconds since 1970. */
export const EXPIRY_HEADER = 'Concordat-Access-Expires';

/** The routing information of an operation. `by` is the service that serves the operation over NATS. */
export type Route = Pick<
  Operation,
  'http' | 'query' | 'verb' | 'raw' | 'idempotent' | 'waits' | 'internal' | 'selectedBy'
> & {
  readonly by: string;
};

const ROUTES = new Map(Object.entries(routes as Readonly<Record<string, Route>>));
const ROUTES_BY_ENDPOINT = new Map<string | undefined, readonly Route[]>();
for (const route of ROUTES.values())
  ROUTES_BY_ENDPOINT.set(route.verb, [...(ROUTES_BY_ENDPOINT.get(route.verb) ?? []), route]);
const PATH_FIELD = /\{(\w+)\}/g;
/** Caches `pathFields`, which every call uses. Its keys come from the table of operations. */
const fieldsByRoute = new Map<string | undefined, readonly string[]>();
/** The timeout for a response that does not wait for a decision. */
export const ANSWER_MS = 5_000;
/** The range and default of `timeout_ms`. */
export const TIMEOUT_MS = { min: 1_000, max: 60_000, default: 30_000 } as const;

const fieldOf = (request: unknown, field: string): unknown =>
  (request as Readonly<Record<string, unknown>> | null)?.[field];

/** Returns the names of the operations that members call on each other. */
export const internalOperations = (): string[] => [...ROUTES].flatMap(([name, { internal }]) => (internal ? name : []));

/** Returns the names of an operation's path parameters. */
export function pathFields({ http }: Pick<Operation, 'http'>): readonly string[] {
  let fields = fieldsByRoute.get(http);
  if (fields === undefined) {
    fields = [...(http ?? '').matchAll(PATH_FIELD)].map(([, field = '']) => field);
    fieldsByRoute.set(http, fields);
  }
  return fields;
}

/**
 * Selects among operations that share a NATS endpoint: the single-item operation if the request names an item,
 * otherwise the list operation.
 */
export const selectOperation = <T extends Pick<Operation, 'http' | 'selectedBy'>>(
  sharing: readonly T[],
  request: unknown,
): T | undefined => {
  const has = (field: string): boolean => fieldOf(request, field) !== undefined;
  const isSelected = (each: T): boolean =>
    each.selectedBy === undefined ? pathFields(each).some(has) : has(each.selectedBy);
  return sharing.find(isSelected) ?? sharing[0];
};

/** Returns the route of an operation, given its name or its NATS endpoint. Throws a TypeError if neither matches. */
export function routeOf(name: string, request: object = {}): Route {
  const route = ROUTES.get(name) ?? selectOperation(ROUTES_BY_ENDPOINT.get(name) ?? [], request);
  if (route === undefined) throw new TypeError(`unknown operation ${name}`);
  return route;
}

/** Returns the default time that a client waits for the response to a request. */
export function responseTimeoutMs({ waits }: Route, request: object): number {
  const asked = fieldOf(request, 'timeout_ms') ?? fieldOf(request, 'wait_ms');
  if (waits !== true) return ANSWER_MS;
  return (
    ANSWER_MS + (Number.isInteger(asked) ? Math.min(Math.max(0, asked as number), TIMEOUT_MS.max) : TIMEOUT_MS.default)
  );
}

/** The path and body of an HTTP request. */
export interface HttpCall {
  /** The path, including the query string. */
  readonly path: string;
  /** The body. Present only for a POST. */
  readonly body?: Readonly<Record<string, unknown>>;
}

const withoutUndefined = (request: object): Readonly<Record<string, unknown>> =>
  Object.values(request).includes(undefined)
    ? Object.fromEntries(Object.entries(request).filter(([, value]) => value !== undefined))
    : (request as Readonly<Record<string, unknown>>);

/**
 * Distributes the fields of a request over the HTTP path, query and body. Throws a TypeError if the operation has no
 * HTTP route. Throws the error that `refusal` creates if a path parameter is missing or invalid.
 */
export function httpCall(
  { http, verb, query = [] }: Omit<Route, 'by'>,
  request: object,
  refusal = (reason: string): Error => new TypeError(reason),
): HttpCall {
  if (http === undefined) throw new TypeError(`${String(verb)} is available only over NATS`);
  // The most frequent calls have all their fields in the body.
  if (http.startsWith('POST ') && query.length === 0 && pathFields({ http }).length === 0)
    return { path: http.slice('POST '.length), body: withoutUndefined(request) };
  const [method, template = ''] = http.split(' ');
  const left = new Map(Object.entries(withoutUndefined(request)));
  const take = (field: string): string => {
    const value = left.get(field);
    if (!left.delete(field)) throw refusal(`${field} is required`);
    return encodeURIComponent(String(value));
  };
  const path = template.replaceAll(PATH_FIELD, (_, field: string) => {
    const part = take(field);
    // Reject an empty segment, `.` and `..`. They would change the path, so that the request could reach a different
    // operation.
    if (/^\.{0,2}$/.test(part)) throw refusal(`${field} cannot be '${part}'`);
    return part;
  });
  const asked = [...left.keys()].filter((field) => method === 'GET' || query.includes(field));
  const search = asked.map((field) => `${encodeURIComponent(field)}=${take(field)}`).join('&');
  return {
    path: search === '' ? path : `${path}?${search}`,
    ...(method === 'POST' && { body: Object.fromEntries(left) }),
  };
}
