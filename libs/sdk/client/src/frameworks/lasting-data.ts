import { isObject } from './internals';

// Reads the data that a later request repeats from a framework's context.

// Frozen (specification 20.1): these rules decide the keys of released tickets. After any change, a replay could miss
// its ticket and run again. Users set `key` or `conversation` instead.

// These patterns match the names of a context's fields, in lower case and without separators.
const PER_REQUEST =
  /^x?((request|req|trace|span|correlation|run)id|traceparent|now|timestamp|startedat|deadline|attempt)$/;
const CREDENTIAL = /(token|secret|password|apikey|authorization|cookie|jwt)$/;
export const USER = /^(user(id|name)?|(thread|chat|conversation)id)$/;
export const TENANT = /^((tenant|customer|account|org|organi[sz]ation|workspace)(id)?|(user)?email)$/;
const IDENTIFIER = /(id|name|email|user|tenant|account|customer)$/;
const DEPTH_MAX = 8;

const matches = (pattern: RegExp, name: string): boolean => pattern.test(name.toLowerCase().replace(/[_-]/g, ''));

export function read(instance: object, name: string): unknown {
  try {
    return (instance as Record<string, unknown>)[name];
  } catch {
    // A getter may throw if its value is not set.
    return undefined;
  }
}

/** An instance of a class may be a connection pool whose state changes, so only its identifiers count. */
function entriesOf(value: object): [string, unknown][] {
  if (value instanceof Map || value instanceof Set || value instanceof Headers)
    return [...(value as Map<unknown, unknown>).entries()].map(([name, each]) => [String(name), each]);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null)
    return Object.entries(value);
  return [...Object.keys(value), ...Object.getOwnPropertyNames(prototype)]
    .filter((name) => matches(IDENTIFIER, name) || matches(CREDENTIAL, name))
    .map((name) => [name, read(value, name)]);
}

function dataOf(value: unknown, isIgnored: (name: string) => boolean, parents: readonly object[] = []): unknown {
  if (!isObject(value)) return typeof value === 'function' ? undefined : value;
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (value instanceof URL) return value.href;
  if (parents.includes(value) || parents.length === DEPTH_MAX) return undefined;
  const entries = entriesOf(value)
    .filter(([name]) => !isIgnored(name))
    .map(([name, each]) => [name, dataOf(each, isIgnored, [...parents, value])] as const)
    .filter(([, each]) => each !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Returns the fields of a context that have such a name and hold an id, or an object with an `id`. */
export const idsIn = (context: unknown, pattern: RegExp): [string, unknown][] =>
  (isObject(context) ? entriesOf(context) : [])
    .filter(([name]) => matches(pattern, name))
    .map(([name, each]): [string, unknown] => [name, isObject(each) ? each['id'] : each])
    .filter(([, id]) => id !== '' && (typeof id === 'string' || typeof id === 'number'));

/** Returns the part of a context that a later request repeats. A credential counts unless another field names the user. */
export function lastingPart(context: unknown): unknown {
  const hasUser = idsIn(context, USER).length > 0;
  return dataOf(context, (name) => matches(PER_REQUEST, name) || (hasUser && matches(CREDENTIAL, name)));
}

// End of the frozen rules.
