import { EVIDENCE_FORMAT, evidenceAsBytes, evidenceAsJson, evidenceText } from '@concordat/client/internal';
import {
  CertificateError,
  parseExactly,
  verifyEvidenceBytes,
  verifyEvidenceText,
  type AcrossEpochs,
  type EvidenceVerdict,
} from '@concordat/client/verify';
import { type Genesis } from '@concordat/protocol';
import { CliError, EXIT, hasFormat, primitivesOf } from '@concordat/tooling';

/**
 * Returns the text of evidence that is in JSON form. Returns undefined for the binary form, whose first byte is a small
 * number that identifies the kind of evidence.
 */
const jsonIn = (proof: Buffer): string | undefined =>
  /^\s*\{/.test(proof.toString('latin1', 0, 64)) ? proof.toString('utf8') : undefined;

/** Returns true if the text is JSON whose `format` field marks it as evidence. */
export const isEvidence = (text: string): boolean => hasFormat(text, EVIDENCE_FORMAT);

/**
 * Verifies JSON or binary evidence offline, with the same checks that members run before they isolate a member (Spec
 * §8).
 */
export function checkEvidence(proof: Buffer, genesis: Genesis, across: AcrossEpochs): EvidenceVerdict {
  const text = jsonIn(proof);
  return text === undefined
    ? verifyEvidenceBytes(proof, genesis, primitivesOf(genesis), across)
    : verifyEvidenceText(text, genesis, primitivesOf(genesis), across);
}

/** Converts valid binary evidence to the text of a readable JSON file. */
export const readableEvidence = (proof: Uint8Array, genesis: Genesis, across: AcrossEpochs): string =>
  evidenceText(evidenceAsJson(proof, genesis, primitivesOf(genesis), across));

/**
 * Converts JSON or binary evidence to the binary form. Converting JSON needs the epoch chain, which `acrossEpochs`
 * loads. Rejects with a CliError if the JSON is not valid evidence.
 */
export async function evidenceBytes(
  proof: Buffer,
  genesis: Genesis,
  acrossEpochs: () => Promise<AcrossEpochs>,
): Promise<Uint8Array> {
  const text = jsonIn(proof);
  if (text === undefined) return proof;
  const across = await acrossEpochs();
  try {
    return evidenceAsBytes(parseExactly(text), genesis, primitivesOf(genesis), across);
  } catch (thrown) {
    if (thrown instanceof CertificateError)
      throw new CliError(EXIT.no, 'EVIDENCE_REFUSED', `the evidence is invalid: ${thrown.message}.`, {
        cause: thrown,
      });
    throw thrown;
  }
}
