import { type KnownHeads, type LogEntry, readEntry, signedHead } from '@concordat/audit-log';
import { signedAppointment } from '@concordat/guards';
import { canonicalJson, fromHex, type Genesis, utf8Bytes, verifyMerklePath } from '@concordat/protocol';
import { anyObject, hexDigest, list, oneOf, record, ShapeError, validated } from '@concordat/protocol/checks';
import { type AcrossEpochs } from '../epochs/epoch-chain';
import { checkOptions } from '../options/check-options';
import { must, verdictOf, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';
import { chainField, type LogFile, shaped } from './log-text';
import { type LogProof, LogVerifier } from './log-verifier';
import { checkHead } from './verify-head';

/** The `format` field of the proof that an entry is in an audit log. */
export const ENTRY_PROOF_FORMAT = 'concordat.log-entry.v1';

const proofShape = record(
  {
    format: oneOf([ENTRY_PROOF_FORMAT]),
    entry: anyObject,
    path: list(64, hexDigest),
    head: signedHead,
    appointment: signedAppointment,
  },
  chainField,
);

/** The content of a valid entry proof: the entry is in the log with this size and root. */
export interface EntryProof {
  readonly holds: true;
  readonly log: string;
  readonly size: number;
  readonly root: string;
  readonly entry: LogEntry;
}

/** The verifiers would not notice options in place of the heads, or a head with a misspelt field. */
function checkHeads(heads: unknown): void {
  const isHead = (head: Partial<KnownHeads[number]> | null): boolean =>
    typeof head?.size === 'number' && typeof head.root === 'string';
  if (!(Array.isArray(heads) && heads.every(isHead)))
    throw new TypeError('heads: must be an array of { size, root }; pass [] if you have none, and then the options');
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
  ...surplus: []
): LogProof | DecisionRefusal => {
  checkOptions('verifyLogFile', across, surplus);
  checkHeads(heads);
  return verdictOf(() => {
    const verifier = new LogVerifier(genesis, primitives, across);
    verifier.addHeader(header, heads);
    for (const kept of archive) verifier.add(kept);
    for (const text of entries) verifier.add(text);
    return verifier.finish(header);
  });
};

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
  ...surplus: []
): EntryProof | DecisionRefusal => {
  checkOptions('verifyEntry', across, surplus);
  checkHeads(heads);
  return shaped(() => {
    const parsed = validated(proofShape, proof);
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
};
