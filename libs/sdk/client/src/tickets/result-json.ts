import { EventEmitter } from 'node:events';
import { types } from 'node:util';

// Decides which parts of an effect's return value a store keeps. Objects with behaviour, such as clients, sockets and
// the settings of a request, hold credentials, so only data is kept.

/** The fields of an HTTP response that are kept. The others describe the request and the session. */
const RESPONSE_FIELDS = ['status', 'statusCode', 'statusText', 'ok', 'data', 'body'];
/** The fields in which HTTP libraries attach a request to its response. */
const REQUEST_FIELDS = ['request', 'req', 'config'];
/** Matches the names of fields and query parameters that may hold a credential. */
const CREDENTIAL_NAME =
  /^_(?!id$)|key(?!word)|token|secret|pass(?!enger)|auth(?!or(?!i[sz]))|cred(?!it)|cookie|jwt|bearer|header|session|dsn|connection/i;
/** Matches a URL with a user or a password, and the value of an Authorization header. */
const CREDENTIAL_TEXT = /:\/\/[^\s/?#]*@|\bBearer \S+$/m;
const QUERY_NAMES = /(?<=[?&#;])[\w.-]+(?==)/g;
const VALUE_DEPTH_MAX = 8;

type Fields = Record<string, unknown>;

/** The names of the types that a result's JSON text does not preserve. */
export interface Losses {
  /** Values that JSON represents in another form, such as a Map. */
  readonly changed: Set<string>;
  /** Objects that are left out, wholly or in part. */
  readonly omitted: Set<string>;
}

const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);
const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
const isFunction = (value: unknown): boolean => typeof value === 'function';

/** Returns the prototypes of an object's classes, without `Object.prototype`, which differs between realms. */
function classesOf(value: object): object[] {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype === null || Object.getPrototypeOf(prototype) === null ? [] : [prototype, ...classesOf(prototype)];
}

const declaresMethods = (prototype: object): boolean =>
  Object.entries(Object.getOwnPropertyDescriptors(prototype)).some(
    ([name, { value }]) => name !== 'constructor' && isFunction(value),
  );

const isCollection = (value: object): boolean =>
  Array.isArray(value) || ArrayBuffer.isView(value) || types.isMap(value) || types.isSet(value);

/** The `toJSON` of an error, a stream or an emitter is meant for debugging, and includes the request. */
const isLive = (value: object): boolean =>
  value instanceof EventEmitter || value instanceof Error || types.isNativeError(value);

const holdsFunction = (field: unknown): boolean =>
  isFunction(field) || (Array.isArray(field) && field.some(isFunction));

/** Returns true for an object that has methods or holds a function, and has no `toJSON` that says what its data is. */
function hasBehaviour(value: unknown): boolean {
  if (!isObject(value) || isCollection(value) || types.isBoxedPrimitive(value)) return false;
  if (isLive(value)) return true;
  if (isFunction(value['toJSON'])) return false;
  return classesOf(value).some(declaresMethods) || Object.values(value).some(holdsFunction);
}

const holdsCredential = (text: string): boolean =>
  CREDENTIAL_TEXT.test(text) || (text.match(QUERY_NAMES) ?? []).some((name) => CREDENTIAL_NAME.test(name));

/** Returns true if nothing in a value suggests a client, as in an amount of money that has methods for arithmetic. */
function isValueObject(value: unknown, parents: readonly object[] = []): boolean {
  if (typeof value === 'string' || value instanceof URL) return !holdsCredential(String(value));
  if (!isObject(value)) return !isFunction(value);
  if (types.isDate(value)) return true;
  const isOpaque = isLive(value) || !['Object', 'Array'].includes(tagOf(value));
  if (isOpaque || parents.includes(value) || parents.length === VALUE_DEPTH_MAX) return false;
  const path = [...parents, value];
  return Object.entries(value).every(([name, field]) => !CREDENTIAL_NAME.test(name) && isValueObject(field, path));
}

const hasStatus = (value: Fields): boolean => typeof (value['status'] ?? value['statusCode']) === 'number';

/** A response can also be plain data, such as the value of its `toJSON`. Returns undefined if it has no request. */
function withoutRequest(value: Fields): Fields | undefined {
  const names = REQUEST_FIELDS.filter((name) => isObject(value[name]) && 'headers' in value[name]);
  if (names.length === 0 || !hasStatus(value)) return undefined;
  return { ...value, ...Object.fromEntries(names.map((name) => [name, null])) };
}

const isResponse = (value: Fields): boolean =>
  'headers' in value && hasStatus(value) && [value, ...Object.values(value)].some(hasBehaviour);

/**
 * Returns the part of an object that is data, or undefined if all of it is. An object that may be a client keeps its
 * public fields that hold no other object, but only if the effect has returned it, alone or in a list.
 */
function dataPart(value: Fields, isOutermost: boolean): Fields | null | undefined {
  if (isResponse(value)) return Object.fromEntries(RESPONSE_FIELDS.map((name) => [name, value[name]]));
  if (!hasBehaviour(value)) return withoutRequest(value);
  if (isValueObject(value)) return undefined;
  if (!isOutermost || isLive(value)) return null;
  const isKept = ([name, field]: [string, unknown]): boolean =>
    !name.startsWith('_') && (!isObject(field) || Array.isArray(field) || types.isDate(field));
  return Object.fromEntries(Object.entries(value).filter(isKept));
}

/** Returns a JSON substitute for a value that has no JSON type. Returns any other value unchanged. */
function substitute(value: unknown): unknown {
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value))) return String(value);
  if (typeof value === 'function' || typeof value === 'symbol') return undefined;
  if (types.isUint8Array(value)) return Buffer.from(value).toString('base64');
  if (types.isMap(value) || types.isSet(value)) return [...value];
  return value;
}

const classNameOf = (value: object): string =>
  (classesOf(value)[0] as { readonly constructor?: { readonly name?: string } } | undefined)?.constructor?.name ||
  'Object';

/** Returns the JSON text of a result, and adds the types that it does not preserve to `losses`. */
export function resultJson(result: unknown, { changed, omitted }: Losses): string {
  const ancestors: { readonly original: unknown; readonly written: unknown }[] = [];
  function replace(this: Fields, key: string, afterToJson: unknown): unknown {
    while (ancestors.length > 0 && ancestors.at(-1)?.written !== this) ancestors.pop();
    const original = this[key];
    if (ancestors.some((ancestor) => ancestor.original === original)) {
      changed.add('cycle');
      return null;
    }
    const hasToJson = isObject(original) && isFunction(original['toJSON']);
    // `toJSON` has already been applied, so a Buffer keeps its `toJSON` form like any other class that has one.
    const source = hasToJson && !isLive(original) ? afterToJson : original;
    const isOutermost = ancestors.length <= (Array.isArray(result) ? 2 : 1);
    const part = isObject(source) ? dataPart(source, isOutermost) : undefined;
    const written = part === undefined ? substitute(source) : part;
    const isBuiltIn = isObject(original) && !['Object', 'Array'].includes(tagOf(original));
    if (part !== undefined) omitted.add(classNameOf(source as Fields));
    else if (hasToJson || isBuiltIn || !Object.is(written, source)) changed.add(tagOf(original));
    if (isObject(written)) ancestors.push({ original, written });
    return written;
  }
  return JSON.stringify([result], replace).slice(1, -1);
}
