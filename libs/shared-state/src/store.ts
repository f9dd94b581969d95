import { PageTree, type Version } from '@concordat/page-tree';
import type { Hash, Reader, Writer } from '@concordat/protocol';
import { startsWith } from './layout';
import { DEFAULT_LIMITS, LIMIT_NAMES, type Limits } from './limits';
import { full, type Failure } from './results';

/** A write copies a page, where a read looks at one entry. */
const WRITE_STEPS = 8;

/** The tree of the shared state, with its revision, what it holds in all, and how much it may. */
export class Store {
  readonly tree: PageTree;
  /** One more with each request that changes what clients see. */
  revision = 0;
  /** Of keys and values in the tree, but for the history. */
  bytes = 0;
  /** Users' keys. */
  keys = 0;
  limits: Limits = DEFAULT_LIMITS;
  /** Entries that were passed or written here. Local reads count too: members agree only on what one request adds. */
  steps = 0;

  constructor(hash: Hash, from?: Version) {
    this.tree = new PageTree(hash, from);
  }

  /** `before`: what the tree has there, for a caller that has looked. */
  set(place: Uint8Array, value: Uint8Array, before = this.tree.get(place)): void {
    this.bytes += growth(place, before, value.length);
    this.steps += WRITE_STEPS;
    this.tree.put(place, value);
  }

  remove(place: Uint8Array): void {
    const before = this.tree.get(place);
    if (before === undefined) return;
    this.bytes -= place.length + before.length;
    this.steps += WRITE_STEPS;
    this.tree.delete(place);
  }

  /** Views of what the tree has below a prefix, ascending from `from`. It must not be changed meanwhile. */
  *below(prefix: Uint8Array, from = prefix): Generator<readonly [Uint8Array, Uint8Array]> {
    for (const entry of this.tree.entries(from)) {
      if (!startsWith(entry[0], prefix)) return;
      this.steps++;
      yield entry;
    }
  }

  /** Why the state cannot grow by so much. It may always shrink, also above limits that were lowered. */
  lackOfRoom(bytes: number, keys = 0): Failure | undefined {
    if (keys > 0 && this.keys + keys > this.limits.keys) return full('keys', this.limits.keys);
    return bytes > 0 && this.bytes + bytes > this.limits.bytes ? full('bytes', this.limits.bytes) : undefined;
  }

  /** Appends the sums and the limits. */
  write(writer: Writer): void {
    writer.u64(this.bytes).u64(this.keys);
    for (const name of LIMIT_NAMES) writer.u64(this.limits[name]);
  }

  /** Reads what `write` wrote. Throws a LayoutError. */
  read(reader: Reader): void {
    this.bytes = reader.u64();
    this.keys = reader.u64();
    for (const name of LIMIT_NAMES) this.limits = { ...this.limits, [name]: reader.u64() };
  }
}

/** Bytes that the state gains when a place gets a value of that length. */
export const growth = (place: Uint8Array, before: Uint8Array | undefined, length: number): number =>
  length + (before === undefined ? place.length : -before.length);
