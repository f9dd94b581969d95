import type { Vote } from '../tickets/requests';

/** The signature algorithms of passkeys, by their COSE names. */
export const PASSKEY_ALGORITHMS = ['ES256', 'EdDSA', 'RS256'] as const;
/** One of PASSKEY_ALGORITHMS. */
export type PasskeyAlgorithm = (typeof PASSKEY_ALGORITHMS)[number];

/** The properties of a client whose key is a WebAuthn credential (Spec §18.1). */
export interface Passkey {
  /** The only web origin at which the passkey votes, such as `https://approve.example.com`. */
  readonly origin: string;
  /** The algorithm of the client's key. */
  readonly algorithm: PasskeyAlgorithm;
}

/** A passkey with its raw public key in base64url. */
export interface PasskeyCredential {
  readonly key: string;
  readonly passkey: Passkey;
}

/** The response of `navigator.credentials.get`. All fields are base64url. */
export interface PasskeyAssertion {
  readonly authenticator_data: string;
  readonly client_data: string;
  readonly signature: string;
}

/** The fields of a vote that a passkey signs. */
export interface SignedVote extends Omit<Vote, 'op'> {
  /** The passkey's client id. */
  readonly voter: string;
  /** A revision of the state that the voter has read since the passkey's last vote. */
  readonly revision: number;
}

/** A vote that contains its own signature, so that any caller may relay it. */
export interface PasskeyVote extends SignedVote {
  readonly op: 'passkey_vote';
  readonly assertion: PasskeyAssertion;
}
