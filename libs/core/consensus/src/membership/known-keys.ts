import { LayoutError, purposeDigest, type Digest, type Hash, type Reader, type Writer } from '@concordat/protocol';

/** The maximum number of member keys in a swarm's lifetime. After that, no new key is accepted. */
export const KNOWN_KEYS_MAX = 65_536;

/**
 * The hashes of all members' keys that have ever been in a member table, and of all removed operators' keys.
 * A key that was removed may never be added again
 * (Spec §7.4): its owner may have lost the vote log for that key, or the key may have been stolen.
 */
export class KnownKeys {
  private readonly hashes = new Set<Digest>();

  constructor(private readonly hash: Hash) {}

  /** Returns true if `count` more keys can be added. */
  hasRoomFor(count: number): boolean {
    return this.hashes.size + count <= KNOWN_KEYS_MAX;
  }

  has(key: Uint8Array): boolean {
    return this.hashes.has(this.hashOf(key));
  }

  add(key: Uint8Array): void {
    this.hashes.add(this.hashOf(key));
  }

  /** Returns an independent copy of the set. */
  copy(): KnownKeys {
    const copy = new KnownKeys(this.hash);
    for (const hash of this.hashes) copy.hashes.add(hash);
    return copy;
  }

  /** Appends all hashes in ascending order. */
  write(writer: Writer): void {
    writer.u32(this.hashes.size);
    for (const hash of [...this.hashes].sort()) writer.digest(hash);
  }

  /** Decodes the output of `write`. Throws a LayoutError on malformed input. */
  static read(hash: Hash, reader: Reader): KnownKeys {
    const keys = new KnownKeys(hash);
    const count = reader.u32();
    if (count > KNOWN_KEYS_MAX) throw new LayoutError(`too many known keys: ${String(count)}`);
    let last = '';
    for (let i = 0; i < count; i++) {
      const next = reader.digest();
      if (next <= last) throw new LayoutError('known keys are not in ascending order');
      keys.hashes.add(next);
      last = next;
    }
    return keys;
  }

  private hashOf(key: Uint8Array): Digest {
    return purposeDigest(this.hash, 'member-key', key);
  }
}
