import { createHash } from 'node:crypto';
import { asciiBytes, asciiText, LayoutError, type Digest, type Hash } from '@concordat/protocol';
import {
  Assembly,
  ENTRY_BYTES_MAX,
  KEY_BYTES_MAX,
  PAGE_BYTES,
  pageDigest,
  PageTree,
  verifyProof,
  type Version,
  versionLoader,
} from './index';
import { entriesIn } from './leaf';
import { type Node } from './node';

const hash: Hash = (...parts) => parts.reduce((state, part) => state.update(part), createHash('sha256')).digest();
const keyOf = (n: number) => asciiBytes(`key/${String(n).padStart(6, '0')}`);
const valueOf = (n: number, bytes = 100) => asciiBytes(String(n).padEnd(bytes, '.').slice(0, bytes));
const text = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');
const listed = (entries: Iterable<readonly [Uint8Array, Uint8Array]>) =>
  Array.from(entries, (entry) => entry.map(text));

/** Returns a seeded generator of pseudo-random integers below a bound. */
function numbers(seed: number) {
  let state = seed;
  return (bound: number) => Math.floor(((state = (state * 48_271) % 0x7fff_ffff) / 0x7fff_ffff) * bound);
}

function filled(keys: number, step = 1): PageTree {
  const tree = new PageTree(hash);
  for (let n = 0; n < keys; n++) tree.put(keyOf(n * step), valueOf(n * step));
  return tree;
}

/** Returns the height of a node. Throws if a page has an invalid size, or if the leaves are at different depths. */
function heightOf({ bytes, branch }: Node, isRoot = true): number {
  const count = branch?.children.length ?? [...entriesIn(bytes, new Uint8Array(0))].length;
  if (count > 1 && bytes.length > PAGE_BYTES) throw new Error(`a page of ${bytes.length} bytes`);
  if (branch === undefined ? count === 0 && !isRoot : count < 2) throw new Error(`a page with ${count} entries`);
  const [below = 0, other] = new Set(branch?.children.map((child) => heightOf(child, false)));
  if (other !== undefined) throw new Error('leaves at different depths');
  return below + 1;
}

describe.each([
  { name: 'small entries', seed: 1, prefix: 0, sizes: [0, 1, 100, 300] },
  { name: 'the longest keys', seed: 2, prefix: KEY_BYTES_MAX - 4, sizes: [0, 10] },
  { name: 'values larger than a page among small ones', seed: 3, prefix: 300, sizes: [0, 10, 100, 100, 3000, 9000] },
])('a Merkle B-tree under random puts and deletes (test data: $name)', ({ seed, prefix, sizes }) => {
  const draw = numbers(seed);
  const named = (n: number) => `${'k'.repeat(prefix)}${n}`;
  const rounds = [9, 9, 9, 9, 5, 5, 1, 1, 0, 0].map((putsOfTen) =>
    Array.from({ length: 500 }, (_, n) => ({
      key: named(draw(800)),
      value: draw(10) < putsOfTen ? valueOf(n, sizes[draw(sizes.length)]) : undefined,
    })),
  );
  rounds.push(Array.from({ length: 800 }, (_, n) => ({ key: named(n), value: undefined })));
  const apply = (tree: PageTree, changes: (typeof rounds)[number]) => {
    for (const { key, value } of changes)
      if (value === undefined) tree.delete(asciiBytes(key));
      else tree.put(asciiBytes(key), value);
  };

  it('matches a Map, keeps valid page sizes, and leaves earlier versions unchanged', () => {
    const [tree, model] = [new PageTree(hash), new Map<string, string>()];
    const kept = rounds.map((changes) => {
      apply(tree, changes);
      for (const { key, value } of changes)
        if (value === undefined) model.delete(key);
        else model.set(key, text(value));
      for (const { key } of changes) expect(tree.valueLength(asciiBytes(key))).toBe(model.get(key)?.length);
      return { version: tree.commit(), expected: [...model].sort(([a], [b]) => (a < b ? -1 : 1)) };
    });
    for (const { version, expected } of kept) expect(listed(version.entries())).toEqual(expected);
    const heights = kept.map(({ version }) => heightOf(version.root));
    expect([Math.max(...heights) > 1, heights.at(-1)]).toEqual([true, 1]);
    expect(kept.at(-1)!.version.digest).toBe(new PageTree(hash).commit().digest);
  });

  it('has the same root hash however often it is saved and reloaded', () => {
    const [once, stored] = [new PageTree(hash), new Map<Digest, Uint8Array>()];
    let often = new PageTree(hash);
    let last: Version | undefined;
    for (const changes of rounds.slice(0, 8)) {
      for (const tree of [once, often]) apply(tree, changes);
      const version = often.commit();
      for (const { digest, bytes } of version.pagesBeyond(last)) stored.set(digest, Buffer.from(bytes));
      last = versionLoader(hash, (digest) => stored.get(digest))(version.digest);
      often = new PageTree(hash, last);
    }
    expect(often.commit().digest).toBe(once.commit().digest);
  });

  it('has the same root hash whether it is saved once at the end or after each change', () => {
    const [once, often] = [new PageTree(hash), new PageTree(hash)];
    for (const change of rounds.slice(0, 8).flat()) {
      for (const tree of [once, often]) apply(tree, [change]);
      often.commit();
    }
    expect(often.commit().digest).toBe(once.commit().digest);
  });

  it('lists, for any two of its versions, exactly the tree nodes that one has and the other lacks', () => {
    const tree = new PageTree(hash);
    const versions = [tree.commit(), ...rounds.map((changes) => (apply(tree, changes), tree.commit()))];
    for (const one of versions)
      for (const other of versions) {
        const theirs = new Set(other.nodes);
        const lacking = one.nodes.filter((node) => !theirs.has(node));
        expect(one.pagesBeyond(other).map(({ digest }) => digest)).toEqual(lacking.map(({ digest }) => digest));
      }
  });
});

describe('a Merkle B-tree stored in pages', () => {
  it('writes only the pages on the path to a changed key', () => {
    const tree = filled(5000);
    const first = tree.commit();
    expect(first.pagesBeyond().length).toBeGreaterThan(150);
    expect([tree.delete(keyOf(5000)), tree.commit().pagesBeyond(first)]).toEqual([undefined, []]);
    tree.put(keyOf(1234), valueOf(0));
    const version = tree.commit();
    const pages = version.pagesBeyond(first);
    expect(pages.map(({ bytes }) => bytes)).toEqual(version.prove(keyOf(1234)));
    expect(pages).toHaveLength(3);
  });

  it('does not write a large value again when a key beside it is added or deleted', () => {
    const tree = new PageTree(hash);
    for (const n of [1, 5]) tree.put(keyOf(n), valueOf(n, 30_000));
    const first = tree.commit();
    const newLargePages = () =>
      tree
        .commit()
        .pagesBeyond(first)
        .filter(({ bytes }) => bytes.length > PAGE_BYTES);
    for (const n of [0, 2, 6]) tree.put(keyOf(n), valueOf(n));
    expect(newLargePages().length).toBe(0);
    for (const n of [0, 2, 6]) tree.delete(keyOf(n));
    expect(newLargePages().length).toBe(0);
  });

  it('has the same root hash as in release 0.3.0 after puts and deletes of values around the page size', () => {
    const draw = numbers(4);
    const sizes = [0, 100, 700, 1500, 3982, 3983, 3984, 9000];
    const tree = new PageTree(hash);
    for (let n = 0; n < 3000; n++) {
      const key = keyOf(7 * draw(400));
      if (draw(3) === 0) tree.delete(key);
      else tree.put(key, valueOf(n, sizes[draw(sizes.length)]));
    }
    expect(tree.commit().digest).toBe('00929702e5606784f3873112af77c5c9e03d7d5cfeb494146c8f8e781fd749da');
  });

  it.each([false, true])('refuses to continue an iteration after a write (committed: %s)', (isCommitted) => {
    const tree = filled(6);
    if (isCommitted) tree.commit();
    expect(() => Array.from(tree.entries(), ([key]) => tree.delete(key))).toThrow('during an iteration');
  });

  it('lists entries until a key lacks the prefix', () => {
    const tree = filled(500);
    const count = (from: number, prefix: string) => [...tree.entries(keyOf(from), asciiBytes(prefix))].length;
    expect([count(110, 'key/0001'), count(99, 'key/0001'), count(7, 'key/0000070'), count(0, '')]).toEqual([
      90, 0, 0, 500,
    ]);
  });

  it('does not change a returned key or value when it is written to again', () => {
    const tree = filled(3);
    const value = tree.get(keyOf(1))!;
    const entries = [...tree.entries(keyOf(1))];
    tree.delete(keyOf(0));
    tree.put(keyOf(2), value);
    expect([value, tree.get(keyOf(2))]).toEqual([valueOf(1), valueOf(1)]);
    expect(entries).toEqual([1, 2].map((n) => [keyOf(n), valueOf(n)]));
  });

  it('concatenates the parts of a value, and applies the size limit to their sum', () => {
    const tree = new PageTree(hash);
    tree.put(keyOf(1), ...['ab', '', 'c'].map(asciiBytes));
    const half = new Uint8Array(ENTRY_BYTES_MAX / 2);
    expect(() => tree.put(keyOf(1), half, half)).toThrow(RangeError);
    expect(text(tree.get(keyOf(1))!)).toBe('abc');
  });

  it('lists entries from a start key, whether or not that key exists', () => {
    const tree = filled(500, 2);
    for (const from of [399, 400])
      expect(Array.from(tree.entries(keyOf(from)), ([key]) => asciiText(key))).toEqual(
        Array.from({ length: 300 }, (_, n) => asciiText(keyOf(400 + 2 * n))),
      );
  });

  it('accepts an empty key and a maximum-size value, and rejects oversized keys and values', () => {
    const tree = filled(100);
    tree.put(new Uint8Array(0), new Uint8Array(ENTRY_BYTES_MAX));
    const before = tree.commit();
    expect(() => tree.put(new Uint8Array(KEY_BYTES_MAX + 1), valueOf(1))).toThrow(
      'the key has 1025 bytes, but the maximum is 1024',
    );
    expect(() => tree.put(keyOf(1), new Uint8Array(ENTRY_BYTES_MAX + 1))).toThrow(RangeError);
    expect([tree.get(new Uint8Array(0))?.length, tree.commit().pagesBeyond(before)]).toEqual([ENTRY_BYTES_MAX, []]);
  });

  it.each([
    ['is empty', new Uint8Array(0)],
    ['ends within a digest', new Uint8Array(40).fill(1, 0, 1)],
    ['has a separator above the key limit', new Uint8Array(33 + 2 + 1028 + 32).fill(1, 0, 1).fill(4, 33, 35)],
  ])('fails to load a branch that matches its digest, but %s', (_, bytes) => {
    const root = pageDigest(hash, bytes);
    expect(() => versionLoader(hash, (digest) => (digest === root ? bytes : undefined))(root)).toThrow('a branch page');
  });

  it('fails to load if a page is missing or corrupted', () => {
    const version = filled(100).commit();
    const pages = version.pagesBeyond();
    const { digest: first, bytes } = pages[1]!;
    const loadWith = (instead: Uint8Array | undefined) => () =>
      versionLoader(hash, (wanted) =>
        wanted === first ? instead : pages.find(({ digest }) => digest === wanted)?.bytes,
      )(version.digest);
    expect(loadWith(undefined)).toThrow(new LayoutError(`page ${first} is missing`));
    expect(loadWith(bytes.with(30, 0))).toThrow(`page ${first} does not match its digest`);
  });
});

describe('a Merkle proof for a key, made of the pages (tree nodes) from root to leaf', () => {
  const tree = filled(5000, 2);
  const before = tree.commit();
  tree.put(keyOf(400), valueOf(7));
  const version = tree.commit();
  const pages = version.prove(keyOf(400));

  it('proves the value of an existing key and the absence of a missing key', () => {
    for (let n = 0; n <= 10_001; n += 7) {
      const verdict = verifyProof(hash, before.digest, keyOf(n), before.prove(keyOf(n)));
      expect(verdict.holds && verdict.value && text(verdict.value)).toBe(
        n % 2 === 0 && n < 10_000 ? text(valueOf(n)) : undefined,
      );
    }
  });

  it.each([
    ['the pages of an earlier version', before.prove(keyOf(400))],
    ['an outdated leaf', pages.with(-1, before.prove(keyOf(400)).at(-1)!)],
    ['the path to a different leaf', version.prove(keyOf(600))],
    ['an empty leaf', pages.with(-1, Uint8Array.of(0))],
    ['no leaf', pages.slice(0, -1)],
    ['no root', pages.slice(1)],
    ['an extra page after the leaf', [...pages, pages.at(-1)!]],
    ['no page', []],
  ])('is rejected with %s', (_, shown) => {
    expect(verifyProof(hash, version.digest, keyOf(400), shown).holds).toBe(false);
  });
});

describe('rebuilding a Merkle tree from pages (tree nodes) fetched from a peer', () => {
  const tree = filled(5000);
  const before = tree.commit();
  tree.put(keyOf(400), valueOf(7));
  const version = tree.commit();

  /**
   * Passes up to `most` missing pages from the tree version `from` to the `Assembly` that is rebuilding the tree.
   * Returns the number of pages passed.
   */
  function serve(assembly: Assembly, from: Version, most = Infinity): number {
    let taken = 0;
    for (; !assembly.isWhole && taken < most; taken++) {
      const [ordinal] = assembly.missing;
      expect(assembly.take(from.nodes[ordinal!]!.bytes)).toBe(ordinal);
    }
    return taken;
  }

  it('requests each page once, and restores all entries', () => {
    const assembly = new Assembly(hash, version.digest);
    expect(serve(assembly, version)).toBe(version.nodes.length);
    expect(listed(assembly.version().entries())).toEqual(listed(version.entries()));
  });

  it('reuses local pages instead of requesting them', () => {
    const assembly = new Assembly(hash, version.digest, { own: before });
    expect(serve(assembly, version)).toBe(3);
    expect(assembly.version().pagesBeyond(before)).toEqual(version.pagesBeyond(before));
  });

  it('does not fetch a page again that an earlier, abandoned transfer already fetched', () => {
    const earlier = new Assembly(hash, before.digest);
    serve(earlier, before, 100);
    expect(serve(new Assembly(hash, version.digest, { earlier }), version)).toBe(version.nodes.length - 97);
  });

  it('keeps fetched pages across two abandoned transfers in a row', () => {
    const first = new Assembly(hash, before.digest);
    serve(first, before, 100);
    const earlier = new Assembly(hash, version.digest, { earlier: first });
    expect(serve(new Assembly(hash, version.digest, { earlier }), version)).toBe(version.nodes.length - 97);
  });

  it('rejects a page from a different version of the tree, and recognizes a page received twice', () => {
    const assembly = new Assembly(hash, version.digest);
    expect(assembly.take(before.root.bytes)).toBeUndefined();
    expect([assembly.take(version.root.bytes), assembly.take(version.root.bytes)]).toEqual([0, 'known']);
  });
});
