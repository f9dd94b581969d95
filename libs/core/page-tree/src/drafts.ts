import { concatBytes, invariant, Writer } from '@concordat/protocol';
import { editBranch, startsIn } from './branch';
import { editLeaf, EMPTY_LEAF, entryBytesOf, leafWith, lengthOf } from './leaf';
import { leafNode, type BranchNode, type Node } from './node';
import { PAGE_BYTES } from './page';

const DRAFTS_MAX = 128;
/** A page exceeds the page size until it is split. */
const BUFFER_BYTES = 3 * PAGE_BYTES;

/** Notes that a node is leaving the tree, so that `finish` does not copy it. */
export function discard(node: Node): void {
  node.draft = undefined;
}

/**
 * A draft is an uncommitted page that is edited in place, in a reused buffer. Most writes go to a few pages, such as the
 * ends of queues, and allocating an array for each write is slow in a process with a large state.
 */
export class Drafts {
  private readonly buffers: Uint8Array[] = [];
  private readonly nodes: Node[] = [];

  /** True if `finish` should be called before the next write to the tree. */
  get isFull(): boolean {
    return this.nodes.length >= DRAFTS_MAX;
  }

  /** Sets a key of a leaf to the concatenated parts, or removes it. Returns the leaf's uncommitted node. */
  edit(leaf: Node, key: Uint8Array, parts: readonly Uint8Array[] | undefined): Node {
    if (leaf.bytes.length + entryBytesOf(key, parts) > BUFFER_BYTES) return leafNode(leafWith(leaf.bytes, key, parts));
    const node = leaf.draft === undefined ? leafNode(leaf.bytes) : leaf;
    node.bytes = editLeaf(this.bufferOf(node), node.bytes, key, parts);
    return node;
  }

  /** Returns an uncommitted leaf with a copy of these runs of encoded entries. */
  leafOf(...runs: readonly Uint8Array[]): Node {
    const length = EMPTY_LEAF.length + lengthOf(runs);
    if (length > BUFFER_BYTES) return leafNode(concatBytes(EMPTY_LEAF, ...runs));
    const node = leafNode(EMPTY_LEAF);
    node.bytes = this.bufferOf(node).subarray(0, length);
    const writer = new Writer(node.bytes).raw(EMPTY_LEAF);
    for (const run of runs) writer.raw(run);
    return node;
  }

  /** Replaces a range of children in the page of an uncommitted branch with one child, or with two and their separator. */
  replaceChildren(parent: BranchNode, range: readonly [number, number], separator?: Uint8Array): void {
    parent.bytes = editBranch(this.bufferOf(parent), parent.branch.starts, range, separator);
    invariant(parent.bytes.length < BUFFER_BYTES, 'a branch must fit into the buffer of a draft');
    parent.branch.starts = startsIn(parent.bytes);
  }

  /** Gives each draft an array of its own. It must not be called during a write, which holds views of the buffers. */
  finish(): void {
    for (const node of this.nodes.splice(0)) {
      if (node.draft !== undefined) node.bytes = node.bytes.slice();
      node.draft = undefined;
    }
  }

  /** Makes an uncommitted node a draft, and returns the buffer that starts with its page. */
  private bufferOf(node: Node): Uint8Array {
    if (node.draft !== undefined) return node.draft;
    node.draft = this.buffers[this.nodes.length] ??= new Uint8Array(BUFFER_BYTES);
    node.draft.set(node.bytes);
    this.nodes.push(node);
    return node.draft;
  }
}
