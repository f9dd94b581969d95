import { LayoutError, type Digest, type Hash } from '@concordat/protocol';
import { entriesBelow, heightOf, levelBelow, pageOf, pathTo, committedNode, type Node } from './node';
import { pageDigest, type Page } from './page';

/**
 * An immutable snapshot of a tree. It shares all unchanged pages with later versions. Returned keys and values are
 * views and must not be modified.
 */
export class Version {
  private ordered: readonly Node[] | undefined;

  /** Only `PageTree.commit`, `versionLoader` and `Assembly` create versions. */
  constructor(
    readonly digest: Digest,
    readonly root: Node,
  ) {}

  /** All nodes in breadth-first order, each level in key order. A page's index in this list is its ordinal. */
  get nodes(): readonly Node[] {
    if (this.ordered !== undefined) return this.ordered;
    let nodes: Node[] = [];
    for (let level = [this.root]; level.length > 0; level = levelBelow(level)) nodes = nodes.concat(level);
    return (this.ordered = nodes);
  }

  /** Yields the keys and values in ascending order, starting at the key `from`. */
  entries(from: Uint8Array = new Uint8Array(0)): Generator<readonly [Uint8Array, Uint8Array]> {
    return entriesBelow(this.root, from);
  }

  /** Returns the pages from the root to the key's leaf. They prove the key's value or its absence. */
  prove(key: Uint8Array): Uint8Array[] {
    return pathTo(this.root, key).map(({ bytes }) => bytes);
  }

  /**
   * Returns the pages that this version does not share with `other`, or all pages if `other` is omitted. Shared
   * subtrees are skipped.
   */
  pagesBeyond(other?: Version): Page[] {
    const pages: Page[] = [];
    let [own, theirs] = [[this.root], other === undefined ? [] : [other.root]];
    let ahead = other === undefined ? 0 : heightOf(this.root) - heightOf(other.root);
    for (; ahead < 0; ahead++) theirs = levelBelow(theirs);
    for (; own.length > 0; ahead--) {
      if (ahead <= 0) {
        [own, theirs] = unshared(own, theirs);
        theirs = levelBelow(theirs);
      }
      for (const node of own) pages.push(pageOf(node));
      own = levelBelow(own);
    }
    return pages;
  }
}

/**
 * The number of positions that `unshared` scans ahead for a matching node. A node that is not found within that
 * distance is looked up in a set afterwards.
 */
const NEAR = 16;

/**
 * Compares one level of two versions, and returns the nodes that are unique to each. Most nodes appear in both lists in
 * the same order, so a linear scan matches them.
 */
function unshared(own: readonly Node[], theirs: readonly Node[]): [Node[], Node[]] {
  const [unmatched, alone]: [Node[], Set<Node>] = [[], new Set()];
  let next = 0;
  for (const node of own) {
    let at = next;
    while (at < next + NEAR && theirs[at] !== node) at++;
    if (theirs[at] !== node) unmatched.push(node);
    else {
      if (at > next) for (const passed of theirs.slice(next, at)) alone.add(passed);
      next = at + 1;
    }
  }
  for (const passed of theirs.slice(next)) alone.add(passed);
  return [unmatched.filter((node) => !alone.delete(node)), [...alone]];
}

/** Returns the stored page with a digest, or undefined if there is none. */
export type ReadPage = (digest: Digest) => Uint8Array | undefined;

/**
 * Returns a function that loads versions from untrusted pages. Versions from the same loader share their common nodes.
 * The function throws a LayoutError that names any missing or corrupt page.
 */
export function versionLoader(hash: Hash, read: ReadPage): (digest: Digest) => Version {
  const loaded = new Map<Digest, Node>();
  const nodeOf = (digest: Digest): Node => {
    const known = loaded.get(digest);
    if (known !== undefined) return known;
    const bytes = read(digest);
    if (bytes === undefined) throw new LayoutError(`page ${digest} is missing`);
    if (pageDigest(hash, bytes) !== digest)
      throw new LayoutError(`the content of page ${digest} does not match its digest`);
    const node = committedNode({ digest, bytes }, nodeOf);
    loaded.set(digest, node);
    return node;
  };
  return (digest) => new Version(digest, nodeOf(digest));
}
