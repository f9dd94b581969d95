import * as fc from 'fast-check';
import { isDeepStrictEqual } from 'node:util';
import { canonicalArguments } from './arguments';
import { similarTo, type Tolerance } from './similar-arguments';

const areSimilar = (one: unknown, other: unknown, tolerance: Tolerance = {}): boolean =>
  similarTo(canonicalArguments(one), tolerance)(canonicalArguments(other));

const BY_POSITION = { by_position: true };

it.each<[unknown, unknown, Tolerance, boolean]>([
  [{ a: 1 }, { a: 1, b: 2 }, {}, true],
  [{ a: { b: 1 } }, { a: { b: 1, 'c"': [2] }, d: 3 }, {}, true],
  [{ a: 1 }, { a: 2, b: 2 }, {}, false],
  [{ a: 1, b: 2 }, { a: 1, c: 2 }, {}, false],
  [{ a: { b: 1, c: 1 } }, { a: { b: 1 }, d: 3 }, {}, false],
  [{}, { a: 1 }, {}, false],
  [[1], [1, 2], {}, false],
  [{ a: [{ b: 1 }] }, { a: [{ b: 1, c: 2 }] }, {}, false],
  [[1], [1, 2], BY_POSITION, true],
  [{ a: 1 }, [{ a: 1, b: 2 }, 'note'], BY_POSITION, true],
  [[], [1], BY_POSITION, false],
  [[[1]], [[1, 2]], BY_POSITION, false],
  [Array.from({ length: 12 }, (_, at) => at), Array.from({ length: 9 }, (_, at) => at), BY_POSITION, true],
  [{ server: 'a', tool: 'pay' }, { server: { url: 'b' }, tool: 'pay' }, { ignore: ['/server'] }, true],
  [{ server: 'a', tool: 'pay' }, { server: 'a', tool: 'get' }, { ignore: ['/server'] }, false],
  [{ id: 1 }, { id: 2, to: 'ann' }, { ignore: ['/id'] }, false],
  [{ a: [{ 'i/d': 1, n: 1 }] }, { a: [{ n: 1 }] }, { ignore: ['/a/0/i~1d'] }, true],
  [{ a: [{ id: 1, n: 1 }] }, { a: [{ id: 2, n: 1, m: 1 }] }, { ignore: ['/a/0/id'] }, false],
  [{ a: { b: 1 }, c: 1 }, { a: 2, c: 1 }, { ignore: ['/a/b', '/a', '/a/b/c'] }, true],
])('%j and %j are similar under %j: %s', (one, other, tolerance, expected) => {
  expect([areSimilar(one, other, tolerance), areSimilar(other, one, tolerance)]).toEqual([expected, expected]);
});

it('agrees with a comparison of parsed values', async () => {
  const isRecord = (value: unknown): value is Record<string, unknown> =>
    typeof value === 'object' && value !== null && !Array.isArray(value);
  const covers = (wider: unknown, value: unknown): boolean =>
    !isRecord(wider) || !isRecord(value) || Object.keys(value).length === 0
      ? isDeepStrictEqual(wider, value)
      : Object.entries(value).every(([name, each]) => name in wider && covers(wider[name], each));
  const leaf = fc.constantFrom(1, '}', [1], [{ a: 1 }]);
  const objectOf = (value: fc.Arbitrary<unknown>) =>
    fc.dictionary(fc.constantFrom('a', 'a"', '10', '9'), value, { maxKeys: 3, noNullPrototype: true });
  const json = objectOf(fc.oneof(leaf, objectOf(leaf)));
  await fc.assert(
    fc.property(json, json, fc.boolean(), (one, added, isMerged) => {
      const other = isMerged ? { ...one, ...added } : added;
      expect(areSimilar(one, other)).toBe(covers(one, other) || covers(other, one));
    }),
    { numRuns: 2000 },
  );
});
