import { type KeptEntry, keptShape, signedDamage, signedHead, signedReceipt } from '@concordat/audit-log';
import { signedAppointment } from '@concordat/guards';
import { canonicalJson, endOfValue, skipSpace } from '@concordat/protocol';
import {
  anyObject,
  canonicalInteger,
  type Checked,
  hexDigest,
  list,
  oneOf,
  record,
  ShapeError,
  validated,
} from '@concordat/protocol/checks';
import { parseExactly } from '../json/exact-json';
import { CertificateError } from '../json/json-fields';
import { checkSurplus } from '../options/check-options';
import { type DecisionRefusal, must, verdictOf } from '../verdict';

/** The `format` field of an exported audit log. */
export const LOG_FORMAT = 'concordat.log.v1';

/** The maximum number of pruning receipts in an export. */
export const RECEIPTS_MAX = 100_000;
/** The epoch chain up to a member table that appoints the logger, if the genesis does not. */
export const chainField = { epochs: anyObject };
const headerShape = record(
  {
    format: oneOf([LOG_FORMAT]),
    swarm_id: hexDigest,
    /** The signed log head that covers all entries in the file. */
    head: signedHead,
    appointment: signedAppointment,
    /**
     * The logger's signed statements about entries that it has pruned, oldest first. The last statement determines the
     * log's first remaining entry.
     */
    receipts: list(RECEIPTS_MAX, signedReceipt),
  },
  {
    ...chainField,
    /** The number of archived entries, which follow the header. Absent if there are none. */
    archived: canonicalInteger(1),
    /** The ranges of entries that the logger could no longer read. Absent if there are none. */
    damage: signedDamage,
  },
);

/** An exported audit log: its signed header, and the JSON text of each entry. */
export interface LogFile {
  readonly header: Checked<typeof headerShape>;
  /** A damaged entry has a placeholder, which is valid only inside the ranges of the header's `damage`. */
  readonly entries: readonly string[];
  /** The tickets, changes, evidence and reports from the pruned part of the log, each with its inclusion proof. */
  readonly archive?: readonly KeptEntry[];
}

/** The first line of an export. */
export type LogHeader = LogFile['header'];
/** Any later line of an export: an archived entry, or the text of an entry that has not been pruned. */
export type LogItem = KeptEntry | string;

/** Formats an audit log for a file: one line of JSON for the header, and one for each entry. */
export const logText = ({ header, archive = [], entries }: LogFile): string =>
  `${[JSON.stringify(header), ...archive.map(archivedLine), ...entries].join('\n')}\n`;

/** An archived entry is written like any other, with the additional field `inclusion`. */
export const archivedLine = ({ entry, size, root, path }: KeptEntry): string =>
  canonicalJson({ ...(JSON.parse(entry) as object), inclusion: { size, root, path } });

function archivedIn(line: string, at: number): KeptEntry {
  const name = `archive[${String(at)}]`;
  const { inclusion, ...entry } = validated(anyObject, JSON.parse(line), name);
  const proof = validated(anyObject, inclusion, `${name}.inclusion`);
  return validated(keptShape, { ...proof, index: entry['index'], entry: canonicalJson(entry) }, name);
}

/**
 * Parses an exported audit log, and converts each entry to canonical JSON. It verifies nothing; use
 * {@link verifyLogFile} for that. Malformed text returns `holds: false`.
 */
export const readLogText = (text: string, ...surplus: []): LogFile | DecisionRefusal => {
  checkSurplus('readLogText', surplus);
  return shaped(() => {
    const [first = '', ...rest] = valuesIn(text);
    const header = logHeaderIn(first);
    const items = rest.map((value, at) => logItemIn(value, at, header));
    const entries = items.filter((item) => typeof item === 'string');
    if (header.archived === undefined) return { header, entries };
    return { header, archive: items.filter((item) => typeof item !== 'string'), entries };
  });
};

/** Parses the first JSON text of an export. Throws a CertificateError or a ShapeError. */
export const logHeaderIn = (text: string): LogHeader => validated(headerShape, parseExactly(text));

/** Parses the JSON text at position `at` after the header. Throws a CertificateError or a ShapeError. */
export function logItemIn(text: string, at: number, { archived = 0 }: LogHeader): LogItem {
  const line = entryIn(text, at);
  return at < archived ? archivedIn(line, at) : line;
}

/** Splits a file into its consecutive JSON texts. */
function valuesIn(text: string): string[] {
  const values: string[] = [];
  for (let at = skipSpace(text, text.startsWith('\ufeff') ? 1 : 0); at < text.length;) {
    const end = endOfValue(text, at);
    must(end > at, 'the file is not JSON');
    values.push(text.slice(at, end));
    at = skipSpace(text, end);
  }
  return values;
}

function entryIn(text: string, index: number): string {
  try {
    const canonical = canonicalJson(JSON.parse(text));
    return canonical === text ? text : canonicalJson(parseExactly(text));
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new CertificateError(`entry ${String(index)} of the file is truncated or is not JSON`);
    if (error instanceof RangeError) throw new CertificateError(`entry ${String(index)} of the file: ${error.message}`);
    throw error;
  }
}

/** Like `verdictOf`, but also converts a ShapeError. */
export function shaped<P>(read: () => P): P | DecisionRefusal {
  try {
    return verdictOf(read);
  } catch (error) {
    if (error instanceof ShapeError) return { holds: false, reason: error.message };
    throw error;
  }
}
