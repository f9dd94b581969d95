import {
  decodeGroup,
  decodeGroupHeader,
  GROUP_HEADER_BYTES,
  MAGIC_BYTE,
  type GroupHeader,
  type LogRecord,
} from './group';

/** The location of a valid group in its file. */
interface GroupSpan {
  readonly offset: number;
  /** The size of the header and the body in bytes. */
  readonly length: number;
  readonly header: GroupHeader;
}

/** The facts about a file that are known before it is read. */
export interface SegmentExpectation {
  /** The file's number, according to its name. */
  readonly segment: number;
  /**
   * The number of bytes that another source, such as the next file or an index, reports as durable. 'all' means the
   * whole file. With the default of 0, only the file's own group headers show what was durable.
   */
  readonly durableBytes?: number | 'all';
}

/** The contents of a log file. The caller must check `verdict` before it uses the records. */
export interface SegmentScan {
  /** The records of all valid groups, in order. Their payloads are views into the file's bytes. */
  readonly records: readonly LogRecord[];
  /** The valid groups in order. Each `header.recordCount` gives the group's number of entries in `records`. */
  readonly groups: readonly GroupSpan[];
  /** The total size of the valid groups, which is the offset at which a torn file must be truncated. */
  readonly validBytes: number;
  /**
   * `clean`: the whole file consists of valid groups. `torn-tail`: the data after `validBytes` is invalid, and nothing
   * shows that it was ever durable. `corrupt`: data that was durable is damaged or missing.
   */
  readonly verdict: 'clean' | 'torn-tail' | 'corrupt';
  /** The offset of the first invalid group; absent if the file is clean. */
  readonly badOffset?: number;
  /** A human-readable explanation; absent if the file is clean. */
  readonly reason?: string;
}

/** Returns the reason why a header with a valid checksum does not belong at this offset, or undefined. */
function misfit(header: GroupHeader, offset: number, segment: number): string | undefined {
  if (header.segment !== segment)
    return `the record group belongs to a different file, number ${String(header.segment)}`;
  if (header.durableOffset > offset)
    return `the record group claims that the first ${String(header.durableOffset)} bytes of the file were durable before it was written, but the group itself starts within those bytes`;
  if ((header.role === 'base') !== (offset === 0))
    return `unexpected group of role ${header.role} at offset ${String(offset)}`;
  return undefined;
}

/**
 * Searches for a later group whose header proves that the data at offset `bad` was durable, and returns that group's
 * offset. A valid header is enough, even if the group's body is damaged: the writer had synced everything before the
 * header's `durableOffset`. Checking only headers also keeps the search time linear for any file content.
 */
function findProof(bytes: Uint8Array, bad: number, segment: number, salt: number | undefined): number | undefined {
  for (let at = bytes.indexOf(MAGIC_BYTE, bad + 1); at !== -1; at = bytes.indexOf(MAGIC_BYTE, at + 1)) {
    const header = decodeGroupHeader(bytes, at);
    if (header === undefined || misfit(header, at, segment) !== undefined) continue;
    if ((salt === undefined || header.salt === salt) && header.durableOffset > bad) return at;
  }
  return undefined;
}

/**
 * Classifies a file whose first invalid group is at offset `bad`. Returns the reason why the file is corrupt, or
 * undefined if its tail is merely torn.
 */
function whyCorrupt(
  bytes: Uint8Array,
  bad: number,
  { segment, durableBytes = 0 }: SegmentExpectation,
  salt: number | undefined,
): string | undefined {
  if (durableBytes === 'all')
    return 'the file does not end with a valid record group, although the whole file had been synced to disk';
  if (bad < durableBytes)
    return `the data is damaged within the first ${String(durableBytes)} bytes, which had been synced to disk`;
  const header = decodeGroupHeader(bytes, bad);
  // Ignore a header with a different salt. It does not indicate corruption, because disk blocks of a deleted file can
  // reappear after a power loss.
  if (header !== undefined && (salt === undefined || header.salt === salt)) {
    const reason = misfit(header, bad, segment);
    if (reason !== undefined) return reason;
  }
  const proof = findProof(bytes, bad, segment, salt);
  return proof === undefined
    ? undefined
    : `the data is damaged, and the record group at offset ${String(proof)} shows that it had been synced to disk, so this is not an interrupted write`;
}

/**
 * Reads a whole log file and checks how it ends (Spec §6.4). An invalid record group counts as corruption if a later
 * group shows that it was durable. Otherwise it counts as a torn tail: a write that a crash interrupted. Never throws
 * because of the file's content.
 */
export function scanSegment(bytes: Uint8Array, expectation: SegmentExpectation): SegmentScan {
  const records: LogRecord[] = [];
  const groups: GroupSpan[] = [];
  let offset = 0;
  while (offset < bytes.length) {
    const group = decodeGroup(bytes, offset);
    if (group === undefined || misfit(group.header, offset, expectation.segment) !== undefined) break;
    if (groups[0] !== undefined && group.header.salt !== groups[0].header.salt) break;
    groups.push({ offset, length: group.length, header: group.header });
    for (const record of group.records) records.push(record);
    offset += group.length;
  }
  const found = { records, groups, validBytes: offset };
  if (offset === bytes.length) {
    const { durableBytes = 0 } = expectation;
    if (durableBytes === 'all' || offset >= durableBytes) return { ...found, verdict: 'clean' };
    const reason = `the file is truncated: it ends here, although ${String(durableBytes)} bytes had been synced to disk`;
    return { ...found, verdict: 'corrupt', badOffset: offset, reason };
  }
  const reason = whyCorrupt(bytes, offset, expectation, groups[0]?.header.salt);
  return reason === undefined
    ? { ...found, verdict: 'torn-tail', badOffset: offset, reason: 'the last group is incomplete' }
    : { ...found, verdict: 'corrupt', badOffset: offset, reason };
}

/** The usable contents of a damaged file. */
export interface Salvage {
  readonly records: readonly LogRecord[];
  /** The header of the last valid group, if any. */
  readonly last: GroupHeader | undefined;
}

/**
 * Returns the records of all valid groups in a file, skipping damaged ranges. Use this only for records that can be
 * verified individually and whose loss is tolerable, such as decisions. Never use it for a vote log, from which no
 * record may be missing.
 */
export function salvageSegment(bytes: Uint8Array, segment: number): Salvage {
  // The file's random salt distinguishes real groups from fake ones inside client payloads. If the first header is
  // damaged, read the salt from the second header. The first group is expected to be empty, so the second header
  // directly follows the first.
  const salt = (decodeGroupHeader(bytes) ?? decodeGroupHeader(bytes, GROUP_HEADER_BYTES))?.salt;
  const records: LogRecord[] = [];
  let last: GroupHeader | undefined;
  for (let at = 0; at !== -1 && at < bytes.length;) {
    const group = decodeGroup(bytes, at);
    if (group === undefined || group.header.salt !== salt || misfit(group.header, at, segment) !== undefined) {
      at = bytes.indexOf(MAGIC_BYTE, at + 1);
      continue;
    }
    for (const record of group.records) records.push(record);
    last = group.header;
    at += group.length;
  }
  return { records, last };
}
