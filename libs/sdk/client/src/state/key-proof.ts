import {
  checkCheckpointCertificate,
  stateDigest,
  toBase64Url,
  type CheckpointCertificate,
  type Digest,
  type Epochs,
  type StateShape,
} from '@concordat/protocol';
import { provenEntry, type Entry } from '@concordat/shared-state';
import { checkpointFromJson, checkpointToJson, type CheckpointJson } from '../decisions/checkpoint-format';
import { CertificateError, Fields } from '../json/json-fields';
import { committeeOf, namedEpoch } from '../epochs/named-epoch';
import { checkOptions } from '../options/check-options';
import { must, verdictOf, type DecisionRefusal } from '../verdict';
import { certificateVerifier, type VerifierPrimitives } from '../verifier';

/** The `format` field of a key proof. */
export const KEY_PROOF_FORMAT = 'concordat.key-proof.v1';
/**
 * The maximum number of Merkle tree pages in a proof. Valid proofs stay below it: a tree of this depth can store more
 * keys than any state has, even if its pages are only half full.
 */
const PAGES_MAX = 64;

/**
 * Proof of a key's value, or of its absence, at a stable checkpoint. {@link verifyKeyProof} verifies it (Spec §14.8).
 */
export interface KeyProof {
  readonly format: typeof KEY_PROOF_FORMAT;
  readonly swarm_id: string;
  readonly epoch: number;
  readonly table_hash: string;
  readonly checkpoint: CheckpointJson;
  /**
   * The values from which the checkpoint's state digest is computed. `pages_root` and `revision` are absent if the
   * shared state has never been written.
   */
  readonly state: {
    readonly bytes: number;
    readonly root: string;
    readonly pages_root?: string;
    readonly revision?: number;
  };
  readonly key: string;
  /** The Merkle tree's pages from the root to the key's leaf, in base64url. */
  readonly pages: readonly string[];
}

/** The content of a valid key proof. `entry` is null if the key did not exist. */
export interface ProvenKey {
  readonly holds: true;
  readonly key: string;
  readonly entry: Entry | null;
  /** The revision of the whole state at the checkpoint. */
  readonly revision: number;
  readonly epoch: number;
  readonly sequence: number;
}

/** A swarm's id and its verified epochs, against which a key proof is verified. */
export interface KnownSwarm {
  readonly swarmId: Digest;
  readonly epochs: Epochs;
}

/** Builds a key proof from a checkpoint certificate and the pages that lead to the key. */
export function keyProof(
  { swarmId, epochs }: KnownSwarm,
  { certificate, shape }: { readonly certificate: CheckpointCertificate; readonly shape: StateShape },
  key: string,
  pages: readonly Uint8Array[],
): KeyProof {
  const committee = epochs.at(certificate.sequence);
  const { bytes, root, shared } = shape;
  return {
    format: KEY_PROOF_FORMAT,
    swarm_id: swarmId,
    epoch: committee.epoch,
    table_hash: committee.hash,
    checkpoint: checkpointToJson(certificate, committee),
    state: { bytes, root, ...(shared && { pages_root: shared.pages, revision: shared.revision }) },
    key,
    pages: pages.map(toBase64Url),
  };
}

function shapeIn(value: unknown): StateShape {
  const fields = new Fields(value, 'state', ['bytes', 'root'], ['pages_root', 'revision']);
  const shape = { bytes: fields.count('bytes'), root: fields.digest('root') };
  if (!fields.has('pages_root') && !fields.has('revision')) return shape;
  return { ...shape, shared: { pages: fields.digest('pages_root'), revision: fields.count('revision') } };
}

/**
 * Returns whether a verified proof shows a state from the newest known epoch. The state at the start of that epoch also
 * counts, although the previous epoch's members signed it. The reason is that members have no newer certified state
 * until the next checkpoint.
 */
export function isOfNewestEpoch({ epoch, checkpoint }: KeyProof, epochs: Epochs): boolean {
  if (epoch === epochs.newest.epoch) return true;
  const start = epochs.changesUpTo(epochs.newest.epoch).at(-1)?.certificate;
  return checkpoint.sequence === start?.sequence && checkpoint.state_digest === start.content.stateDigest;
}

/**
 * Verifies a key proof offline against the trusted epochs. The key may have changed since the proof's checkpoint. An
 * invalid proof returns `holds: false`.
 */
export const verifyKeyProof = (
  proof: unknown,
  swarm: KnownSwarm,
  primitives: VerifierPrimitives,
  ...surplus: []
): ProvenKey | DecisionRefusal => {
  checkOptions('verifyKeyProof.swarm', swarm, surplus);
  const { swarmId, epochs } = swarm;
  return verdictOf((): ProvenKey => {
    const fields = new Fields(proof, '', [
      'format',
      'swarm_id',
      'epoch',
      'table_hash',
      'checkpoint',
      'state',
      'key',
      'pages',
    ]);
    must(fields.get('format') === KEY_PROOF_FORMAT, `format must be ${KEY_PROOF_FORMAT}`);
    must(fields.digest('swarm_id') === swarmId, `swarm_id does not match the genesis, whose id is ${swarmId}`);
    const [epoch, tableHash, key] = [fields.count('epoch'), fields.digest('table_hash'), fields.text('key')];
    const certificate = checkpointFromJson(
      fields.get('checkpoint'),
      namedEpoch(epoch, tableHash, epochs),
      'checkpoint',
    );
    const { sequence, content } = certificate;
    const committee = committeeOf({ epoch, sequence, tableHash }, epochs);
    const { hash } = primitives;
    const failed = checkCheckpointCertificate(
      committee,
      hash,
      certificate,
      certificateVerifier(committee, swarmId, primitives),
    );
    must(failed === undefined, `checkpoint: ${failed?.reason ?? ''}`);
    const shape = shapeIn(fields.get('state'));
    must(stateDigest(hash, shape) === content.stateDigest, 'state does not match the state digest of the checkpoint');
    must(key.isWellFormed(), 'key is not valid Unicode text');
    const pages = fields.byteStrings('pages', PAGES_MAX);
    const entry = shape.shared === undefined ? null : provenEntry(hash, shape.shared.pages, key, pages);
    if (typeof entry === 'string') throw new CertificateError(`pages: ${entry}`);
    return { holds: true, key, entry, revision: shape.shared?.revision ?? 0, epoch, sequence };
  });
};
