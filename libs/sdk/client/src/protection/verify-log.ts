import {
  baseOf,
  FIRST,
  isProvenBy,
  keptShape,
  type KeptEntry,
  validateReceipts,
  readEntry,
  signedHead,
  signedReceipt,
  verifyLog,
  type KnownHeads,
  type LogEntry,
  type LogHead,
  type PruningReceipt,
  parseLogName,
  restoreGapIn,
  validateGaps,
  type RestoreGap,
} from '@concordat/audit-log';
import {
  hex,
  integer,
  isSignedByItsKey,
  listOf,
  oneOf,
  ShapeError,
  signedAppointment,
  anyObject,
  type Signed,
  type Shaped,
  recordWith,
} from '@concordat/guards';
import {
  canonicalJson,
  endOfValue,
  fromHex,
  skipSpace,
  swarmId,
  utf8Bytes,
  verifyMerklePath,
  type Genesis,
} from '@concordat/protocol';
import { type AcrossEpochs } from '../epochs/epoch-chain';
import { parseExactly } from '../json/exact-json';
import { CertificateError } from '../json/json-fields';
import { must, verdictOf, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';
import { checkHead } from './verify-head';

/** The `format` field of an exported audit log. */
export const LOG_FORMAT = 'concordat.log.v1';
/** The `format` field of the proof that an entry is in an audit log. */
export const ENTRY_PROOF_FORMAT = 'concordat.log-entry.v1';

const RECEIPTS_MAX = 100_000;
/** The epoch chain up to a member table that appoints the logger, if the genesis does not. */
const chainField = { epochs: anyObject };
const headerShape = recordWith(
  {
    format: oneOf([LOG_FORMAT]),
    swarm_id: hex,
    /** The signed log head that covers all entries in the file. */
    head: signedHead,
    appointment: signedAppointment,
    /**
     * The logger's signed statements about entries that it has pruned, oldest first. The last statement determines the
     * log's first remaining entry.
     */
    receipts: listOf(signedReceipt, RECEIPTS_MAX),
  },
  {
    ...chainField,
    /** The number of archived entries, which follow the header. Absent if there are none. */
    archived: integer(1),
  },
);
const proofShape = recordWith(
  {
    format: oneOf([ENTRY_PROOF_FORMAT]),
    entry: anyObject,
    path: listOf(hex, 64),
    head: signedHead,
    appointment: signedAppointment,
  },
  chainField,
);

/** An exported audit log: its signed header, and the JSON text of each entry. */
export interface LogFile {
  readonly header: Shaped<typeof headerShape>;
  readonly entries: readonly string[];
  /** The tickets, changes, evidence and reports from the pruned part of the log, each with its inclusion proof. */
  readonly archive?: readonly KeptEntry[];
}

/** The content of a valid audit log: it contains every entry that the logger wrote from index `oldest` up to `size`. */
export interface LogProof {
  readonly holds: true;
  readonly log: string;
  readonly oldest: number;
  readonly size: number;
  readonly root: string;
  /**
   * The number of archived entries before `oldest`, if any. Each is proven to be part of the log, but nothing proves
   * that the archive is complete.
   */
  readonly archived?: number;
  /**
   * Present if the log was restored from an export that lacked witnessed entries: the number of such restores. The
   * members' heads then no longer prove that the entries before the last gap are unchanged; only your `heads` do.
   */
  readonly restores?: number;
  /** The gaps of those restores, oldest first, unless their entries were pruned. */
  readonly gaps?: readonly RestoreGap[];
}

/** The content of a valid entry proof: the entry is in the log with this size and root. */
export interface EntryProof {
  readonly holds: true;
  readonly log: string;
  readonly size: number;
  readonly root: string;
  readonly entry: LogEntry;
}

/** Formats an audit log for a file: one line of JSON for the header, and one for each entry. */
export const logText = ({ header, archive = [], entries }: LogFile): string =>
  `${[JSON.stringify(header), ...archive.map(archivedLine), ...entries].join('\n')}\n`;

/** An archived entry is written like any other, with the additional field `inclusion`. */
const archivedLine = ({ entry, size, root, path }: KeptEntry): string =>
  canonicalJson({ ...(JSON.parse(entry) as object), inclusion: { size, root, path } });

function archivedIn(line: string, at: number): KeptEntry {
  const name = `archive[${String(at)}]`;
  const { inclusion, ...entry } = anyObject(JSON.parse(line), name);
  const proof = anyObject(inclusion, `${name}.inclusion`);
  return keptShape({ ...proof, index: entry['index'], entry: canonicalJson(entry) }, name);
}

/**
 * Parses an exported audit log, and converts each entry to canonical JSON. It verifies nothing; use
 * {@link verifyLogFile} for that. Malformed text returns `holds: false`.
 */
export const readLogText = (text: string): LogFile | DecisionRefusal =>
  shaped(() => {
    const [first = '', ...rest] = valuesIn(text);
    const header = headerShape(parseExactly(first), '');
    const lines = rest.map(entryIn);
    const { archived } = header;
    if (archived === undefined) return { header, entries: lines };
    return { header, archive: lines.slice(0, archived).map(archivedIn), entries: lines.slice(archived) };
  });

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

/**
 * Verifies an exported audit log offline against the genesis. Pass log heads (size and Merkle root) that you obtained
 * earlier as `heads`. Verification then fails if any entry that those heads cover has changed (Spec §12.6). An invalid
 * log returns `holds: false`.
 *
 * Pass the current epoch chain in `across`. Without it, the verifier cannot know that the operator who signed the
 * logger's appointment was removed, or that the operator threshold was raised.
 */
export const verifyLogFile = (
  { header, entries, archive = [] }: LogFile,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  heads: KnownHeads = [],
  across: AcrossEpochs = {},
): LogProof | DecisionRefusal =>
  verdictOf(() => {
    const { head, receipts } = header;
    checkHead(header, genesis, primitives, across);
    must(header.swarm_id === swarmId(primitives.hash, genesis), 'swarm_id does not match the genesis');
    const base = checkReceipts(receipts, head, genesis, primitives);
    const verdict = verifyLog(primitives.hash, entries, [...heads, head.value], base);
    must(verdict.holds, verdict.holds ? '' : `entry ${String(verdict.index)}: ${verdict.reason}`);
    const { log, size, root } = head.value;
    must(verdict.size === size, `the log has ${String(verdict.size)} entries, but its head covers ${String(size)}`);
    checkArchive(archive, header, primitives);
    const gaps = [...archive.map(({ entry }) => entry), ...entries].flatMap((text) => restoreGapIn(text) ?? []);
    const error = validateGaps(log, gaps, base.size > 0);
    must(error === undefined, error ?? '');
    const { restores } = parseLogName(log);
    const archived = archive.length > 0 && { archived: archive.length };
    return { holds: true, log, oldest: base.size, size, root, ...archived, ...(restores > 0 && { restores, gaps }) };
  });

/**
 * Verifies offline that an entry is in an audit log, given the response of `log.prove`. An invalid proof returns
 * `holds: false`.
 */
export const verifyEntry = (
  proof: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  heads: KnownHeads = [],
  across: AcrossEpochs = {},
): EntryProof | DecisionRefusal =>
  shaped(() => {
    const parsed = proofShape(proof, '');
    const { entry, path, head } = parsed;
    checkHead(parsed, genesis, primitives, across);
    const { log, size, root } = head.value;
    const known = heads.find((each) => each.size === size);
    must(known === undefined || known.root === root, "the proof's log head differs from the known head of that size");
    const text = canonicalJson(entry);
    const read = readEntry(text);
    if (typeof read === 'string') throw new ShapeError(`entry: ${read}`);
    const isIncluded = verifyMerklePath(
      primitives.hash,
      utf8Bytes(text),
      read.index,
      size,
      path.map(fromHex),
      fromHex(root),
    );
    must(isIncluded, 'the Merkle proof in path does not show the entry at its index in the log');
    return { holds: true, log, size, root, entry: read };
  });

function checkArchive(
  archive: readonly KeptEntry[],
  { receipts, archived = 0 }: LogFile['header'],
  { hash }: VerifierPrimitives,
): void {
  must(archive.length === archived, `the log has ${String(archive.length)} of ${String(archived)} archived entries`);
  for (const [at, kept] of archive.entries()) {
    const name = `archived entry ${String(kept.index)}`;
    must(kept.index > (archive[at - 1]?.index ?? -1), `${name} is repeated or out of order`);
    must(isProvenBy(hash, receipts, kept), `${name} does not match the root of a pruning receipt`);
    const entry = readEntry(kept.entry);
    must(typeof entry !== 'string' && entry.index === kept.index, `${name} is malformed`);
  }
}

function checkReceipts(
  receipts: readonly Signed<PruningReceipt>[],
  head: Signed<LogHead>,
  genesis: Genesis,
  { hash, verifySignature }: VerifierPrimitives,
) {
  const id = swarmId(hash, genesis);
  for (const receipt of receipts) {
    must(
      receipt.key === head.key && parseLogName(receipt.value.log).logger === parseLogName(head.value.log).logger,
      'receipts: a receipt belongs to another logger or log',
    );
    must(isSignedByItsKey('log-pruning', id, receipt, verifySignature), 'receipts: a signature is invalid');
  }
  const error = validateReceipts(
    hash,
    receipts.map(({ value }) => value),
  );
  must(error === undefined, error ?? '');
  const last = receipts.at(-1);
  const base = last === undefined ? FIRST : baseOf(hash, last.value);
  must(typeof base !== 'string', 'receipts: the fields of the last pruning receipt are inconsistent with each other');
  return base;
}

function shaped<P>(read: () => P): P | DecisionRefusal {
  try {
    return verdictOf(read);
  } catch (error) {
    if (error instanceof ShapeError) return { holds: false, reason: error.message };
    throw error;
  }
}
