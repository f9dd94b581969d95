import { concatBytes, unlessThrown } from '@concordat/protocol';
import { findTrailer, FOOTER_BYTES, TRAILER_BYTES, u32, VariableReader } from './level-files';

/** One version of a key in a LevelDB table. */
export interface TableRecord {
  readonly key: Uint8Array;
  /** Undefined for a deletion. */
  readonly value: Uint8Array | undefined;
  /** A later write has a higher sequence. */
  readonly sequence: number;
}

/** A stored key ends with one byte for the kind of write, and seven for its sequence. */
const SUFFIX_BYTES = 8;
const SNAPPY = 1;
const BLOCK_BYTES_MAX = 64 << 20;

const littleEndian = (bytes: Uint8Array): number => bytes.reduceRight((value, byte) => value * 256 + byte, 0);

/** Decodes Snappy's raw format, which is a list of literals and of copies from the output so far. */
function uncompress(compressed: Uint8Array): Uint8Array {
  const reader = new VariableReader(compressed);
  const output = new Uint8Array(Math.min(reader.number(), BLOCK_BYTES_MAX));
  for (let at = 0; !reader.isOver;) {
    const tag = littleEndian(reader.take(1));
    const kind = tag & 3;
    const upper = tag >> 2;
    if (kind === 0) {
      const literal = reader.take(1 + (upper < 60 ? upper : littleEndian(reader.take(upper - 59))));
      output.set(literal, at);
      at += literal.length;
      continue;
    }
    const distance = littleEndian(reader.take(2 ** (kind - 1))) + (kind === 1 ? (upper >> 3) * 256 : 0);
    for (const end = at + (kind === 1 ? (upper & 7) + 4 : upper + 1); at < end; at++)
      output[at] = output[at - distance] ?? 0;
  }
  return output;
}

/** Returns the keys and values of a block. Each key repeats a part of the previous one. */
function pairsIn(table: Uint8Array, start: number, trailer: number): (readonly [Uint8Array, Uint8Array])[] {
  const stored = table.subarray(start, trailer);
  const block = table[trailer] === SNAPPY ? uncompress(stored) : stored;
  const restartBytes = 4 * (u32(block, block.length - 4) + 1);
  const reader = new VariableReader(block.subarray(0, Math.max(0, block.length - restartBytes)));
  const pairs: (readonly [Uint8Array, Uint8Array])[] = [];
  for (let key: Uint8Array = new Uint8Array(0); !reader.isOver;) {
    const shared = reader.number();
    const added = reader.number();
    const valueBytes = reader.number();
    key = concatBytes(key.subarray(0, shared), reader.take(added));
    pairs.push([key, reader.take(valueBytes)]);
  }
  return pairs;
}

/** Returns the offsets of the blocks according to the table's index, or none if the index is damaged. */
function blockStarts(table: Uint8Array): number[] {
  const footer = new VariableReader(table.subarray(-FOOTER_BYTES));
  // The footer begins with the offset and the length of another block.
  footer.number();
  footer.number();
  const start = footer.number();
  const trailer = findTrailer(table, start, table.length);
  const index = trailer === undefined ? undefined : unlessThrown(() => pairsIn(table, start, trailer));
  return (index ?? []).map(([, handle]) => new VariableReader(handle).number());
}

/**
 * Yields the records in those blocks of a table file whose checksums are valid. LevelDB's own repair verifies no
 * checksums, and one altered key can hide all later keys of its table. The blocks with the table's filter and index
 * yield meaningless records, so the caller must verify each value.
 */
export function* intactRecords(table: Uint8Array): Generator<TableRecord> {
  const starts = blockStarts(table);
  for (let start = 0; start < table.length;) {
    const at = start;
    const trailer = findTrailer(table, at, table.length);
    if (trailer === undefined) {
      start = starts.find((later) => later > at) ?? table.length;
      continue;
    }
    for (const [key, value] of unlessThrown(() => pairsIn(table, at, trailer)) ?? [])
      yield {
        key: key.subarray(0, -SUFFIX_BYTES),
        value: key.at(-SUFFIX_BYTES) === 0 ? undefined : value,
        sequence: littleEndian(key.subarray(1 - SUFFIX_BYTES)),
      };
    start = trailer + TRAILER_BYTES;
  }
}
