import {
  checkCommitCertificate,
  MEMBERS_MAX,
  signersOf,
  type Committee,
  type Digest,
  type Genesis,
  type NodeId,
  type QuorumSignatures,
} from '@concordat/protocol';
import type { AcrossEpochs } from '../epochs/epoch-chain';
import { checkOptions } from '../options/check-options';
import { readDecision, type ReadDecision } from './decision-format';
import { signersIn } from './named-signatures';
import { placedRequest, type PlacedRequest } from './placed-request';
import { CertificateError } from '../json/json-fields';
import { CHECKPOINT_FORMAT, COMPACT_DECISION_FORMAT } from '../epochs/swarm-key-format';
import { must, verdictOf, verdictOfText, type DecisionRefusal } from '../verdict';
import { certificateVerifier, type VerifierPrimitives } from '../verifier';

/**
 * The content of a valid certificate: a quorum of the epoch's members decided this request at this position in the log.
 */
export interface DecisionProof extends PlacedRequest {
  readonly holds: true;
  readonly view: number;
  /**
   * The members whose votes the certificate contains. Isolated members are omitted, because their votes do not count.
   */
  readonly committed_by: readonly NodeId[];
  readonly weight: number;
  readonly quorum_weight: number;
}

/** The result of {@link verifyDecision}. Check `holds` to see whether the certificate is valid. */
export type DecisionVerdict = DecisionProof | DecisionRefusal;

/** The fields of a certificate that identify the signed batch, with the signatures. */
export type SignedDecision = Pick<
  ReadDecision,
  'view' | 'sequence' | 'batchDigest' | 'chain' | 'signed' | 'signatures'
>;

/**
 * Verifies that a quorum signed the batch at this view and sequence, and returns the signatures. Throws a
 * CertificateError.
 */
export function checkQuorum(
  read: SignedDecision,
  committee: Committee,
  swarm: Digest,
  primitives: VerifierPrimitives,
): QuorumSignatures {
  const { view, sequence, batchDigest: digest, chain, signed } = read;
  const signatures = signersIn(committee, signed, read.signatures);
  const form = signed === 'prepares' ? ({ unanimous: true } as const) : {};
  const certificate = { view, sequence, digest, signatures, ...form, ...(chain === undefined ? {} : { chain }) };
  const verify = certificateVerifier(committee, swarm, primitives);
  const failed = checkCommitCertificate(committee, primitives.hash, certificate, verify);
  must(failed === undefined, `${signed}: ${failed?.reason ?? ''}`);
  return signatures;
}

/**
 * Throws a CertificateError for a certificate that is signed with the swarm key, because verifying it requires that
 * key.
 */
function refuseSwarmSigned(certificate: unknown): void {
  const { format } = (certificate ?? {}) as { readonly format?: unknown };
  if (format === COMPACT_DECISION_FORMAT || format === CHECKPOINT_FORMAT)
    throw new CertificateError(
      'the certificate is signed with the swarm key, so verifying it requires that key',
      'swarm_key',
    );
}

const votersOf = ({ signatures }: ReadDecision, committee: Committee): NodeId[] =>
  signatures.nodeIds.filter((nodeId) => {
    const index = committee.indexOf(nodeId);
    return index !== undefined && committee.isVoter(index);
  });

/**
 * Verifies a decision certificate offline, trusting only the genesis. It also works in browsers.
 *
 * It verifies the swarm id, the member table, the envelope's signature, the proposal id, the Merkle paths and the
 * members' signatures. Those are a quorum's COMMITs, the PREPAREs of all members (fast path), or a quorum's votes for
 * the last block of a HotStuff chain. If the epoch chain shows that the certificate's epoch has ended, a sequence
 * beyond that end is rejected.
 *
 * A certificate proves that the request was ordered at this position. It does not prove that the request was executed,
 * rather than skipped as a duplicate or as expired.
 *
 * @param across The epoch chain, which is required after epoch 0, and an optional pin.
 * @returns The request with `holds: true`, or `holds: false` with a `reason`.
 * @throws An EpochTableError only if the genesis itself is invalid.
 * @example
 * ```ts
 * const genesis = genesisFromJson(genesisJson);
 * const verdict = verifyDecision(decision.certificate, genesis, portablePrimitives(genesis.table.signatureScheme));
 * console.log(verdict.holds ? verdict.decided_value : verdict.reason);
 * ```
 */
export const verifyDecision = (
  certificate: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): DecisionVerdict => {
  checkOptions('verifyDecision', across, surplus);
  return verdictOf(() => {
    refuseSwarmSigned(certificate);
    const read = readDecision(certificate, MEMBERS_MAX);
    const { request, committee, swarmId } = placedRequest(read, genesis, primitives, across);
    const signatures = checkQuorum(read, committee, swarmId, primitives);
    return {
      holds: true,
      ...request,
      view: read.view,
      committed_by: votersOf(read, committee),
      weight: committee.weightOf(signersOf(signatures)),
      quorum_weight: committee.quorumWeight,
    };
  });
};

/** Parses the JSON text of a decision certificate, and verifies it with {@link verifyDecision}. */
export const verifyDecisionText = (
  text: string,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): DecisionVerdict => {
  checkOptions('verifyDecisionText', across, surplus);
  return verdictOfText<DecisionProof>(text, (value) => verifyDecision(value, genesis, primitives, across));
};
