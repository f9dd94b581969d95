import { concatBytes, portableHash, toBase64Url, utf8Bytes, type Digest, type Hash } from '@concordat/protocol';
import { ed25519 } from '@noble/curves/ed25519.js';
import { p256 } from '@noble/curves/nist.js';
import type { AdmitClient } from '../clients/types';
import { voteChallenge } from '../passkeys/challenge';
import { passkeyId, relyingPartyOf } from '../passkeys/identity';
import type { Passkey, PasskeyAlgorithm, PasskeyAssertion, PasskeyVote, SignedVote } from '../passkeys/types';

/** A key pair in the formats of Spec §18.1. */
export interface PasskeySigner {
  readonly algorithm: PasskeyAlgorithm;
  readonly publicKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

/** Returns the key pair that a seed determines. */
export function seededSigner(seed: string, algorithm: 'ES256' | 'EdDSA' = 'ES256'): PasskeySigner {
  const secret = portableHash(utf8Bytes(seed));
  if (algorithm === 'EdDSA')
    return { algorithm, publicKey: ed25519.getPublicKey(secret), sign: (message) => ed25519.sign(message, secret) };
  const sign = (message: Uint8Array): Uint8Array => p256.sign(message, secret, { format: 'der', lowS: false });
  return { algorithm, publicKey: p256.getPublicKey(secret, false), sign };
}

/** The parts in which an assertion differs from that of an ordinary browser and authenticator. */
export interface AssertionChanges {
  readonly clientData?: Readonly<Record<string, unknown>>;
  readonly relyingParty?: string;
  readonly flags?: number;
  readonly counter?: number;
  readonly extensions?: Uint8Array;
}

/** Acts as a browser and its authenticator in tests. */
export class SoftwarePasskey {
  readonly id: string;
  readonly key: string;
  readonly passkey: Passkey;

  constructor(
    readonly party: string,
    origin: string,
    readonly signer: PasskeySigner,
    private readonly hash: Hash = portableHash,
  ) {
    this.key = toBase64Url(signer.publicKey);
    this.passkey = { origin, algorithm: signer.algorithm };
    this.id = passkeyId(hash, this);
  }

  admission(name: string): AdmitClient {
    return { op: 'admit_client', party: this.party, name, key: this.key, role: 'restricted', passkey: this.passkey };
  }

  assert(challenge: Uint8Array, changes: AssertionChanges = {}): PasskeyAssertion {
    const { hash } = this;
    const { origin } = this.passkey;
    const { relyingParty = relyingPartyOf(origin), flags = 0x05, counter = 0, extensions = new Uint8Array() } = changes;
    const fields = { type: 'webauthn.get', challenge: toBase64Url(challenge), origin, crossOrigin: false };
    const clientData = utf8Bytes(JSON.stringify({ ...fields, ...changes.clientData }));
    const data = concatBytes(hash(utf8Bytes(relyingParty)), Uint8Array.of(flags, 0, 0, 0, counter), extensions);
    return {
      authenticator_data: toBase64Url(data),
      client_data: toBase64Url(clientData),
      signature: toBase64Url(this.signer.sign(concatBytes(data, hash(clientData)))),
    };
  }

  vote(swarmId: Digest, fields: Omit<SignedVote, 'voter'>, changes?: AssertionChanges): PasskeyVote {
    const vote = { voter: this.id, ...fields };
    return { op: 'passkey_vote', ...vote, assertion: this.assert(voteChallenge(this.hash, swarmId, vote), changes) };
  }
}
