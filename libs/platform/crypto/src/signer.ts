import {
  encodeEnvelopeBody,
  envelopeBodyHash,
  envelopeSigningBytes,
  InvariantError,
  assembleEnvelope,
  statementBytes,
  type Authentic,
  type Digest,
  type EnvelopeBody,
  type Hash,
  type SigningDomain,
  type Statement,
} from '@concordat/protocol';
import type { SignFunction } from './ed25519/backend';
import type { SignatureSuite } from './suite';

/** The options that all signers need. */
interface SigningKey {
  /** The signature suite that the swarm uses. */
  readonly suite: Pick<SignatureSuite, 'prepareSigner' | 'publicKeyOf'>;
  readonly privateKey: Uint8Array;
  readonly hash: Hash;
}

/**
 * Signs with a member's key. The signer does not check its input, so the consensus core and the host must ensure that
 * the member never signs contradictory messages (Spec §6).
 */
export interface MemberSigner {
  readonly publicKey: Uint8Array;
  /**
   * Signs a statement, bound to the swarm and the epoch's member table. This is the `sign` function of a MessageSigner.
   */
  readonly signStatement: (statement: Statement) => Uint8Array;
  /**
   * Signs a gateway envelope, on behalf of callers without a key. The envelope's node id must be this member's, or all
   * members will reject it. Throws an InvariantError for a client envelope, and a RangeError if a field cannot be
   * encoded.
   */
  signEnvelope(body: EnvelopeBody): Authentic;
}

/** Signs with a client's key. */
export interface ClientSigner {
  readonly publicKey: Uint8Array;
  /** Signs arbitrary bytes, such as the client's vote in a ballot. */
  readonly sign: SignFunction;
  /** Signs an envelope of the client's own requests. Throws a RangeError if a field cannot be encoded. */
  signEnvelope(body: Pick<EnvelopeBody, 'firstNonce' | 'requests'>): Authentic;
}

function signBody(sign: SignFunction, hash: Hash, swarmId: Digest, body: EnvelopeBody): Authentic {
  const bytes = encodeEnvelopeBody(body);
  const bodyHash = envelopeBodyHash(hash, bytes);
  const signature = sign(envelopeSigningBytes(swarmId, bodyHash));
  return assembleEnvelope(hash, body, bytes, signature, bodyHash) as Authentic;
}

/**
 * Creates a member's signer for one epoch. Throws a RangeError, which contains no key material, if the private key is
 * invalid.
 */
export function createSigner(options: SigningKey & { readonly domain: SigningDomain }): MemberSigner {
  const { suite, privateKey, hash, domain } = options;
  const sign = suite.prepareSigner(privateKey);
  return {
    publicKey: suite.publicKeyOf(privateKey),
    signStatement: (statement) => sign(statementBytes(domain, statement)),
    signEnvelope(body) {
      if (body.signer.kind !== 'gateway') throw new InvariantError("a member was asked to sign a client's envelope");
      return signBody(sign, hash, domain.swarmId, body);
    },
  };
}

/**
 * Creates the signer for a client that has its own key. Throws a RangeError, which contains no key material, if the
 * private key is invalid.
 */
export function createClientSigner(options: SigningKey & { readonly swarmId: Digest }): ClientSigner {
  const { suite, privateKey, hash, swarmId } = options;
  const sign = suite.prepareSigner(privateKey);
  const publicKey = suite.publicKeyOf(privateKey);
  return {
    publicKey,
    sign,
    signEnvelope: ({ firstNonce, requests }) =>
      signBody(sign, hash, swarmId, { firstNonce, requests, signer: { kind: 'client', publicKey } }),
  };
}
