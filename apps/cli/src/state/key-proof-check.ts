import { KEY_PROOF_FORMAT, verdictOf } from '@concordat/client/internal';
import {
  type AcrossEpochs,
  type DecisionRefusal,
  parseExactly,
  type ProvenKey,
  verifyEpochChain,
  verifyKeyProof,
} from '@concordat/client/verify';
import { type Genesis, swarmId } from '@concordat/protocol';
import { hasFormat, primitivesOf, renderFields, type ExitCode } from '@concordat/tooling';
import { describeRefusal, exitCodeFor } from '../verification/verification';
import { type Session } from '../session';

type Verdict = ProvenKey | DecisionRefusal;

/** Returns true if the text is JSON whose `format` field marks it as a key proof. */
export const isKeyProof = (text: string): boolean => hasFormat(text, KEY_PROOF_FORMAT);

/** Verifies the output of `concordat state get --proof`, offline. */
export function checkKeyProof(text: string, genesis: Genesis, across: AcrossEpochs): Verdict {
  const primitives = primitivesOf(genesis);
  const chain = verifyEpochChain(genesis, primitives, across);
  if (!chain.holds) return chain;
  const swarm = { swarmId: swarmId(primitives.hash, genesis), epochs: chain.epochs };
  return verdictOf(() => verifyKeyProof(parseExactly(text), swarm, primitives));
}

function describe(verdict: Verdict): string {
  if (!verdict.holds) return describeRefusal('The proof', verdict);
  const { key, entry, revision, sequence, epoch } = verdict;
  const fields = renderFields([
    ['key', key],
    ['value', entry?.value],
    ['written at', entry === null ? undefined : `revision ${entry.revision}`],
    ['checkpoint', `sequence ${sequence}, epoch ${epoch}`],
  ]);
  return `The proof is valid: at revision ${revision} the key ${entry === null ? 'was absent' : 'had this value'}.\n${fields}`;
}

/** Prints the result of verifying a key proof, and returns the exit code. */
export function printKeyProof(verdict: Verdict, { output }: Session): ExitCode {
  output.result(verdict, () => describe(verdict));
  return exitCodeFor(verdict);
}
