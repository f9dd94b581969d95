import type { ClientSigner } from '@concordat/crypto';
import { type Genesis, genesisFromJson } from '@concordat/protocol';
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

const NEED_GENESIS = ['pin', 'privateKey', 'keyFile', 'accessKeyFile'] as const;

/**
 * Returns the genesis of a connection, or undefined if the caller has chosen `unverified`. Throws a TypeError unless
 * the options make exactly one of these choices. `remedy` says how to supply a genesis.
 */
export function checkedGenesis(
  options: Readonly<Partial<Record<'genesis' | 'unverified' | (typeof NEED_GENESIS)[number], unknown>>>,
  remedy: string,
): Genesis | undefined {
  const { genesis, unverified = false } = options;
  if (typeof unverified !== 'boolean') throw new TypeError('unverified: must be true or false');
  if (genesis !== undefined && genesis !== null) {
    if (unverified) throw new TypeError('unverified: cannot be combined with `genesis`; remove one of them');
    return genesisFromJson(genesis);
  }
  const needing = NEED_GENESIS.find((name) => options[name] !== undefined);
  if (needing !== undefined) throw new TypeError(`${needing}: requires the genesis; ${remedy}`);
  if (unverified) return undefined;
  throw new TypeError(
    `genesis: is missing, so the client cannot verify responses; ${remedy}. To trust whichever member responds, pass \`unverified: true\``,
  );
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
  /** True if the key of `signer` ends with this connection, so that the program's next run is another client. */
  readonly isKeyTemporary?: boolean;
}
