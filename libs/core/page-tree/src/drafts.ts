import { editLeaf, entryBytesOf, leafWith } from './leaf';
import { leafNode, type Node } from './node';
import { PAGE_BYTES } from './page';

const DRAFTS_MAX = 64;
/** A leaf exceeds the page size until it is split. */
const BUFFER_BYTES = 2 * PAGE_BYTES;

/** Notes that a leaf is leaving the tree, so that `finish` does not copy it. */
export function discard(leaf: Node): void {
  leaf.draft = undefined;
}

/**
 * A draft is an uncommitted leaf that is edited in place, in a reused buffer. Most writes go to a few leaves, such as the
 * ends of queues, and allocating an array for each write is slow in a process with a large state.
 */
export class Drafts {
  private readonly buffers: Uint8Array[] = [];
  private readonly nodes: Node[] = [];

  /** Sets a key of a leaf to the concatenated parts, or removes it. Returns the leaf's uncommitted node. */
  edit(leaf: Node, key: Uint8Array, parts: readonly Uint8Array[] | undefined): Node {
    if (leaf.bytes.length + entryBytesOf(key, parts) > BUFFER_BYTES) return leafNode(leafWith(leaf.bytes, key, parts));
    const node = leaf.draft === undefined ? leafNode(leaf.bytes) : leaf;
    node.draft ??= this.bufferFor(node);
    node.bytes = editLeaf(node.draft, node.bytes, key, parts);
    return node;
  }

  /** Gives each draft an array of its own, which never changes. */
  finish(): void {
    for (const node of this.nodes.splice(0)) {
      if (node.draft !== undefined) node.bytes = node.bytes.slice();
      node.draft = undefined;
    }
  }

  private bufferFor(node: Node): Uint8Array {
    if (this.nodes.length === DRAFTS_MAX) this.finish();
    const buffer = (this.buffers[this.nodes.length] ??= new Uint8Array(BUFFER_BYTES));
    buffer.set(node.bytes);
    this.nodes.push(node);
    return buffer;
  }
}
