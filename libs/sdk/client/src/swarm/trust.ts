import type { ClientSigner } from '@concordat/crypto';
import type { EpochTrust } from '../epochs/known-epochs';

/** Returns the option `clientId`. Throws a TypeError if it is invalid, or has no `privateKey` to describe. */
export function checkedClientId(options: {
  readonly clientId?: string | undefined;
  readonly privateKey?: Uint8Array;
}): string | undefined {
  const { clientId, privateKey } = options;
  if (clientId === undefined) return undefined;
  if (privateKey === undefined) throw new TypeError('clientId: requires privateKey; a key file has its own client_id');
  if (typeof clientId === 'string' && /^[\w-]{43}$/.test(clientId)) return clientId;
  throw new TypeError('clientId: must be a client id, which has 43 characters');
}

/** A client's trusted genesis and its identity. */
export interface Trust extends EpochTrust {
  /** Signs the client's proposals and votes. */
  readonly signer: ClientSigner;
  /** The client's id, if `signer` has a key that replaces an earlier one. */
  readonly clientId?: string | undefined;
  /**
   * Creates a signer with a new session key, which acts for this client. If absent, `signer` signs everything.
   */
  readonly createSession?: () => ClientSigner;
  /**
   * True if other processes may sign with the same private key as `signer`, so that their nonces could collide with
   * this client's.
   */
  readonly isKeyShared?: boolean;
}
