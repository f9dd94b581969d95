import { lengthOf, PageTree, type Version } from '@concordat/page-tree';
import type { Hash, Reader, Writer } from '@concordat/protocol';
import { Accounts, POOL_ACCOUNT } from './clients/accounts';
import { DEFAULT_LIMITS, LIMIT_NAMES, type Limits } from './limits';
import { full, type Failure } from './results';

/**
 * The work that one write counts toward the work limits, in tree steps. A write costs more than a read, because it
 * copies a whole page while a read inspects one entry.
 */
export const WRITE_STEPS = 8;

type Sized = Pick<Uint8Array, 'length'>;

/** The tree of the shared state, together with its revision, usage counters and limits. */
export class Store {
  readonly tree: PageTree;
  readonly accounts: Accounts;
  /** Increases with each change that is visible to clients. */
  revision = 0;
  /** The total size of the keys and values in the tree, excluding the change history. */
  bytes = 0;
  /** The number of users' keys. */
  keys = 0;
  limits: Limits = DEFAULT_LIMITS;
  /**
   * A counter of the work done on the tree, in steps: scanning an entry is one step, and a write is several. Local
   * reads also increase the counter, so its value differs between members. Only the increase during one request is the
   * same on all members.
   */
  steps = 0;

  constructor(hash: Hash, from?: Version) {
    this.tree = new PageTree(hash, from);
    this.accounts = new Accounts(this.tree);
  }

  /** Writes an entry. Each write and the removal of one entry must name the same account. */
  set(storageKey: Uint8Array, value: Uint8Array, account = POOL_ACCOUNT): void {
    const length = this.tree.valueLength(storageKey);
    const before = length === undefined ? undefined : { length };
    this.accounts.addBytes(account, storageKey, growth(storageKey, before, value.length));
    this.setParts(storageKey, [value], before);
  }

  /** Writes the concatenation of `parts` over the value `before`. The caller updates the accounts. */
  setParts(storageKey: Uint8Array, parts: readonly Uint8Array[], before: Sized | undefined): void {
    this.bytes += growth(storageKey, before, lengthOf(parts));
    this.steps += WRITE_STEPS;
    this.tree.put(storageKey, ...parts);
  }

  remove(storageKey: Uint8Array, account = POOL_ACCOUNT): void {
    const length = this.tree.delete(storageKey);
    if (length === undefined) return;
    this.accounts.addBytes(account, storageKey, -storageKey.length - length);
    this.bytes -= storageKey.length + length;
    this.steps += WRITE_STEPS;
  }

  /**
   * Yields the entries with a prefix in ascending order, starting at `from`. The entries must not be modified, and the
   * tree must not change during the iteration.
   */
  *below(prefix: Uint8Array, from = prefix): Generator<readonly [Uint8Array, Uint8Array]> {
    for (const entry of this.tree.entries(from, prefix)) {
      this.steps++;
      yield entry;
    }
  }

  /**
   * Returns a failure if growing by this many bytes and keys would exceed a limit. Shrinking is always allowed, even
   * while the state exceeds a limit that was lowered.
   */
  lackOfRoom(bytes: number, keys = 0): Failure | undefined {
    if (keys > 0 && this.keys + keys > this.limits.keys) return full('keys', this.limits.keys);
    return bytes > 0 && this.bytes + bytes > this.limits.bytes ? full('bytes', this.limits.bytes) : undefined;
  }

  /** Serializes the usage counters and the limits. */
  write(writer: Writer): void {
    writer.u64(this.bytes).u64(this.keys);
    for (const name of LIMIT_NAMES) writer.u64(this.limits[name]);
  }

  /** Restores the fields that `write` serialized. Throws a LayoutError if the bytes are malformed. */
  read(reader: Reader): void {
    this.bytes = reader.u64();
    this.keys = reader.u64();
    for (const name of LIMIT_NAMES) this.limits = { ...this.limits, [name]: reader.u64() };
  }
}

/** Returns the number of bytes by which the state grows when a storage key receives a value of the given length. */
const growth = (storageKey: Uint8Array, before: Sized | undefined, length: number): number =>
  length + (before === undefined ? storageKey.length : -before.length);
