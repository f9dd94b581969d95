import {
  asciiBytes,
  concatBytes,
  digestBytes,
  type Committee,
  type Digest,
  type MemberIndex,
} from '@concordat/protocol';
import { hexDigest, list } from '@concordat/protocol/checks';
import { attesterOf, type Attestation } from '../attestation';
import type { Basis } from '../callers';
import { keepAliveDigest, ROUND_BOUNDS, type KeepAlive } from './keep-alive';

/**
 * A member's signed promise about each lease of the listed keep-alives: it has cast no expiry vote that still counts,
 * and casts none within one ttl of the keep-alive's signing (Spec §14.12).
 */
export interface Acknowledgement extends Attestation {
  readonly digests: readonly Digest[];
}

/** An acknowledgement with a valid signature. */
export interface VerifiedAcknowledgement {
  readonly signer: MemberIndex;
  readonly acknowledgement: Acknowledgement;
}

const DOMAIN = asciiBytes('concordat/1 keep-alive acknowledgement\n');
const checkDigests = list(ROUND_BOUNDS.keepAlives, hexDigest);

/** Returns the bytes that a member signs. */
export const acknowledgementBytes = (
  { swarmId, committee }: Pick<Basis, 'swarmId' | 'committee'>,
  digests: readonly Digest[],
): Uint8Array => concatBytes(DOMAIN, digestBytes(swarmId), digestBytes(committee.hash), ...digests.map(digestBytes));

/** Verifies untrusted input, and returns a copy without unknown fields. Returns undefined if it is invalid. */
export function verifyAcknowledgement(basis: Basis, input: unknown): VerifiedAcknowledgement | undefined {
  const { node_id: node, digests, signature } = Object(input) as Acknowledgement;
  if (checkDigests(digests) !== undefined) return undefined;
  const signer = attesterOf(basis, acknowledgementBytes(basis, digests), input);
  return signer === undefined ? undefined : { signer, acknowledgement: { node_id: node, digests, signature } };
}

/**
 * Returns true if the acknowledgements of these members renew a lease. With weighted voting, that takes n - f members.
 * A quorum has at least 2f + 1 members whatever the weights are, so the promise outlasts a change of weights.
 */
export function isRenewalQuorum(committee: Committee, members: Iterable<MemberIndex>): boolean {
  const voters = [...new Set(members)].filter((member) => committee.isVoter(member));
  return committee.table.weightedVoting ? voters.length >= committee.n - committee.f : committee.isQuorum(voters);
}

/** Returns true if untrusted acknowledgements prove that a quorum has accepted the caller's own keep-alive. */
export function isAcknowledged(basis: Basis, keepAlive: KeepAlive, acknowledgements: unknown): boolean {
  if (!Array.isArray(acknowledgements) || acknowledgements.length > basis.committee.n) return false;
  const digest = keepAliveDigest(basis.hash, keepAlive);
  const verified = acknowledgements.flatMap((each) => verifyAcknowledgement(basis, each) ?? []);
  const matching = verified.filter(({ acknowledgement }) => acknowledgement.digests.includes(digest));
  return isRenewalQuorum(
    basis.committee,
    matching.map(({ signer }) => signer),
  );
}
