import { ENTRY_BYTES_MAX, PageTree, type Version } from '@concordat/page-tree';
import {
  asciiBytes,
  FETCH_PAGES_MAX,
  PAGES_CHUNK,
  PAGES_CHUNK_BYTES,
  portableHash as hash,
  STATE_CHUNK_BYTES,
  StateTree,
  type SnapshotChunk,
} from '@concordat/protocol';
import { packPages, StateParts } from './state-parts';

const pages = new PageTree(hash);
for (let n = 0; n < 300; n++) pages.put(asciiBytes(`key${n}`), new Uint8Array(2100).fill(n));
pages.put(asciiBytes('z'), new Uint8Array(ENTRY_BYTES_MAX - 1));
const before = pages.commit();
pages.put(asciiBytes('key7'), new Uint8Array(2100));
const version = pages.commit();
const tree = new StateTree(hash, new Uint8Array(2 * STATE_CHUNK_BYTES + 1).fill(7), {
  pages: version.digest,
  revision: 1,
});

const chunkAt = (index: number) => ({ index, bytes: tree.chunk(index), path: tree.path(index) }) as SnapshotChunk;
const carrying = (bytes: Uint8Array) => ({ index: PAGES_CHUNK, bytes, path: [] }) as unknown as SnapshotChunk;
const packed = (from: Version, ordinals: readonly number[]) => [...packPages(from, ordinals)].map(carrying);
const begun = (own?: Version, earlier?: StateParts) => new StateParts(hash, tree.shape, own, earlier);

/** Responds honestly to at most `most` FETCH requests. Returns the number of pages that each one requested. */
function supply(parts: StateParts, most = Infinity): number[] {
  const counts: number[] = [];
  while (!parts.isWhole && counts.length < most) {
    const asked = parts.next(new Set());
    const { from, count, pages: ordinals = [] } = parts.requestFor(asked);
    const chunks = [...Array.from({ length: count }, (_, n) => chunkAt(from + n)), ...packed(version, ordinals)];
    expect(
      chunks.filter((chunk) => !parts.answers(chunk, new Set(asked)) || chunk.bytes.length > PAGES_CHUNK_BYTES),
    ).toEqual([]);
    expect(chunks.flatMap((chunk) => parts.take(chunk))).toEqual(asked);
    counts.push(ordinals.length);
  }
  return counts;
}

const sum = (counts: readonly number[]): number => counts.reduce((all, count) => all + count, 0);

describe('a state transfer that downloads snapshot chunks and Merkle tree nodes', () => {
  it('fetches the chunks first, then each tree node exactly once', () => {
    const parts = begun();
    const counts = supply(parts);
    expect([counts[0], Math.max(...counts), sum(counts)]).toEqual([0, FETCH_PAGES_MAX, version.nodes.length]);
    expect(parts.progress).toEqual({ chunks: 3 + sum(counts), chunksInAll: 3 + sum(counts) });
    const state = parts.state();
    expect(new StateTree(hash, state.bytes, tree.shape.shared).digest).toBe(tree.digest);
    expect(state.pages?.pagesBeyond().map(({ digest }) => digest)).toEqual(
      version.pagesBeyond().map(({ digest }) => digest),
    );
  });

  it('is incomplete while tree nodes are missing', () => {
    const parts = begun();
    supply(parts, 1);
    expect(parts.isWhole).toBe(false);
  });

  it('skips tree nodes that the receiver already has from its own state or from an earlier, unfinished transfer', () => {
    expect([sum(supply(begun(before))), sum(supply(begun(version)))]).toEqual([version.pagesBeyond(before).length, 0]);
    const earlier = begun();
    const came = sum(supply(earlier, 4));
    expect(sum(supply(begun(undefined, earlier)))).toBe(version.nodes.length - came);
  });

  it('does not request parts that are already in flight', () => {
    const underWay = [[], [0], [1], [0, 1, 2], [0, 1, 2, 3]];
    expect(underWay.map((parts) => begun().next(new Set(parts)))).toEqual([[0, 1, 2], [1, 2], [0], [3], []]);
  });

  it.each([
    ['a changed chunk', { ...chunkAt(2), bytes: Uint8Array.of(8) }],
    ['a page of another version', packed(before, [0])[0]!],
    ['a page that arrives before its parent', packed(version, [1])[0]!],
    ['a truncated page', carrying(packed(version, [0])[0]!.bytes.subarray(0, -1))],
  ])('rejects %s', (_, chunk) => {
    const parts = begun();
    expect([parts.take(chunk), parts.progress.chunks]).toEqual([undefined, 0]);
  });

  it('ignores a tree node received twice, and rejects any tree node if the snapshot consists only of chunks', () => {
    const [parts, [root]] = [begun(), packed(version, [0])];
    expect([parts.take(root!), parts.take(root!)]).toEqual([[3], []]);
    const plain = new StateParts(hash, new StateTree(hash, tree.state).shape, undefined, undefined);
    expect(plain.take(root!)).toBeUndefined();
  });

  it('gets an empty result when it requests a tree node that the sending peer does not have', () => {
    expect([packed(version, [version.nodes.length]), [...packPages(undefined, [0])]]).toEqual([[], []]);
  });
});
