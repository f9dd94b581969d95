import { compareKey } from '@concordat/page-tree';
import { concatBytes, utf8Bytes } from '@concordat/protocol';
import { inSpace, type Space } from '../layout';

/** The names whose UTF-8 bytes sort at or after `from`, and before `to`. */
export interface KeyRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/** A range whose names all have the same longest matching prefix. */
export interface PrefixRange extends KeyRange {
  readonly prefix: string;
}

/** UTF-8 never contains this byte, so it sorts after every continuation of a prefix. */
const END = Uint8Array.of(0xff);

/** Returns the range of all names that start with the prefix. */
export function rangeOf(prefix: string): KeyRange {
  const from = utf8Bytes(prefix);
  return { from, to: concatBytes(from, END) };
}

/** Returns the ranges that distinct, possibly nested prefixes cover, without overlaps and in ascending order. */
export function splitByPrefix(prefixes: readonly string[]): PrefixRange[] {
  const bounds = prefixes.flatMap((prefix) => {
    const { from, to } = rangeOf(prefix);
    return [
      { at: from, opens: prefix },
      { at: to, opens: undefined },
    ];
  });
  bounds.sort((a, b) => compareKey(a.at, b.at));
  const open: string[] = [];
  return bounds.flatMap(({ at: from, opens }, index) => {
    if (opens === undefined) open.pop();
    else open.push(opens);
    const prefix = open.at(-1);
    const to = bounds[index + 1]?.at;
    return prefix === undefined || to === undefined ? [] : [{ prefix, from, to }];
  });
}

/** Returns the storage keys that bound a range of names in a key space. */
export const storageRange = (space: Space, { from, to }: KeyRange): KeyRange => ({
  from: inSpace(space, from.length).raw(from).bytes(),
  to: inSpace(space, to.length).raw(to).bytes(),
});

/** Returns the parts of the ranges that are inside `bounds`, in ascending order. */
export const within = (bounds: KeyRange, ranges: readonly KeyRange[]): KeyRange[] =>
  ranges
    .map(({ from, to }) => ({
      from: compareKey(from, bounds.from) > 0 ? from : bounds.from,
      to: compareKey(to, bounds.to) < 0 ? to : bounds.to,
    }))
    .filter(({ from, to }) => compareKey(from, to) < 0)
    .sort((a, b) => compareKey(a.from, b.from));
