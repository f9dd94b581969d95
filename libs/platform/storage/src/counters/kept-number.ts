import { asciiBytes, Reader, Writer } from '@concordat/protocol';
import { crc32c } from '@concordat/records';
import type { FailureLatch } from '../failure-latch';
import { copyKey } from '../decisions/index-layout';
import { type Level, writeDurably } from '../level';

type Location = readonly [Level, Uint8Array];

const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);

/**
 * A persistent number that only increases, such as the upper bound of the nonces issued so far. It is stored with a
 * checksum in two databases. A read returns the greater valid copy, because a damaged database can only return an
 * older, smaller value.
 */
export class KeptNumber {
  private readonly locations: readonly Location[];

  /** `second` is the database of the decision index, which stores the backup copy. */
  constructor(
    private readonly latch: FailureLatch,
    name: string,
    first: Level,
    second?: Level,
  ) {
    this.locations = [[first, asciiBytes(name)], ...(second === undefined ? [] : [[second, copyKey(name)] as const])];
  }

  /**
   * Returns the last written number, or undefined if no copy exists. If the primary copy may be outdated, pass a safe
   * minimum as `doubt`. When only the primary copy exists, the result is then at least `doubt`. Rejects with a
   * StorageFailure.
   */
  async read(doubt = 0n): Promise<bigint | undefined> {
    const [first, copy] = await Promise.all(this.locations.map((location) => this.readAt(location)));
    if (copy !== undefined) return max(first ?? copy, copy);
    return first === undefined ? undefined : max(first, doubt);
  }

  private async readAt([level, key]: Location): Promise<bigint | undefined> {
    return decodeNumber(await this.latch.runLater(level.location, 'index', () => level.get(key)));
  }

  /** Writes the number, and resolves when both copies are durable. Rejects with a StorageFailure. */
  async write(number: bigint): Promise<void> {
    const value = encodeNumber(number);
    const put = ([level, key]: Location): Promise<void> =>
      this.latch.runLater(level.location, 'index', () => writeDurably(level, (sync) => level.put(key, value, sync)));
    await Promise.all(this.locations.map(put));
  }
}

/** Encodes a number with its checksum. */
export function encodeNumber(number: bigint): Uint8Array {
  const bytes = new Writer(12).bigU64(number).bytes();
  return new Writer(12).raw(bytes).u32(crc32c(bytes)).bytes();
}

/**
 * Decodes a stored number, or returns undefined if it is invalid. The first release stored numbers without a checksum,
 * and those are accepted too.
 */
export function decodeNumber(value: Uint8Array | undefined): bigint | undefined {
  if (value === undefined || (value.length !== 8 && value.length !== 12)) return undefined;
  const reader = new Reader(value);
  const number = reader.bigU64();
  return value.length === 8 || reader.u32() === crc32c(value, 0, 8) ? number : undefined;
}
