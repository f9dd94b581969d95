import { asciiBytes, Reader, Writer } from '@concordat/protocol';
import { crc32c } from '@concordat/records';
import type { FailureLatch } from './failure-latch';
import { copyKey } from './index-layout';
import { type Level, writeDurably } from './level';

type Place = readonly [Level, Uint8Array];

const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);

/**
 * A number that only grows, such as the end of those that were used. It stands in two databases, each time with a checksum: the
 * greater sound one counts, because what a damaged file brings back is an older one.
 */
export class KeptNumber {
  private readonly places: readonly Place[];

  /** `second`: the database of a decision index, for the copy. */
  constructor(
    private readonly latch: FailureLatch,
    name: string,
    first: Level,
    second?: Level,
  ) {
    this.places = [[first, asciiBytes(name)], ...(second === undefined ? [] : [[second, copyKey(name)] as const])];
  }

  /**
   * What was written last; undefined where all of it is lost, or nothing was written. `doubt`: the first place may hold an older
   * number, so that without a copy it is this one at least. Rejects with a StorageFailure.
   */
  async read(doubt = 0n): Promise<bigint | undefined> {
    const [first, copy] = await Promise.all(this.places.map((place) => this.readAt(place)));
    if (copy !== undefined) return max(first ?? copy, copy);
    return first === undefined ? undefined : max(first, doubt);
  }

  private async readAt([level, key]: Place): Promise<bigint | undefined> {
    return decode(await this.latch.runLater(level.location, 'index', () => level.get(key)));
  }

  /** Durable in both places when it resolves. Rejects with a StorageFailure. */
  async write(number: bigint): Promise<void> {
    const bytes = new Writer(12).bigU64(number).bytes();
    const value = new Writer(12).raw(bytes).u32(crc32c(bytes)).bytes();
    const put = ([level, key]: Place): Promise<void> =>
      this.latch.runLater(level.location, 'index', () => writeDurably(level, (sync) => level.put(key, value, sync)));
    await Promise.all(this.places.map(put));
  }
}

/** Folders of the first release have numbers without a checksum. */
function decode(value: Uint8Array | undefined): bigint | undefined {
  if (value === undefined || (value.length !== 8 && value.length !== 12)) return undefined;
  const reader = new Reader(value);
  const number = reader.bigU64();
  return value.length === 8 || reader.u32() === crc32c(value, 0, 8) ? number : undefined;
}
