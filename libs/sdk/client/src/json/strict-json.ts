import { errorMessage } from '@concordat/protocol';

/** Its message names a value that JSON cannot hold. `strictJson` adds the path. */
export class LostValue extends Error {}

/** Replaces a value before it is checked, or throws a LostValue. `original` is the value before its `toJSON`. */
type Prepare = (value: unknown, original: unknown) => unknown;

/** An object or array that is being written, with the key under which its parent holds it. */
interface Level {
  readonly key: string;
  readonly value: unknown;
}

/** Returns whether an object's class has a getter. JSON omits it, together with the private field behind it. */
function inheritsGetter(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  return (
    Object.values(Object.getOwnPropertyDescriptors(prototype)).some((each) => each.get !== undefined) ||
    inheritsGetter(prototype)
  );
}

const typeOf = (value: unknown): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

/** Names a value that JSON would lose or alter. Returns undefined for any other value. */
function nameIfLost(value: unknown, original: unknown): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (value === null) return original !== null && typeOf(original) === 'Date' ? 'an invalid Date' : undefined;
  const type = typeOf(value);
  if (type === 'Object') return inheritsGetter(value as object) ? 'an instance of a class with getters' : undefined;
  return type === 'Array' ? undefined : `a value of type ${type}`;
}

/** Returns the path of a key, such as `items[2].price`. The first level is the whole value. */
const pathOf = (levels: readonly Level[], key: string): string =>
  levels
    .map(({ value }, at) => {
      const name = levels[at + 1]?.key ?? key;
      return Array.isArray(value) ? `[${name}]` : `${at === 0 ? '' : '.'}${name.slice(0, 40)}`;
    })
    .join('');

/**
 * Returns a value's JSON text. Like `JSON.stringify`, it calls `toJSON` and omits undefined properties. It throws
 * `errorOf` with the path of anything else that JSON would lose or alter (Spec §20.12).
 */
export function strictJson(
  whole: unknown,
  errorOf: (problem: string) => Error,
  prepare: Prepare = (value) => value,
): string {
  const levels: Level[] = [];
  let lastKey = '';

  function checked(this: Readonly<Record<string, unknown>>, key: string, given: unknown): unknown {
    while (levels.length > 0 && levels.at(-1)?.value !== this) levels.pop();
    lastKey = key;
    const value = prepare(given, this[key]);
    if (value === undefined && !Array.isArray(this)) return undefined;
    const lost = nameIfLost(value, this[key]);
    if (lost !== undefined) throw new LostValue(lost);
    if (typeof value !== 'object' || value === null) return value;
    if (levels.some((level) => level.value === value)) throw new LostValue('a circular reference');
    levels.push({ key, value });
    return value;
  }

  let text: unknown;
  try {
    text = JSON.stringify(whole, checked);
  } catch (thrown) {
    // The message of `JSON.parse`, which a JsonText calls, would quote the text.
    if ((thrown as Partial<Error> | null)?.name === 'SyntaxError') throw errorOf('a JsonText with invalid text');
    const hasPath = thrown instanceof LostValue && levels.length > 0;
    throw errorOf(hasPath ? `${thrown.message} at '${pathOf(levels, lastKey)}'` : errorMessage(thrown));
  }
  if (typeof text !== 'string') throw errorOf('undefined');
  return text;
}
