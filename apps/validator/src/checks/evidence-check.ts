import { type EpochFollower, EVIDENCE_FORMAT, evidenceAsBytes } from '@concordat/client/internal';
import { CertificateError, type VerifierPrimitives } from '@concordat/client/verify';
import { accusedStatement, type Evidence, evidenceId, evaluateProof, type EvidenceBasis } from '@concordat/evidence';
import { type Epoch, type Genesis } from '@concordat/protocol';
import { invalid, valid, type Verdict } from './verdict';

/** The dependencies of `checkEvidence`. */
export interface EvidenceCheckOptions {
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  readonly basis: EvidenceBasis;
  readonly genesis: Genesis;
  readonly primitives: VerifierPrimitives;
  /** Called with each valid proof. */
  readonly onProof: (evidence: Evidence) => void;
}

/** Converts a proof from JSON to its binary encoding. Returns an `invalid` verdict if it cannot be converted. */
async function bytesOf(proof: object, options: EvidenceCheckOptions): Promise<Uint8Array | Verdict> {
  const { follower, genesis, primitives } = options;
  const { epoch } = proof as { readonly epoch?: unknown };
  if (typeof epoch === 'number' && follower.epochs.of(epoch as Epoch) === undefined) await follower.catchUp();
  try {
    return evidenceAsBytes(proof, genesis, primitives, { epochs: follower.epochs });
  } catch (error) {
    if (error instanceof CertificateError) return invalid(EVIDENCE_FORMAT, error.message);
    throw error;
  }
}

/** Verifies a proof of misbehaviour against the keys of the epoch that it refers to, even if that epoch is old. */
export async function checkEvidence(input: Uint8Array | object, options: EvidenceCheckOptions): Promise<Verdict> {
  const { follower, basis } = options;
  const proof = input instanceof Uint8Array ? input : await bytesOf(input, options);
  if (!(proof instanceof Uint8Array)) return proof;
  const id = evidenceId(basis.hash, proof);
  const verify = (): ReturnType<typeof evaluateProof> =>
    evaluateProof(basis, (epoch) => follower.epochs.of(epoch), proof);
  let verdict = verify();
  if (!verdict.holds) {
    // The proof may refer to an epoch that this validator does not know yet.
    const known = follower.epochs.newest.epoch;
    await follower.catchUp();
    if (follower.epochs.newest.epoch > known) verdict = verify();
  }
  if (!verdict.holds) return invalid('evidence', verdict.reason, { id });
  const { evidence, accused } = verdict;
  options.onProof(evidence);
  const { kind, epoch, view, sequence } = accusedStatement(evidence);
  const details = { id, accused, message: kind, epoch, view, sequence };
  return valid(evidence.kind, `${accused} signed contradictory messages`, details);
}
