import {
  BALLOT_POINT_BYTES,
  joinBallotKey,
  splitBallotKey,
  type Committee,
  type Digest,
  type SwarmKey,
} from '@concordat/protocol';
import {
  isThresholdRefusal,
  ristrettoGroup as group,
  ristrettoOfEd25519,
  type KeyInstanceOptions,
  type RistrettoPoint,
  type SharedKey,
  type ThresholdRefusal,
} from '@concordat/threshold';
import { refuse, type BallotRefusal } from './refusal';

/** The purpose label of the ballot key in distributed key generation. */
const BALLOT_KEY_PURPOSE = 'ballots';

/** The decoded threshold key that encrypts votes. Each member has a share, and any f + 1 members can decrypt. */
export type TallyKey = SharedKey<RistrettoPoint>;

/**
 * Returns the options with which the members generate the ballot key. During key generation, the members' Ed25519
 * public keys also serve as encryption keys. If a member's Ed25519 key is invalid, returns a refusal that names the
 * member.
 */
export function ballotKeyOptions(
  swarm: Digest,
  { table, hash, f }: Committee,
): KeyInstanceOptions<RistrettoPoint> | ThresholdRefusal {
  const encryptionKeys: Uint8Array[] = [];
  for (const [at, { nodeId, publicKey }] of table.members.entries()) {
    const key = ristrettoOfEd25519(publicKey, `Ed25519 key of ${nodeId}`, at + 1);
    if (isThresholdRefusal(key)) return key;
    encryptionKeys.push(key);
  }
  return { group, swarm, table: hash, purpose: BALLOT_KEY_PURPOSE, faulty: f, threshold: f + 1, encryptionKeys };
}

/**
 * Encodes a generated ballot key for the members to sign. The encoding includes each member's public share, so that the
 * signatures also certify those shares.
 */
export const writeBallotKey = ({ publicKey, publicShares, transcript }: TallyKey): SwarmKey => ({
  publicKey: joinBallotKey({ publicKey: group.encode(publicKey), publicShares: group.encodeAll(publicShares) }),
  transcript,
});

/**
 * Decodes the ballot key that the members of an epoch certified. Returns a refusal if the length is wrong or a point is
 * invalid.
 */
export function readBallotKey(
  { n, f }: Committee,
  { publicKey: claimed, transcript }: SwarmKey,
): TallyKey | BallotRefusal {
  if (claimed.length !== (n + 1) * BALLOT_POINT_BYTES)
    return refuse('bad_key', `the ballot key has the wrong length for one key and ${String(n)} public shares`);
  const { publicKey, publicShares } = splitBallotKey(claimed);
  const key = group.decode(publicKey, 'the ballot key');
  if (isThresholdRefusal(key)) return refuse('bad_key', key.reason);
  const shares: RistrettoPoint[] = [];
  for (const [at, encoded] of publicShares.entries()) {
    const share = group.decode(encoded, `public share of member ${String(at + 1)}`);
    if (isThresholdRefusal(share)) return refuse('bad_key', share.reason);
    shares.push(share);
  }
  return { group, threshold: f + 1, publicKey: key, publicShares: shares, transcript };
}
