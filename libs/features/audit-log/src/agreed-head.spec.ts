import { agreedHead } from './agreed-head';

const head = (size: number, root = 'a') => ({ size, root });

it.each([
  ['returns the head that all members report', [head(9), head(9), head(9), head(9)], { head: head(9) }],
  ['returns the later of two confirmed heads', [head(7), head(9), head(7), head(9)], { head: head(9) }],
  ['ignores a later head from a single member', [head(7), head(99), head(7), undefined], { head: head(7) }],
  ['ignores a different root from a single member', [head(7), head(7, 'b'), head(7)], { head: head(7) }],
  ['reports no head if enough members have none', [undefined, undefined, head(9)], { head: undefined }],
  ['has no result if too few members agree', [head(7), head(8), head(9), undefined], undefined],
  ['has no result if no member responds', [], undefined],
])("comparing members' reports of the audit log head (size and Merkle root) %s", (_, told, expected) =>
  expect(agreedHead(told, 2)).toEqual(expected),
);
