import * as fc from 'fast-check';
import { portableHash } from '../portable-hash';
import { merkleRoot } from './merkle';
import { merkleConsistency, verifyMerkleConsistency } from './merkle-consistency';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 200 });

const leavesOf = (count: number): Uint8Array[] => Array.from({ length: count }, (_, i) => Uint8Array.of(i));
const rootOf = (start: number, end: number): Uint8Array => merkleRoot(portableHash, leavesOf(end).slice(start));

interface Claim {
  readonly start: number;
  readonly end: number;
  readonly count: number;
  readonly part: Uint8Array;
  readonly whole: Uint8Array;
  readonly proof: readonly Uint8Array[];
}
const claim = (start: number, end: number, count: number): Claim => ({
  start,
  end,
  count,
  part: rootOf(start, end),
  whole: rootOf(0, count),
  proof: merkleConsistency(portableHash, leavesOf(count), start, end),
});
const holds = ({ start, end, count, part, whole, proof }: Claim): boolean =>
  verifyMerkleConsistency(portableHash, { start, end, root: part }, count, proof, whole);

it('Merkle consistency proofs match the examples of RFC 9162 §2.1.5', () => {
  expect(claim(0, 3, 7).proof).toEqual([rootOf(2, 3), rootOf(3, 4), rootOf(0, 2), rootOf(4, 7)]);
  expect(claim(0, 4, 7).proof).toEqual([rootOf(4, 7)]);
  expect(claim(0, 6, 7).proof).toEqual([rootOf(4, 6), rootOf(6, 7), rootOf(0, 4)]);
});

it('a Merkle consistency proof verifies only with the correct old tree size, for all trees of up to 33 leaves', () => {
  for (let count = 1; count <= 33; count++)
    for (let end = 1; end <= count; end++) {
      const honest = claim(0, end, count);
      expect(holds(honest)).toBe(true);
      expect(holds({ ...honest, end: end + 1 })).toBe(false);
      expect(holds({ ...honest, end: end - 1 })).toBe(false);
      if (end < count) expect(holds({ ...honest, part: rootOf(1, end + 1) })).toBe(false);
    }
});

it('a Merkle range proof can be built only for a subtree-aligned range, and fails verification at a shifted position', () => {
  const count = 21;
  let subtrees = 0;
  for (let start = 1; start < count; start++)
    for (let end = start + 1; end <= count; end++) {
      const width = 2 ** Math.ceil(Math.log2(end - start));
      if (start % width !== 0) {
        expect(() => claim(start, end, count)).toThrow(RangeError);
        continue;
      }
      subtrees++;
      const honest = claim(start, end, count);
      expect(holds(honest)).toBe(true);
      expect(holds({ ...honest, start: start - width, end: end - width })).toBe(false);
    }
  expect(subtrees).toBeGreaterThan(40);
});

it('a Merkle consistency proof is rejected if it has a changed, missing or extra hash', async () => {
  const sizes = fc
    .integer({ min: 2, max: 70 })
    .chain((count) => fc.tuple(fc.integer({ min: 1, max: count - 1 }), fc.constant(count)));
  await fc.assert(
    fc.property(sizes, fc.nat(), fc.nat(31), ([end, count], place, byte) => {
      const honest = claim(0, end, count);
      const { proof, part, whole } = honest;
      const at = place % proof.length;
      const flip = (bytes: Uint8Array): Uint8Array => bytes.with(byte, bytes[byte]! ^ 1);
      const changes: readonly Partial<Claim>[] = [
        { proof: proof.with(at, flip(proof[at]!)) },
        { proof: proof.with(at, proof[at]!.subarray(1)) },
        { proof: proof.toSpliced(at, 1) },
        { proof: proof.toSpliced(at, 0, part) },
        { proof: [...proof, whole] },
        { part: flip(part) },
        { whole: flip(whole) },
        { part: whole, whole: part },
      ];
      expect(changes.map((change) => holds({ ...honest, ...change }))).toEqual(changes.map(() => false));
    }),
  );
});

it.each([
  { name: 'no leaves', start: 0, end: 0, count: 3 },
  { name: 'more leaves than the tree has', start: 0, end: 4, count: 3 },
  { name: 'a negative start', start: -1, end: 1, count: 3 },
  { name: 'a fractional leaf count', start: 0, end: 1.5, count: 3 },
  { name: 'an infinite tree size', start: 0, end: 1, count: Number.POSITIVE_INFINITY },
])('a Merkle consistency proof is rejected with $name', ({ start, end, count }) => {
  const root = portableHash();
  expect(verifyMerkleConsistency(portableHash, { start, end, root }, count, [], root)).toBe(false);
  if (end !== 1) expect(() => merkleConsistency(portableHash, leavesOf(3), start, end)).toThrow(RangeError);
});

it('verification of a Merkle consistency proof terminates for a tree of 2^53 - 1 leaves', () => {
  const proof = Array.from({ length: 54 }, () => new Uint8Array(32));
  const range = { start: 0, end: Number.MAX_SAFE_INTEGER - 1, root: new Uint8Array(32) };
  expect(verifyMerkleConsistency(portableHash, range, Number.MAX_SAFE_INTEGER, proof, new Uint8Array(32))).toBe(false);
});
