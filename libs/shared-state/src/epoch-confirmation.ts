import { asciiBytes, concatBytes, digestBytes, type Committee, type Digest } from '@concordat/protocol';
import { attesterOf } from './attestation';
import type { Basis } from './callers';

const DOMAIN = asciiBytes('concordat/1 epoch confirmation\n');

/** What a member signs to say that the epoch had not ended when it received the nonce (Spec §14.9). The table hash covers the epoch's number. */
export const confirmationBytes = (swarmId: Digest, { hash }: Pick<Committee, 'hash'>, nonce: Digest): Uint8Array =>
  concatBytes(DOMAIN, digestBytes(swarmId), digestBytes(hash), digestBytes(nonce));

/** True when a quorum of the committee has signed the bytes. f + 1 would not do: retired keys and liars together can be that many. */
export function isConfirmed(
  basis: Pick<Basis, 'committee' | 'verify'>,
  bytes: Uint8Array,
  signatures: unknown,
): boolean {
  const { committee } = basis;
  if (!Array.isArray(signatures) || signatures.length > committee.n) return false;
  return committee.isQuorum(signatures.flatMap((signature) => attesterOf(basis, bytes, signature) ?? []));
}
