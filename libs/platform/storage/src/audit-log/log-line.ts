import { createHmac } from 'node:crypto';

/** An entry as stored on disk, with the log's durable size at the time of writing. */
export interface LogLine {
  /**
   * The number of entries that were durable when this line was written. If one of those entries is missing, the log is
   * damaged. If a later entry is missing, its write may simply never have reached the disk.
   */
  readonly synced: number;
  /** The entry as canonical JSON (RFC 8785). */
  readonly text: string;
}

/** The position of a line in its log. */
export interface LinePosition {
  readonly index: number;
  /** The hex leaf hash of the previous entry. */
  readonly previous: string;
}

const PATTERN = /^(0|[1-9][0-9]{0,15}) ([0-9a-f]{64}) /;
/** The start of a line inside other bytes. It cannot occur in an entry, because JSON escapes quotes in a string. */
const START = /(?:0|[1-9][0-9]{0,15}) [0-9a-f]{64} \{"at":/g;
const LINE_FEED = 0x0a;
/** The position is within this many characters of a line's end. */
const POSITION_LENGTH_MAX = 128;
const POSITION = /"index":(\d{1,16}),"previous":"([0-9a-f]{64})"\}$/;

function macOf(key: Uint8Array, { index, previous }: LinePosition, { synced, text }: LogLine): string {
  const position = `concordat/1 log-line\n${String(index)} ${previous} ${String(synced)}\n`;
  return createHmac('sha256', key).update(position).update(text).digest('hex');
}

/**
 * Encodes one line of an audit log file. The line has three fields: the number of durable entries, a MAC, and the
 * entry. The MAC covers the other two fields and the line's position.
 */
export const encodeLine = (key: Uint8Array, position: LinePosition, line: LogLine): string =>
  `${String(line.synced)} ${macOf(key, position, line)} ${line.text}\n`;

/** A line with a valid MAC, and its bytes in a file, including the line feed. */
export interface FoundLine extends LogLine, LinePosition {
  readonly start: number;
  readonly end: number;
}

/** Verifies a line's MAC against the position that the line itself states. */
function decodeLine(key: Uint8Array, file: Buffer, start: number, end: number): FoundLine | undefined {
  const written = file.toString('utf8', start, end - 1);
  const [head = '', synced, mac] = PATTERN.exec(written) ?? [];
  const [, index, previous = ''] = POSITION.exec(written.slice(-POSITION_LENGTH_MAX)) ?? [];
  const line = { index: Number(index), previous, synced: Number(synced), text: written.slice(head.length), start, end };
  return mac !== undefined && macOf(key, line, line) === mac ? line : undefined;
}

/** Yields the valid lines of a file, including one that follows a damaged line feed. */
export function* validLines(key: Uint8Array, file: Buffer): Generator<FoundLine> {
  for (let start = 0, end: number; (end = file.indexOf(LINE_FEED, start) + 1) > 0; start = end) {
    const line = decodeLine(key, file, start, end) ?? embeddedLine(key, file, start, end);
    if (line !== undefined) yield line;
  }
}

function embeddedLine(key: Uint8Array, file: Buffer, start: number, end: number): FoundLine | undefined {
  const last = [...file.toString('latin1', start, end).matchAll(START)].at(-1);
  return last && decodeLine(key, file, start + last.index, end);
}

/** Returns true if the bytes begin with a whole line whose MAC is invalid. A torn write leaves zeros or no line feed. */
export function beginsWithAlteredLine(key: Uint8Array, bytes: Buffer): boolean {
  const end = bytes.indexOf(LINE_FEED) + 1;
  const written = bytes.toString('latin1', 0, Math.max(0, end - 1));
  const isLine = !written.includes('\0') && (PATTERN.test(written) || POSITION.test(written));
  return isLine && decodeLine(key, bytes, 0, end) === undefined;
}

/** Yields everything in a file that looks like the text of an entry. The caller must verify each against its leaf. */
export function* textsIn(file: Buffer): Generator<{ readonly index: number; readonly text: string }> {
  const bytes = file.toString('latin1');
  let after = 0;
  for (const { 0: tail, 1: index, index: at } of bytes.matchAll(/"index":(\d{1,16}),"previous":"[0-9a-f]{64}"\}/g)) {
    const end = at + tail.length;
    const start = /\{"at":\d+,"critical":/.exec(bytes.slice(after, end))?.index;
    if (start !== undefined) yield { index: Number(index), text: file.toString('utf8', after + start, end) };
    after = end;
  }
}

/** Returns the field `previous` of an entry's text, which canonical JSON puts last. */
export const previousIn = (text: string): string => text.slice(-66, -2);

/** Returns the field `at` of an entry's text, which canonical JSON puts first. */
export const timeOf = (text: string): number => Number.parseInt(text.slice('{"at":'.length, 32), 10);
