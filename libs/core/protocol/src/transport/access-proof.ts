import { asciiBytes, concatBytes, fromBase64Url, toBase64Url } from '../bytes';
import { digestBytes } from '../hash';
import type { Digest } from '../ids';
import { unlessThrown } from '../unless-thrown';

/** How long a client makes an access proof valid, and how far ahead a member accepts its expiry (Spec §17.6). */
export const ACCESS_PROOF_MS = { lifetime: 300_000, aheadMax: 900_000 } as const;

/** The statement with which a client proves its key to one member. */
export interface AccessClaim {
  /** The client id. */
  readonly client: string;
  /** The only member that accepts the proof. */
  readonly nodeId: string;
  /** In milliseconds since 1970. */
  readonly expiresAt: number;
}

/** An access claim with a signature that is not verified yet. */
export interface AccessProof extends AccessClaim {
  readonly signature: Uint8Array;
}

const PREFIX = 'ck1.';
const PROOF = /^ck1\.([\w-]{43})\.([\w-]{1,63})\.(0|[1-9]\d{0,14})\.([\w-]{1,700})$/;

const claimText = ({ client, nodeId, expiresAt }: AccessClaim): string => `${client}.${nodeId}.${expiresAt}`;

/** Returns the bytes that the client signs. */
export const accessBytes = (swarmId: Digest, claim: AccessClaim): Uint8Array =>
  concatBytes(asciiBytes('concordat/1 access\n'), digestBytes(swarmId), asciiBytes(claimText(claim)));

/** Encodes a proof as a bearer token. */
export const encodeAccessProof = (proof: AccessProof): string =>
  `${PREFIX}${claimText(proof)}.${toBase64Url(proof.signature)}`;

/** Returns whether a bearer token is meant as an access proof, even a malformed one. */
export const isAccessProof = (bearer: string): boolean => bearer.startsWith(PREFIX);

/** Decodes a bearer token. Returns undefined if it is not a well-formed proof. */
export function decodeAccessProof(bearer: string): AccessProof | undefined {
  const [, client = '', nodeId = '', expiresAt, signature] = PROOF.exec(bearer) ?? [];
  if (signature === undefined) return undefined;
  return unlessThrown(() => ({ client, nodeId, expiresAt: Number(expiresAt), signature: fromBase64Url(signature) }));
}
