import { isDeepStrictEqual } from 'node:util';

// An array method passes an index to its callback. As part of an action, the index would let a retry with another array
// run the action again.

export type AnyFunction = (...args: never) => unknown;

/** Matches the start of a function that has one parameter. `length` does not count optional and rest parameters. */
const ONE_PARAMETER = /^[\s\w$]*\(\s*([\w$]+|\{[^{}()]*\})\s*\)|^(async\s+)?[\w$]+\s*=>/;

/** Returns true if the arguments end with an element, its index and its array, as those of a callback of `map` do. */
function isFromArrayMethod(args: readonly unknown[]): boolean {
  const [element, index, array] = args.slice(-3);
  return (
    Array.isArray(array) && typeof index === 'number' && index in array && isDeepStrictEqual(array[index], element)
  );
}

export const hasUndeclaredArray = (fn: AnyFunction, args: readonly unknown[]): boolean =>
  args.length > fn.length && isFromArrayMethod(args);

/** A larger number, such as the current time, is a deliberate way to make a call a new action. */
const INDEX_MAX = 1_000_000;
const isIndex = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0 && Number(value) < INDEX_MAX;

/** Returns true for an element and an index that the function cannot read, as `Array.from` passes them. */
export const hasUnreadIndex = (fn: AnyFunction, args: readonly unknown[]): boolean =>
  args.length === 2 && isIndex(args[1]) && ONE_PARAMETER.test(String(fn)) && !/\barguments\b/.test(String(fn));

/** Throws a TypeError for arguments from an array method. An index alone may be meant for an option. */
export function checkIntended(kind: string, fn: AnyFunction, args: readonly unknown[], mayPassIndex: boolean): void {
  if (hasUndeclaredArray(fn, args) || (!mayPassIndex && hasUnreadIndex(fn, args)))
    throw new TypeError(
      `${kind} received an index from an array method, so a retry would not be recognised: ` +
        'pass only the element, as in items.map((item) => protectedFunction(item))',
    );
}
