import { asciiBytes } from '../bytes';
import type { Digest } from '../ids';
import { MESSAGE_KINDS, type Statement } from './kinds';
import type { SharedStatement } from '../certificates/quorum-signatures';
import { Writer } from '../wire';
import { pooledBytes } from '../pooled-bytes';

const STATEMENT_DOMAIN = asciiBytes('concordat/1 statement\n');
const SHARED_DOMAIN = asciiBytes('concordat/1 shared statement\n');
const ENVELOPE_DOMAIN = asciiBytes('concordat/1 request\n');

/** The context that every signature covers, so that a signature is invalid in any other swarm or epoch. */
export interface SigningDomain {
  /** The hash of the genesis. */
  readonly swarmId: Digest;
  /** The hash of the epoch's member table. */
  readonly tableHash: Digest;
}

const prefixes = new WeakMap<SigningDomain, Uint8Array>();

/** Returns the cached bytes that precede each statement. They are constant within an epoch. */
function prefixOf(domain: SigningDomain, purpose = STATEMENT_DOMAIN, known = prefixes): Uint8Array {
  let prefix = known.get(domain);
  if (prefix === undefined) {
    prefix = new Writer(96).raw(purpose).digest(domain.swarmId).digest(domain.tableHash).bytes();
    known.set(domain, prefix);
  }
  return prefix;
}

/**
 * Returns the 145 bytes that a member signs: the domain separator, the swarm id, the table hash and the statement (Spec
 * §0.5).
 */
export function statementBytes(domain: SigningDomain, statement: Statement): Uint8Array {
  return new Writer(pooledBytes(145))
    .raw(prefixOf(domain))
    .u8(MESSAGE_KINDS[statement.kind])
    .u16(statement.sender)
    .u64(statement.epoch)
    .u64(statement.view)
    .u64(statement.sequence)
    .digest(statement.digest)
    .bytes();
}

const sharedPrefixes = new WeakMap<SigningDomain, Uint8Array>();

/**
 * Returns the bytes that a member signs for a BLS aggregate. They omit the sender, so all members sign the same bytes
 * (Spec §0.6).
 */
export function sharedStatementBytes(domain: SigningDomain, statement: SharedStatement): Uint8Array {
  return new Writer(150)
    .raw(prefixOf(domain, SHARED_DOMAIN, sharedPrefixes))
    .u8(MESSAGE_KINDS[statement.kind])
    .u64(statement.epoch)
    .u64(statement.view)
    .u64(statement.sequence)
    .digest(statement.digest)
    .bytes();
}

/** The domain separator and the swarm id of the last envelope. */
let envelopePrefix: { readonly swarmId?: Digest; readonly bytes: Uint8Array } = { bytes: ENVELOPE_DOMAIN };

/**
 * Returns the bytes that an envelope's signer signs: the domain separator, the swarm id and the body hash. The table
 * hash is omitted, so clients need not track epochs.
 */
export function envelopeSigningBytes(swarmId: Digest, bodyHash: Uint8Array): Uint8Array {
  if (envelopePrefix.swarmId !== swarmId)
    envelopePrefix = {
      swarmId,
      bytes: new Writer(ENVELOPE_DOMAIN.length + 32).raw(ENVELOPE_DOMAIN).digest(swarmId).bytes(),
    };
  return new Writer(pooledBytes(ENVELOPE_DOMAIN.length + 64)).raw(envelopePrefix.bytes).raw(bodyHash).bytes();
}
