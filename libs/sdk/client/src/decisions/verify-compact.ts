import {
  checkSwarmKey,
  swarmCheckpointBytes,
  swarmDecisionBytes,
  swarmId,
  type Committee,
  type Epoch,
  type Epochs,
  type Genesis,
  type NodeId,
} from '@concordat/protocol';
import { provenEpochs, type AcrossEpochs } from '../epochs/epoch-chain';
import { CertificateError } from '../json/json-fields';
import {
  CHECKPOINT_FORMAT,
  claimsIn,
  readCheckpoint,
  readCompactDecision,
  readSwarmKey,
  type ReadSwarmKey,
} from '../epochs/swarm-key-format';
import { checkOptions } from '../options/check-options';
import { placedRequest, type PlacedRequest } from './placed-request';
import { verdictOf, verdictOfText, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** The cryptographic functions needed to verify signatures of the swarm key. */
export interface SwarmPrimitives extends VerifierPrimitives {
  /** Verifies a BLS12-381 signature as specified in Spec §9.9. Must never throw. */
  readonly verifySwarmSignature: (publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean;
}

/** The content of a valid swarm key certificate. */
export interface SwarmKeyProof {
  readonly holds: true;
  readonly swarm: string;
  readonly epoch: number;
  /** The BLS public key, 48 bytes. */
  readonly public_key: Uint8Array;
  /** The members that signed the key. They form a quorum of their epoch. */
  readonly claimed_by: readonly NodeId[];
}

/**
 * The content of a valid compact certificate: a quorum of members executed this request at this position in the log.
 */
export interface CompactProof extends PlacedRequest {
  readonly holds: true;
  /** The epoch of the swarm key that signed the certificate. */
  readonly key_epoch: number;
}

/**
 * Verifies that a quorum of a verified epoch signed the key, and returns that epoch's committee. Throws a
 * CertificateError.
 */
export function provenKey(
  key: ReadSwarmKey,
  epochs: Epochs,
  genesis: Genesis,
  primitives: VerifierPrimitives,
): Committee {
  const swarm = swarmId(primitives.hash, genesis);
  if (key.swarmId !== swarm) throw new CertificateError(`swarm_id does not match the genesis, whose id is ${swarm}`);
  const committee = epochs.of(key.epoch as Epoch);
  if (committee === undefined)
    throw new CertificateError(
      `epoch ${String(key.epoch)} of the swarm key is unknown to the verifier: no epoch chain leads to it from the trusted epoch`,
      'epochs',
    );
  if (key.tableHash !== committee.hash)
    throw new CertificateError(
      `table_hash does not match epoch ${String(key.epoch)}, whose table hash is ${committee.hash}`,
    );
  const claims = claimsIn(committee, key.claims);
  const failed = checkSwarmKey(committee, swarm, { ...key, claims }, (sender, bytes, signature) => {
    const publicKey = committee.member(sender)?.publicKey;
    return publicKey !== undefined && primitives.verifySignature(publicKey, bytes, signature);
  });
  if (failed !== undefined) throw new CertificateError(failed.reason);
  return committee;
}

/**
 * Verifies offline that a quorum of an epoch's members signed this key as their swarm key. After epoch 0, `across` must
 * contain the epoch chain. An invalid certificate returns `holds: false`.
 */
export const verifySwarmKey = (
  certificate: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): SwarmKeyProof | DecisionRefusal => {
  checkOptions('verifySwarmKey', across, surplus);
  return verdictOf(() => {
    const key = readSwarmKey(certificate);
    provenKey(key, provenEpochs(genesis, primitives, across), genesis, primitives);
    const claimedBy = key.claims.map(({ nodeId }) => nodeId);
    return { holds: true, swarm: genesis.swarm, epoch: key.epoch, public_key: key.publicKey, claimed_by: claimedBy };
  });
};

/**
 * Verifies a compact decision certificate offline, given the certificate of the swarm key.
 *
 * It makes the same checks as {@link verifyDecision}, but verifies one threshold signature instead of a quorum's
 * signatures. Each member contributes to that signature only after executing the batch. Invalid input returns `holds:
 * false`.
 */
export const verifyCompactDecision = (
  certificate: unknown,
  swarmKey: unknown,
  genesis: Genesis,
  primitives: SwarmPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): CompactProof | DecisionRefusal => {
  checkOptions('verifyCompactDecision', across, surplus);
  return verdictOf(() => {
    const { place, keyEpoch, signature } = readCompactDecision(certificate);
    const { request, epochs, swarmId: swarm } = placedRequest(place, genesis, primitives, across);
    const key = readSwarmKey(swarmKey);
    if (key.epoch !== keyEpoch)
      throw new CertificateError(
        `the certificate is signed with the swarm key of epoch ${String(keyEpoch)}, but the given key is from epoch ${String(key.epoch)}`,
        'swarm_key',
      );
    if (place.epoch > keyEpoch)
      throw new CertificateError('the signing swarm key is from an earlier epoch than the decision');
    const signers = provenKey(key, epochs, genesis, primitives);
    const domain = { swarmId: swarm, tableHash: signers.hash };
    const message = swarmDecisionBytes(domain, place.sequence, place.batchDigest);
    if (!primitives.verifySwarmSignature(key.publicKey, message, signature))
      throw new CertificateError('signature: is not a valid signature of the swarm key');
    return { holds: true, ...request, key_epoch: keyEpoch };
  });
};

/** The content of a valid checkpoint proof: the digest of the stable state after a sequence. */
export interface StableProof {
  readonly holds: true;
  readonly swarm: string;
  readonly epoch: number;
  readonly sequence: number;
  /** The digest of the state, in hex. */
  readonly state_digest: string;
}

/** Verifies offline a checkpoint that is signed with the swarm key. Invalid input returns `holds: false`. */
export const verifyCheckpointProof = (
  proof: unknown,
  swarmKey: unknown,
  genesis: Genesis,
  primitives: SwarmPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): StableProof | DecisionRefusal => {
  checkOptions('verifyCheckpointProof', across, surplus);
  return verdictOf(() => {
    const { hash } = primitives;
    const { sequence, content, signature, ...place } = readCheckpoint(proof);
    const key = readSwarmKey(swarmKey);
    const committee = provenKey(key, provenEpochs(genesis, primitives, across), genesis, primitives);
    if (place.swarmId !== key.swarmId || place.epoch !== key.epoch || place.tableHash !== key.tableHash)
      throw new CertificateError('swarm_id, epoch or table_hash does not match the swarm key');
    const domain = { swarmId: key.swarmId, tableHash: committee.hash };
    const message = swarmCheckpointBytes(domain, hash, sequence, content);
    if (!primitives.verifySwarmSignature(key.publicKey, message, signature))
      throw new CertificateError('signature: is not a valid signature of the swarm key');
    return { holds: true, swarm: genesis.swarm, epoch: key.epoch, sequence, state_digest: content.stateDigest };
  });
};

/** Verifies the JSON text of a compact decision certificate or a checkpoint proof, depending on its `format`. */
export const verifySwarmSignedText = (
  text: string,
  swarmKey: unknown,
  genesis: Genesis,
  primitives: SwarmPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): CompactProof | StableProof | DecisionRefusal => {
  checkOptions('verifySwarmSignedText', across, surplus);
  return verdictOfText<CompactProof | StableProof>(text, (value) =>
    (value as { readonly format?: unknown } | null)?.format === CHECKPOINT_FORMAT
      ? verifyCheckpointProof(value, swarmKey, genesis, primitives, across)
      : verifyCompactDecision(value, swarmKey, genesis, primitives, across),
  );
};
