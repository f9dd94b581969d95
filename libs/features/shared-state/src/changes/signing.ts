import {
  asciiBytes,
  digestBytes,
  purposeDigest,
  toBase64Url,
  Writer,
  type Digest,
  type Hash,
} from '@concordat/protocol';
import { encodeJson } from '../layout';
import type { ChangeApproval, ChangeDraft, ChangeWithdrawal, KeySignature, OperatorChange } from './types';

const APPROVAL_DOMAIN = asciiBytes('concordat/1 approve change\n');
const WITHDRAWAL_DOMAIN = asciiBytes('concordat/1 withdraw change\n');

/** The swarm for which a change is signed. */
export interface SwarmIdentity {
  readonly hash: Hash;
  readonly swarmId: Digest;
}

/** The private key of an operator or a member. */
export interface SigningKey {
  readonly publicKey: Uint8Array;
  sign(bytes: Uint8Array): Uint8Array;
}

/** Returns the id of a change, which covers the swarm and every field of the change (Spec §16.3). */
export const changeId = ({ hash, swarmId }: SwarmIdentity, change: OperatorChange): Digest =>
  purposeDigest(hash, 'change', digestBytes(swarmId), encodeJson(change));

/** Returns the bytes that an approval signs. */
export const approvalBytes = (id: Digest, { revision, expires_at: expiresAt }: ChangeDraft): Uint8Array =>
  new Writer(80).raw(APPROVAL_DOMAIN).digest(id).u64(revision).u64(expiresAt).bytes();

/** Returns the bytes that a withdrawal signs. */
export const withdrawalBytes = (swarmId: Digest, id: string, revision: number): Uint8Array =>
  new Writer(104)
    .raw(WITHDRAWAL_DOMAIN)
    .digest(swarmId)
    .digest(id as Digest)
    .u64(revision)
    .bytes();

const signed = (bytes: Uint8Array, key: SigningKey): KeySignature => ({
  key: toBase64Url(key.publicKey),
  signature: toBase64Url(key.sign(bytes)),
});

/** Signs an approval. This needs no connection to the swarm. */
export function signApproval(swarm: SwarmIdentity, draft: ChangeDraft, key: SigningKey): ChangeApproval {
  const { change, revision, expires_at } = draft;
  return { change, revision, expires_at, ...signed(approvalBytes(changeId(swarm, change), draft), key) };
}

/** Signs a withdrawal. `revision` is a recent revision of the swarm. */
export const signWithdrawal = (swarmId: Digest, id: string, revision: number, key: SigningKey): ChangeWithdrawal => ({
  id,
  revision,
  ...signed(withdrawalBytes(swarmId, id, revision), key),
});
