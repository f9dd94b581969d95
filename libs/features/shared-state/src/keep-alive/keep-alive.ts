import {
  asciiBytes,
  canonicalJson,
  clientId,
  concatBytes,
  digestBytes,
  purposeDigest,
  toBase64Url,
  utf8Bytes,
  type Digest,
  type Hash,
} from '@concordat/protocol';
import { bytesOf, type Basis } from '../callers';
import type { SigningKey } from '../changes/signing';

/** The maximum numbers of keep-alives in one round, and of the leases in all of them (Spec §14.12). */
export const ROUND_BOUNDS = { keepAlives: 32, leases: 2_000 } as const;

/** What a holder asks for in a keep-alive. */
export interface KeepAliveTerms {
  readonly leases: readonly number[];
  /** Greater than in every earlier keep-alive for these leases. */
  readonly counter: number;
  /** Milliseconds since 1970. It limits how long a Byzantine member can replay the keep-alive. */
  readonly expires_at: number;
}

/** A signed renewal that is not ordered (Spec §14.12). `key` and `signature` are base64url text. */
export interface KeepAlive extends KeepAliveTerms {
  readonly key: string;
  readonly signature: string;
}

/** A keep-alive with a valid signature of the client `signer`. */
export interface VerifiedKeepAlive {
  readonly keepAlive: KeepAlive;
  readonly signer: string;
  readonly digest: Digest;
}

const DOMAIN = asciiBytes('concordat/1 keep-alive\n');

/** Returns the digest that the holder signs, and that members acknowledge. */
export const keepAliveDigest = (
  hash: Hash,
  { key, leases, counter, expires_at: expiresAt }: Omit<KeepAlive, 'signature'>,
): Digest =>
  purposeDigest(hash, 'keep-alive', utf8Bytes(canonicalJson({ key, leases, counter, expires_at: expiresAt })));

const signedBytes = (swarmId: Digest, digest: Digest): Uint8Array =>
  concatBytes(DOMAIN, digestBytes(swarmId), digestBytes(digest));

/** Signs a keep-alive. The key must be the one that signed the envelopes that created the leases. */
export function signKeepAlive(
  { hash, swarmId }: Pick<Basis, 'hash' | 'swarmId'>,
  signer: SigningKey,
  terms: KeepAliveTerms,
): KeepAlive {
  const content = { ...terms, key: toBase64Url(signer.publicKey) };
  return { ...content, signature: toBase64Url(signer.sign(signedBytes(swarmId, keepAliveDigest(hash, content)))) };
}

/** Returns undefined if the signature is invalid. */
export function verifyKeepAlive(
  { hash, swarmId, verify }: Pick<Basis, 'hash' | 'swarmId' | 'verify'>,
  keepAlive: KeepAlive,
): VerifiedKeepAlive | undefined {
  const [key, signature] = [bytesOf(keepAlive.key), bytesOf(keepAlive.signature)];
  if (key === undefined || signature === undefined) return undefined;
  const digest = keepAliveDigest(hash, keepAlive);
  if (!verify(key, signedBytes(swarmId, digest), signature)) return undefined;
  return { keepAlive, signer: clientId(hash, key), digest };
}
