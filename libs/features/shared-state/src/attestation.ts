import {
  asciiBytes,
  canonicalJson,
  pooledBytes,
  purposeHash,
  utf8Bytes,
  Writer,
  type Digest,
  type Hash,
  type MemberIndex,
} from '@concordat/protocol';
import { bytesOf, type Basis } from './callers';
import type { WatchQuestion } from './history';
import type { LogQuestion } from './log-attestation';

/**
 * Identifies the data that an attestation covers: the results of an envelope, the changes that a watch returns, one
 * revision of a ticket, or a part of the log.
 */
export type Question =
  { readonly envelope: string } | (WatchQuestion & { readonly through: number }) | TicketQuestion | LogQuestion;

/** Identifies a ticket as it was after the change at `revision`. */
interface TicketQuestion {
  readonly ticket: number;
  readonly revision: number;
}

/** A member's signature on the answer to a `Question`. */
export interface Attestation {
  readonly node_id: string;
  /** The base64url signature over `attestedBytes`. */
  readonly signature: string;
}

const DOMAIN = asciiBytes('concordat/1 state answer\n');

/**
 * Returns the bytes that a member signs to attest that `answer` is the answer to `question` (Spec §14.7). Throws a
 * RangeError if a value cannot be encoded as JSON.
 */
export const attestedBytes = (hash: Hash, swarmId: Digest, question: Question, answer: unknown): Uint8Array =>
  new Writer(pooledBytes(DOMAIN.length + 64))
    .raw(DOMAIN)
    .digest(swarmId)
    .raw(purposeHash(hash, 'state-answer', utf8Bytes(canonicalJson({ answer, question }))))
    .bytes();

/**
 * Returns the index of the member that signed `bytes`, or undefined if the attestation is not a valid signature of any
 * member.
 */
export function attesterOf(
  { committee, verify }: Pick<Basis, 'committee' | 'verify'>,
  bytes: Uint8Array,
  attestation: unknown,
): MemberIndex | undefined {
  const { node_id: node, signature: text } = (attestation ?? {}) as Partial<Record<keyof Attestation, unknown>>;
  const index = typeof node === 'string' ? committee.indexOf(node) : undefined;
  const key = index === undefined ? undefined : committee.member(index)?.publicKey;
  const signature = typeof text === 'string' ? bytesOf(text) : undefined;
  return key !== undefined && signature !== undefined && verify(key, bytes, signature) ? index : undefined;
}

/** Returns true if f + 1 members of the committee signed `bytes`, so that at least one signer is honest. */
export function isAttested(
  basis: Pick<Basis, 'committee' | 'verify'>,
  bytes: Uint8Array,
  attestations: unknown,
): boolean {
  const { committee } = basis;
  if (!Array.isArray(attestations) || attestations.length > committee.n) return false;
  return committee.hasHonest(attestations.flatMap((attestation) => attesterOf(basis, bytes, attestation) ?? []));
}
