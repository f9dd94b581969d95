import { signValue, type KeySigner, type Signed } from '@concordat/guards';
import {
  genesisToJson,
  type CheckpointCertificate,
  type Digest,
  type Epoch,
  type Epochs,
  type Genesis,
} from '@concordat/protocol';
import { checkpointToJson, type CheckpointJson } from '../decisions/checkpoint-format';
import type { EpochChainJson } from './epoch-chain-format';

/** The `format` field of a succession with one signature, which releases up to 0.6.0 wrote. */
export const SUCCESSION_FORMAT = 'concordat.succession.v1';
/** The `format` field of a succession that several operators can sign. */
export const JOINT_SUCCESSION_FORMAT = 'concordat.succession.v2';

/** The newest checkpoint that a quorum certified, with the epoch whose members signed it. */
export interface CertifiedState {
  readonly epoch: number;
  readonly checkpoint: CheckpointJson;
}

/**
 * An operator's signed statement that a new swarm continues from the last certified state of a swarm that lost its
 * quorum (Spec §7.11).
 */
export interface Succession extends CertifiedState {
  readonly format: typeof SUCCESSION_FORMAT;
  /** The epoch chain from the old swarm's genesis to its last epoch. */
  readonly epochs: EpochChainJson;
  /** The genesis of the new swarm, as JSON. */
  readonly successor: Readonly<Record<string, unknown>>;
  /** The operator's public key, in base64url. */
  readonly key: string;
  /** The operator's signature, in base64url. */
  readonly signature: string;
}

/** A succession that the operators sign in turn, until their number reaches the threshold (Spec §7.11). */
export interface JointSuccession extends Pick<Succession, 'epochs' | 'successor'> {
  readonly format: typeof JOINT_SUCCESSION_FORMAT;
  readonly certified: CertifiedState | null;
  readonly signatures: readonly Pick<Succession, 'key' | 'signature'>[];
}

/** The content of a valid succession. */
export interface SuccessionProof {
  readonly holds: true;
  /** The name of the old swarm. `swarm_id` is its id. */
  readonly swarm: string;
  readonly swarm_id: Digest;
  /** The sequence of the old swarm's last certified state. `state_digest` is the digest of that state. */
  readonly sequence: number;
  readonly state_digest: Digest;
  /** The id of the new swarm. `successor` is its genesis. */
  readonly successor_id: Digest;
  readonly successor: Genesis;
  /**
   * The last epoch in the succession's chain, whose operators signed. `table_hash` is the hash of its member table. The
   * succession cannot prove that the swarm had no later epoch: pin the newest epoch that you know.
   */
  readonly epoch: number;
  readonly table_hash: Digest;
  /** The names of the operators that signed. `threshold` is the number that is required. */
  readonly signed_by: readonly string[];
  readonly threshold: number;
}

/**
 * Returns the newest checkpoint that a quorum certified. That is `stable` if the newest epoch has a stable checkpoint,
 * and otherwise the checkpoint that started the epoch. Returns undefined if the swarm has no checkpoint yet.
 */
export function certifiedState(epochs: Epochs, stable: CheckpointCertificate | undefined): CertifiedState | undefined {
  const certificate = stable ?? epochs.changesAfter((epochs.newest.epoch - 1) as Epoch, 1)[0]?.certificate;
  if (certificate === undefined) return undefined;
  const committee = epochs.at(certificate.sequence);
  return { epoch: committee.epoch, checkpoint: checkpointToJson(certificate, committee) };
}

/** Returns the value that the operator signs to name a successor. */
export const claimed = (sequence: number, stateDigest: string, successor: Digest): Signed<unknown>['value'] => ({
  ...{ format: SUCCESSION_FORMAT, sequence },
  ...{ state_digest: stateDigest, successor },
});

/** Returns a succession without signatures. `certified` is null if the old swarm never had a stable checkpoint. */
export const draftSuccession = (
  epochs: EpochChainJson,
  certified: CertifiedState | null,
  successor: Genesis,
): JointSuccession => ({
  format: JOINT_SUCCESSION_FORMAT,
  epochs,
  certified,
  successor: genesisToJson(successor),
  signatures: [],
});

/** Returns the value that each operator of a joint succession signs. It names the table that lists the operators. */
export const jointlyClaimed = (proof: Omit<SuccessionProof, 'holds' | 'signed_by'>): Signed<unknown>['value'] => ({
  format: JOINT_SUCCESSION_FORMAT,
  table_hash: proof.table_hash,
  sequence: proof.sequence,
  state_digest: proof.state_digest,
  successor: proof.successor_id,
});

/** Adds an operator's signature. `content` is the verified content of the succession. */
export function addSuccessionSignature(
  succession: JointSuccession,
  content: Omit<SuccessionProof, 'holds'>,
  operator: KeySigner,
): JointSuccession {
  const { key, signature } = signValue('succession', content.swarm_id, jointlyClaimed(content), operator);
  return {
    ...succession,
    signatures: [...succession.signatures.filter((each) => each.key !== key), { key, signature }],
  };
}
