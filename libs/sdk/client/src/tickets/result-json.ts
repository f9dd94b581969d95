import { EventEmitter } from 'node:events';
import { types } from 'node:util';
import { unlessThrown } from '@concordat/protocol';

// A store keeps the JSON form of an effect's return value, except for three types of objects that hold credentials
// (specification 20.5). No rule can tell a token from an order's id by its name or text, so neither matters.

/** The fields of an HTTP response that are kept. The others describe the request and the session. */
const RESPONSE_FIELDS = ['status', 'statusCode', 'statusText', 'ok', 'data', 'body'];
const WEB_STREAMS = ['ReadableStream', 'WritableStream', 'TransformStream'];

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

const hasMethods = (value: object): boolean =>
  classesOf(value).some((prototype) =>
    Object.entries(Object.getOwnPropertyDescriptors(prototype)).some(
      ([name, field]) => name !== 'constructor' && isFunction(field.value),
    ),
  );

/** JSON keeps only an instance's fields, so its methods and getters would be missing from a repeated call's result. */
const hasMembers = (value: object): boolean =>
  classesOf(value).some((prototype) => Reflect.ownKeys(prototype).some((name) => name !== 'constructor'));

const isCollection = (value: object): boolean =>
  Array.isArray(value) || ArrayBuffer.isView(value) || types.isMap(value) || types.isSet(value);

/** Returns true for an object that JSON writes field by field, unlike a list or a boxed string. */
const hasFields = (value: unknown): value is Fields =>
  isObject(value) && !isCollection(value) && !types.isBoxedPrimitive(value);

const holdsFunction = (value: unknown): boolean => hasFields(value) && Object.values(value).some(isFunction);

const isError = (value: unknown): boolean => value instanceof Error || Error.isError(value);

const isStreamOrEmitter = (value: unknown): boolean =>
  value instanceof EventEmitter || value instanceof EventTarget || WEB_STREAMS.includes(tagOf(value));

/** The `toJSON` of an error, a stream or an emitter is meant for debugging, and includes the request. */
const isLive = (value: unknown): boolean => isError(value) || isStreamOrEmitter(value);

/** The clients of SDKs keep a function such as `fetch` in a field, beside their credentials. */
const isClient = (value: Fields): boolean =>
  classesOf(value).length > 0 && !isFunction(value['toJSON']) && holdsFunction(value);

/**
 * HTTP libraries have no common class, and some return plain objects. A response therefore is an object with a status
 * code and headers that is more than data: it or its headers have methods, or it holds its connection or its settings.
 */
function isResponse(value: Fields): boolean {
  const { headers, status = value['statusCode'] } = value;
  if (!isObject(headers) || Array.isArray(headers) || isError(value)) return false;
  if (typeof status !== 'number' || status < 100 || status > 599) return false;
  const parts = [value, ...Object.values(value)];
  return [value, headers].some(hasMethods) || parts.some((part) => isStreamOrEmitter(part) || holdsFunction(part));
}

/** Returns what is stored in place of an object, or undefined if its JSON form is stored. */
function replacementOf(value: Fields): Fields | null | undefined {
  // A getter that JSON does not read may throw.
  if (unlessThrown(() => isResponse(value)))
    return Object.fromEntries(RESPONSE_FIELDS.map((name) => [name, value[name]]));
  return isLive(value) || isClient(value) ? null : undefined;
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
    const part = hasFields(source) ? replacementOf(source) : undefined;
    const written = part === undefined ? substitute(source) : part;
    const isBuiltIn = isObject(original) && !['Object', 'Array'].includes(tagOf(original));
    if (part !== undefined) omitted.add(classNameOf(source as Fields));
    else if (hasToJson || isBuiltIn || !Object.is(written, source)) changed.add(tagOf(original));
    else if (hasFields(source) && hasMembers(source)) changed.add(classNameOf(source));
    if (isObject(written)) ancestors.push({ original, written });
    return written;
  }
  return JSON.stringify([result], replace).slice(1, -1);
}
