import { crc32c } from './crc32c';

/** One record of a log. */
export interface LogRecord {
  /** The type of the payload, as a u8. The log's user defines its meaning. */
  readonly kind: number;
  /** The sequence to which the record belongs, as a safe integer; 0 for none. */
  readonly sequence: number;
  readonly payload: Uint8Array;
}

/**
 * The role of a record group in its file. `base` marks the first group. `closing` marks the last group, which is
 * written once the next file is durable. All other groups have the role `records`.
 */
export type GroupRole = 'records' | 'base' | 'closing';

/**
 * The header of a group, which is the set of records that one group commit writes. The header also records how much
 * earlier data was durable.
 */
export interface GroupHeader {
  readonly role: GroupRole;
  /** The number of the file that contains the group, so that a renamed file is detected. */
  readonly segment: number;
  /**
   * A random number below 2^53, chosen per file. Clients control some payload bytes, but they do not know the salt. So
   * a client cannot hide a fake group in a payload and have a recovery scan accept it.
   */
  readonly salt: number;
  /** The offset up to which this file was durable (fsynced) before this group was written. */
  readonly durableOffset: number;
  /** The size of the previous file, which was fully durable before this file was created; 0 for the first file. */
  readonly previousBytes: number;
  /** The number of the oldest file that must still exist. */
  readonly oldestSegment: number;
  readonly recordCount: number;
  /** The total size of the records in bytes. */
  readonly bodyBytes: number;
}

/** The header fields that the writer supplies. The other fields are computed from the records. */
export type GroupPosition = Omit<GroupHeader, 'recordCount' | 'bodyBytes'>;

/** A group read from a file. */
export interface Group {
  readonly header: GroupHeader;
  /** The records. Their payloads are views into the input bytes. */
  readonly records: readonly LogRecord[];
  /** The size of the header and the body in bytes. */
  readonly length: number;
}

/**
 * The magic number that starts each record group. Its last byte is the layout version. Its first byte, 0xf5, never
 * occurs in UTF-8, and a log is mostly UTF-8 text, so a search for groups finds few false matches.
 */
const MAGIC = 0xf5434c01;
/** The first byte of every group. */
export const MAGIC_BYTE = 0xf5;
const ROLES: readonly GroupRole[] = ['records', 'base', 'closing'];
const CHECKED_BYTES = 4 + 1 + 4 + 4 + 5 * 8;
/** The size in bytes of a group's header, including its checksum. */
export const GROUP_HEADER_BYTES = CHECKED_BYTES + 4;
/** The bytes of overhead per record: length, kind, sequence and checksum. */
export const RECORD_OVERHEAD_BYTES = 4 + 1 + 8 + 4;

function setU64(data: DataView, at: number, value: number): void {
  if (!Number.isSafeInteger(value) || value < 0)
    throw new RangeError(`${String(value)} is out of range for a u64 field`);
  data.setUint32(at, Math.floor(value / 0x1_0000_0000));
  data.setUint32(at + 4, value % 0x1_0000_0000);
}

const getU64 = (data: DataView, at: number): number => data.getUint32(at) * 0x1_0000_0000 + data.getUint32(at + 4);

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/**
 * Encodes the records of one group commit as a group, in a buffer from `allocate`. Throws a RangeError if a field is
 * out of range.
 *
 * Each record has a checksum that continues from the previous checksum in the group. Each byte is therefore processed
 * only once, and a record that was copied from another group fails the check.
 */
export function encodeGroup(
  position: GroupPosition,
  records: readonly LogRecord[],
  allocate = (length: number): Uint8Array => new Uint8Array(length),
): Uint8Array {
  let bodyBytes = 0;
  for (const { payload } of records) bodyBytes += RECORD_OVERHEAD_BYTES + payload.length;
  if (bodyBytes > 0xffffffff)
    throw new RangeError(`${String(bodyBytes)} bytes of records exceed the 4 GiB limit of a record group`);
  const bytes = allocate(GROUP_HEADER_BYTES + bodyBytes);
  const data = viewOf(bytes);
  data.setUint32(0, MAGIC);
  data.setUint8(4, ROLES.indexOf(position.role));
  data.setUint32(5, bodyBytes);
  data.setUint32(9, records.length);
  setU64(data, 13, position.segment);
  setU64(data, 21, position.salt);
  setU64(data, 29, position.durableOffset);
  setU64(data, 37, position.previousBytes);
  setU64(data, 45, position.oldestSegment);
  let crc = crc32c(bytes, 0, CHECKED_BYTES);
  data.setUint32(CHECKED_BYTES, crc);
  let at = GROUP_HEADER_BYTES;
  for (const { kind, sequence, payload } of records) {
    if (!Number.isInteger(kind) || kind < 0 || kind > 0xff)
      throw new RangeError(`record kind ${String(kind)} is out of range for a u8 field`);
    data.setUint32(at, payload.length);
    data.setUint8(at + 4, kind);
    setU64(data, at + 5, sequence);
    bytes.set(payload, at + 13);
    const end = at + 13 + payload.length;
    crc = crc32c(bytes, at, end, crc);
    data.setUint32(end, crc);
    at = end + 4;
  }
  return bytes;
}

/** Decodes the group header at `offset`. Returns undefined if there is no valid header. Does not check the body. */
export function decodeGroupHeader(bytes: Uint8Array, offset = 0): GroupHeader | undefined {
  if (bytes.length - offset < GROUP_HEADER_BYTES) return undefined;
  const data = viewOf(bytes);
  if (data.getUint32(offset) !== MAGIC) return undefined;
  if (data.getUint32(offset + CHECKED_BYTES) !== crc32c(bytes, offset, offset + CHECKED_BYTES)) return undefined;
  const role = ROLES[data.getUint8(offset + 4)];
  if (role === undefined) return undefined;
  return {
    role,
    bodyBytes: data.getUint32(offset + 5),
    recordCount: data.getUint32(offset + 9),
    segment: getU64(data, offset + 13),
    salt: getU64(data, offset + 21),
    durableOffset: getU64(data, offset + 29),
    previousBytes: getU64(data, offset + 37),
    oldestSegment: getU64(data, offset + 45),
  };
}

/** Decodes the group at `offset`. Returns undefined if its header or any record is invalid or truncated. */
export function decodeGroup(bytes: Uint8Array, offset = 0): Group | undefined {
  const header = decodeGroupHeader(bytes, offset);
  if (header === undefined) return undefined;
  const length = GROUP_HEADER_BYTES + header.bodyBytes;
  const end = offset + length;
  if (end > bytes.length) return undefined;
  const data = viewOf(bytes);
  const records: LogRecord[] = [];
  let crc = data.getUint32(offset + CHECKED_BYTES);
  let at = offset + GROUP_HEADER_BYTES;
  while (at < end) {
    if (end - at < RECORD_OVERHEAD_BYTES) return undefined;
    const payloadBytes = data.getUint32(at);
    if (payloadBytes > end - at - RECORD_OVERHEAD_BYTES) return undefined;
    const payloadEnd = at + 13 + payloadBytes;
    crc = crc32c(bytes, at, payloadEnd, crc);
    if (data.getUint32(payloadEnd) !== crc) return undefined;
    records.push({
      kind: data.getUint8(at + 4),
      sequence: getU64(data, at + 5),
      payload: bytes.subarray(at + 13, payloadEnd),
    });
    at = payloadEnd + 4;
  }
  return records.length === header.recordCount ? { header, records, length } : undefined;
}
