import { accusedStatement, encodeEvidence, evidenceEpoch, evaluateProof, type Evidence } from '@concordat/evidence';
import {
  invariant,
  swarmId,
  type Digest,
  type Epochs,
  type Genesis,
  type MessageKind,
  type NodeId,
} from '@concordat/protocol';
import { provenEpochs, type AcrossEpochs } from '../epochs/epoch-chain';
import { checkOptions } from '../options/check-options';
import { evidenceToJson, type EvidenceJson } from './evidence-format';
import { CertificateError } from '../json/json-fields';
import { evidenceFromJson } from './read-evidence';
import { verdictOf, verdictOfText, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** The content of valid evidence: this member signed messages that no honest member would sign. */
export interface EvidenceProof {
  readonly holds: true;
  readonly swarm: string;
  readonly swarm_id: string;
  /** The member that contradicted itself. */
  readonly node_id: NodeId;
  readonly kind: Evidence['kind'];
  /** The kind of the contradictory messages. */
  readonly message: MessageKind;
  /** The epoch of the messages. The evidence can be used to isolate the member in this epoch and the next. */
  readonly epoch: number;
  readonly view: number;
  readonly sequence: number;
}

/** The result of {@link verifyEvidence}. Check `holds` to see whether the evidence is valid. */
export type EvidenceVerdict = EvidenceProof | DecisionRefusal;

/** The trusted inputs for verifying evidence. */
interface Basis {
  readonly genesis: Genesis;
  readonly swarmId: Digest;
  readonly epochs: Epochs;
  readonly primitives: VerifierPrimitives;
}

/** Verifies the epoch chain and collects the trusted inputs. Throws a CertificateError if the chain is invalid. */
const basisOf = (genesis: Genesis, primitives: VerifierPrimitives, across: AcrossEpochs): Basis => ({
  genesis,
  swarmId: swarmId(primitives.hash, genesis),
  epochs: provenEpochs(genesis, primitives, across),
  primitives,
});

/**
 * Verifies binary evidence with the same code that members run before they isolate the accused member. Throws a
 * CertificateError if the evidence is invalid.
 */
function verifiedEvidence(
  proof: Uint8Array,
  { swarmId: swarm, epochs, primitives }: Basis,
): { accused: NodeId; evidence: Evidence } {
  const { hash, verifySignature: verify } = primitives;
  const verdict = evaluateProof({ swarmId: swarm, hash, verify }, (epoch) => epochs.of(epoch), proof);
  if (!verdict.holds) throw new CertificateError(verdict.reason);
  return verdict;
}

function provenBy(proof: Uint8Array, basis: Basis): EvidenceProof {
  const { accused, evidence } = verifiedEvidence(proof, basis);
  const { kind: message, epoch, view, sequence } = accusedStatement(evidence);
  const swarm = { swarm: basis.genesis.swarm, swarm_id: basis.swarmId };
  return { holds: true, ...swarm, node_id: accused, kind: evidence.kind, message, epoch, view, sequence };
}

const bytesOf = (proof: unknown, { swarmId: swarm, epochs, primitives }: Basis): Uint8Array =>
  encodeEvidence(evidenceFromJson(proof, swarm, epochs, primitives.hash));

/**
 * Verifies evidence in the binary encoding in which members store it. The checks are those of {@link verifyEvidence}.
 */
export const verifyEvidenceBytes = (
  proof: Uint8Array,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): EvidenceVerdict => {
  checkOptions('verifyEvidenceBytes', across, surplus);
  return verdictOf(() => provenBy(proof, basisOf(genesis, primitives, across)));
};

/**
 * Verifies offline that JSON evidence proves that a member broke the protocol. After epoch 0, `across` must contain the
 * epoch chain. Invalid evidence returns `holds: false`.
 */
export const verifyEvidence = (
  proof: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): EvidenceVerdict => {
  checkOptions('verifyEvidence', across, surplus);
  return verdictOf(() => {
    const basis = basisOf(genesis, primitives, across);
    return provenBy(bytesOf(proof, basis), basis);
  });
};

/** Parses the JSON text of an evidence file, and verifies it with {@link verifyEvidence}. */
export const verifyEvidenceText = (
  text: string,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): EvidenceVerdict => {
  checkOptions('verifyEvidenceText', across, surplus);
  return verdictOfText<EvidenceProof>(text, (value) => verifyEvidence(value, genesis, primitives, across));
};

/** Verifies binary evidence and converts it to JSON. Throws a {@link CertificateError} if it is invalid. */
export function evidenceAsJson(
  proof: Uint8Array,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
): EvidenceJson {
  const basis = basisOf(genesis, primitives, across);
  const { evidence } = verifiedEvidence(proof, basis);
  const committee = basis.epochs.of(evidenceEpoch(evidence));
  invariant(committee !== undefined, 'valid evidence belongs to a known epoch');
  return evidenceToJson(evidence, committee, basis.swarmId);
}

/**
 * Converts JSON evidence to the bytes that an isolate operation requires (Spec §7.1). Throws a {@link CertificateError}
 * if it is malformed.
 */
export const evidenceAsBytes = (
  proof: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
): Uint8Array => bytesOf(proof, basisOf(genesis, primitives, across));
