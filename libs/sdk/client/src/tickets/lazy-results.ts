import { Readable } from 'node:stream';
import { isGeneratorObject, isMap, isSet } from 'node:util/types';

// The body of a generator runs only when it is read, which must happen while its ticket is started.

/** The most items that are read from an iterator. An endless one would otherwise exhaust the memory. */
const ITEMS_MAX = 100_000;

type Source = Iterator<unknown, unknown> | AsyncIterator<unknown, unknown>;

/** The items of each iterator that `completed` has returned. */
const replays = new WeakMap<object, readonly unknown[]>();

const isObject = (value: unknown): value is Record<PropertyKey, unknown> => typeof value === 'object' && value !== null;

/** A class can be iterable for other reasons: a page of an API's results would download all further pages. */
function isLazy(value: unknown): value is Record<PropertyKey, unknown> {
  if (!isObject(value) || replays.has(value)) return false;
  if (value instanceof Readable) return value.readableObjectMode;
  return [Symbol.iterator, Symbol.asyncIterator].some(
    (name) => typeof value[name] === 'function' && (typeof value['next'] === 'function' || Object.hasOwn(value, name)),
  );
}

async function readAll(source: Source): Promise<{ readonly items: unknown[]; readonly end: unknown }> {
  for (const items: unknown[] = []; items.length <= ITEMS_MAX;) {
    const { done, value } = await source.next();
    if (done === true) return { items, end: value };
    items.push(value);
  }
  await source.return?.();
  throw new RangeError(`the function returned an iterator of more than ${ITEMS_MAX} items: return fewer`);
}

function* replay(items: readonly unknown[], end: unknown): Generator<unknown, unknown> {
  yield* items;
  return end;
}

async function* asyncReplay(items: readonly unknown[], end: unknown): AsyncGenerator<unknown, unknown> {
  for (const item of items) yield await item;
  return end;
}

/** Reads an iterator to its end, and resolves with one that yields the same items. Any other value stays unchanged. */
export async function completed<Result>(value: Result): Promise<Result> {
  if (!isLazy(value)) return value;
  const isAsync = Symbol.asyncIterator in value;
  const open = value[isAsync ? Symbol.asyncIterator : Symbol.iterator] as () => Source;
  const { items, end } = await readAll(open.call(value));
  // The items of a plain iterator can be promises of the effect's work.
  await Promise.all(items);
  const again = value instanceof Readable ? Readable.from(items) : (isAsync ? asyncReplay : replay)(items, end);
  replays.set(again, items);
  return again as Result;
}

/** Returns the items of an iterator that `completed` has returned, and any other value unchanged. */
export const itemsOr = (value: unknown): unknown => (isObject(value) ? (replays.get(value) ?? value) : value);

/** An object with methods may keep a generator for its own use. */
function hasMethods(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  return Reflect.ownKeys(prototype).some((name) => name !== 'constructor') || hasMethods(prototype);
}

/** Throws a TypeError if the data of a result holds a generator, which nothing can replace there. */
export function checkNoGenerator(result: unknown): void {
  const seen = new Set([itemsOr(result)]);
  for (const value of seen) {
    if (!isObject(value) || replays.has(value)) continue;
    if (isGeneratorObject(value))
      throw new TypeError('the function must finish its work before it returns, but its result holds a generator');
    if (isMap(value) || isSet(value)) for (const item of value.values()) seen.add(item);
    if (!Array.isArray(value) && hasMethods(value)) continue;
    for (const name of Object.keys(value)) {
      // A getter may throw, which must not change the outcome of an effect that has run.
      const field: unknown = Object.getOwnPropertyDescriptor(value, name)?.value;
      if (isObject(field)) seen.add(field);
    }
  }
}
