import { canonicalJson, digestBytes, purposeHash, utf8Bytes, type Digest, type Hash } from '@concordat/protocol';
import type { SignedVote } from './types';

/** Returns the WebAuthn challenge of a vote (Spec §18.2). */
export function voteChallenge(hash: Hash, swarmId: Digest, vote: SignedVote): Uint8Array {
  const { voter, revision, ticket, digest, cost_max: cost, approve, reason = '' } = vote;
  const fields = [voter, revision, ticket, digest, cost, approve, reason];
  return purposeHash(hash, 'passkey-vote', digestBytes(swarmId), utf8Bytes(canonicalJson(fields)));
}
