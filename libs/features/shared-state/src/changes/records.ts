import type { PageTree } from '@concordat/page-tree';
import { concatBytes, Reader, utf8Bytes, utf8Text } from '@concordat/protocol';
import { decodeJson, encodeJson, inSpace, type Space } from '../layout';
import type { Store } from '../store';

/** The size of one part of a record. A record can be larger than the largest entry of the tree. */
const PART_BYTES = 32 * 1024;

/**
 * Stores JSON records by name in one key space, and caches them in memory. The records do not count toward the limits of
 * the state, so that operators can act while the state is full. Their users bound their number.
 */
export class Records<T> {
  private readonly byName = new Map<string, T>();
  private readonly tree: PageTree;

  constructor(
    store: Store,
    private readonly space: Space,
  ) {
    this.tree = store.tree;
    const parts = new Map<string, Uint8Array[]>();
    for (const [storageKey, part] of store.below(inSpace(space).bytes())) {
      const name = utf8Text(new Reader(storageKey.subarray(1)).short());
      parts.set(name, [...(parts.get(name) ?? []), part]);
    }
    for (const [name, each] of parts) this.byName.set(name, decodeJson(concatBytes(...each)) as T);
  }

  get size(): number {
    return this.byName.size;
  }

  /** All records, sorted by name. The shape of the tree depends on the order of writes, so writers must use this order. */
  get sorted(): [string, T][] {
    return [...this.byName].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  /** All records, in an order that differs between members. */
  get unordered(): [string, T][] {
    return [...this.byName];
  }

  get(name: string): T | undefined {
    return this.byName.get(name);
  }

  set(name: string, value: T): void {
    this.delete(name);
    this.byName.set(name, value);
    const bytes = encodeJson(value);
    for (let part = 0; part * PART_BYTES < bytes.length; part++)
      this.tree.put(this.keyOf(name, part), bytes.slice(part * PART_BYTES, (part + 1) * PART_BYTES));
  }

  delete(name: string): void {
    this.byName.delete(name);
    for (let part = 0; this.tree.get(this.keyOf(name, part)) !== undefined; part++)
      this.tree.delete(this.keyOf(name, part));
  }

  private keyOf(name: string, part: number): Uint8Array {
    return inSpace(this.space).short(utf8Bytes(name)).u8(part).bytes();
  }
}
