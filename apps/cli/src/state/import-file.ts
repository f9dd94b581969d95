import { CertificateError, parseExactly } from '@concordat/client/verify';
import { findJsonSyntaxError } from '@concordat/protocol';
import { BOUNDS } from '@concordat/shared-state';
import { cellText, STANDARD_STREAM, usageError } from '@concordat/tooling';
import { readSaved, sourceName, validationErrorOf } from './user-input';

/** A key and value to import. */
export interface Pair {
  readonly key: string;
  readonly value: string;
}

/** The first line that `concordat app export` writes. It reveals a truncated or altered file. */
export type ExportHeader = Readonly<Record<'app' | 'revision' | 'keys' | 'sha256', unknown>>;

/** The content of an import file. */
export interface Imported {
  readonly header?: ExportHeader;
  readonly pairs: readonly Pair[];
  /**
   * The number of skipped keys that were attached to a lease. They are skipped because they were meant to expire with
   * that lease.
   */
  readonly leased: number;
}

/** The maximum size of an import file. A larger file would not fit into one JavaScript string. */
const FILE_BYTES_MAX = 500 * 1024 * 1024;
/** The accepted fields: those that `export`, `list --json` and `state get --json` print. */
const FIELDS = new Set(['key', 'value', 'revision', 'created', 'version', 'lease']);
/** The maximum JSON size of one transaction, unless a single pair is larger. */
const GROUP_BYTES_MAX = 64 * 1024;

type Located = readonly [place: string, item: unknown];

const refused = (location: string, why: string, cause?: unknown): Error =>
  usageError(`${location} is invalid (${why}): each line must look like {"key":"a","value":"text"}.`, { cause });

function parsed(text: string, location: string): unknown {
  try {
    return parseExactly(text);
  } catch (thrown) {
    if (!(thrown instanceof CertificateError)) throw thrown;
    throw refused(location, cellText(thrown.message), thrown);
  }
}

/** Parses one line. `location` already contains the line number, so a syntax error adds only the column. */
function parsedLine(line: string, location: string): unknown {
  // Concatenated files may have a byte order mark at the start of any line. `trim` removes it.
  const text = line.trim();
  const error = findJsonSyntaxError(text);
  if (error === undefined) return parsed(text, location);
  const indent = line.length - line.trimStart().length;
  throw refused(location, `not JSON: ${error.problem} at column ${indent + error.column}`);
}

/** Parses JSON lines, or the array that `jq -s` creates from them. */
function itemsIn(text: string, source: string): Located[] {
  if (text.trimStart().startsWith('['))
    return (parsed(text, source) as unknown[]).map((item, index) => [`${source}, item ${index + 1}`, item]);
  return text.split(/\r\n|[\r\n]/).flatMap((line, index): Located[] => {
    const location = `${source}, line ${index + 1}`;
    return line.trim() === '' ? [] : [[location, parsedLine(line, location)]];
  });
}

const isHeader = (item: unknown): item is ExportHeader =>
  typeof item === 'object' && item !== null && 'app' in item && 'sha256' in item;

function entryIn([location, item]: Located): Pair & { readonly lease?: unknown } {
  if (typeof item !== 'object' || item === null || Array.isArray(item))
    throw usageError(`${location}: must be an object with "key" and "value".`);
  const unknown = Object.keys(item).find((field) => !FIELDS.has(field));
  if (unknown !== undefined) throw usageError(`${location}: unknown field "${cellText(unknown)}".`);
  const { key, value } = item as Partial<Pair>;
  const error = validationErrorOf({ op: 'put', key, value });
  if (error !== undefined) throw usageError(`${location}: ${error}.`);
  return item as Pair;
}

/**
 * Parses and validates a whole import file, so that nothing is written if any line is invalid. Throws a CliError that
 * names the line.
 */
export function readImport(text: string, source: string, prefix = ''): Imported {
  const values = new Map<string, string>();
  let leased = 0;
  const items = itemsIn(text, source);
  const first = items[0]?.[1];
  const header = isHeader(first) ? first : undefined;
  for (const located of items.slice(header === undefined ? 0 : 1)) {
    const { key, value, lease } = entryIn(located);
    if ((values.get(key) ?? value) !== value)
      throw usageError(`${located[0]}: the key ${key} appeared earlier with a different value.`);
    if (!key.startsWith(prefix)) continue;
    if ((lease ?? 0) === 0) values.set(key, value);
    else leased++;
  }
  return { pairs: [...values].map(([key, value]) => ({ key, value })), leased, ...(header && { header }) };
}

/** Applies `readImport` to a file, or to standard input. */
export async function readImportFile(file: string, prefix: string): Promise<Imported> {
  if (file === STANDARD_STREAM && process.stdin.isTTY)
    throw usageError('standard input is a terminal: specify a file.');
  return readImport(await readSaved(file, FILE_BYTES_MAX), sourceName(file), prefix);
}

/** Splits pairs into groups that each fit into one transaction. */
export function* groupsOf(pairs: readonly Pair[]): Generator<readonly Pair[]> {
  let [group, groupBytes]: [Pair[], number] = [[], 0];
  for (const pair of pairs) {
    const bytes = Buffer.byteLength(JSON.stringify(pair));
    if (group.length === BOUNDS.txnSteps || (group.length > 0 && groupBytes + bytes > GROUP_BYTES_MAX)) {
      yield group;
      [group, groupBytes] = [[], 0];
    }
    group.push(pair);
    groupBytes += bytes;
  }
  if (group.length > 0) yield group;
}
