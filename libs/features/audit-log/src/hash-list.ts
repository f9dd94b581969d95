const HASH_BYTES = 32;

/** A list of hashes in one contiguous buffer, so that each of millions of hashes costs only 32 bytes. */
export class HashList {
  private bytes = new Uint8Array(16 * HASH_BYTES);
  private count = 0;

  push(hash: Uint8Array): void {
    const end = this.count * HASH_BYTES;
    if (end === this.bytes.length) {
      const larger = new Uint8Array(2 * end);
      larger.set(this.bytes);
      this.bytes = larger;
    }
    this.bytes.set(hash, end);
    this.count++;
  }

  /** Removes the first `count` hashes. The remaining hashes are renumbered from 0. */
  dropFirst(count: number): void {
    if (count <= 0) return;
    this.count = Math.max(0, this.count - count);
    const kept = new Uint8Array(Math.max(16, 2 ** Math.ceil(Math.log2(this.count + 1))) * HASH_BYTES);
    kept.set(this.bytes.subarray(count * HASH_BYTES, (count + this.count) * HASH_BYTES));
    this.bytes = kept;
  }

  /** Returns the hash at an index, or undefined if the index is out of range. */
  at(index: number): Uint8Array | undefined {
    if (index < 0 || index >= this.count) return undefined;
    return this.bytes.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES);
  }
}
