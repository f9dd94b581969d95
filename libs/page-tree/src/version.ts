import { LayoutError, type Digest, type Hash } from '@concordat/protocol';
import { decodeBranch } from './branch';
import { entriesBelow, pathTo, valueBelow, type Node } from './node';
import { pageDigest } from './page';

/** A tree as it was at one moment. It shares with later versions all pages that have not changed. What it returns are views: do not change them. */
export class Version {
  /** Made by `PageTree.commit` and `Version.load`. */
  constructor(
    readonly digest: Digest,
    readonly root: Node,
  ) {}

  /** Reads the version with that digest from pages that nobody has to trust. Throws a LayoutError that names a missing or wrong page. */
  static load(hash: Hash, digest: Digest, read: (digest: Digest) => Uint8Array | undefined): Version {
    const nodeOf = (wanted: Digest): Node => {
      const bytes = read(wanted);
      if (bytes === undefined) throw new LayoutError(`page ${wanted} is missing`);
      if (pageDigest(hash, bytes) !== wanted)
        throw new LayoutError(`page ${wanted} has other content than its digest says`);
      const branch = decodeBranch(bytes);
      // A plain view: a subclass such as Buffer gives `slice` another meaning.
      const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
      return {
        digest: wanted,
        bytes: plain,
        branch: branch && { separators: branch.separators, children: branch.children.map(nodeOf) },
      };
    };
    return new Version(digest, nodeOf(digest));
  }

  /** The key's value; undefined when it is absent. */
  get(key: Uint8Array): Uint8Array | undefined {
    return valueBelow(this.root, key);
  }

  /** The keys from `from` on, ascending, with their values. */
  entries(from: Uint8Array = new Uint8Array(0)): Generator<readonly [Uint8Array, Uint8Array]> {
    return entriesBelow(this.root, from);
  }

  /** The pages from the root to the key's leaf: they prove its value, or that it is absent. */
  prove(key: Uint8Array): Uint8Array[] {
    return pathTo(this.root, key).map(({ bytes }) => bytes);
  }
}
