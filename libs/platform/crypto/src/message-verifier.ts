import {
  CERTIFIED_KINDS,
  checkContent,
  committeeOf,
  decodeEnvelope,
  decodePayload,
  decodeTransportFrame,
  envelopeSigningBytes,
  invariant,
  isRejection,
  LayoutError,
  OBSERVER,
  provesItself,
  reject,
  statementBytes,
  unpackFrame,
  type AggregateVerifier,
  type Authentic,
  type Committee,
  type Digest,
  type Envelope,
  type EnvelopeLimits,
  type EnvelopeVerifier,
  type Epochs,
  type Hash,
  type Rejection,
  type SigningDomain,
  type Statement,
  type StatementVerifier,
  type ValidityContext,
  type Verified,
  type KnownEnvelopes,
  wireLimits,
} from '@concordat/protocol';
import { verifyAggregateOf } from './bls/aggregates';
import { keepable, textKey } from './bytes';
import { inflate } from './deflate';
import { RecentCache } from './recent-cache';
import type { SignatureSuite } from './signature-suite';

/** The options of a MessageVerifier. A member uses one verifier per epoch. */
export interface MessageVerifierOptions {
  /** The committee of the member's current epoch. */
  readonly committee: Committee;
  /** All epochs that the member knows, older and newer, including that of `committee`. */
  readonly epochs: Epochs;
  readonly swarmId: Digest;
  readonly hash: Hash;
  /** The signature suite. It must match the scheme in the committee's member table. */
  readonly suite: SignatureSuite;
  /**
   * A cheap check that the replica applies to a message's sequence and view before any signature is verified. By
   * default every message passes.
   */
  readonly admit?: (statement: Statement) => Rejection | undefined;
  /**
   * The envelopes in the replica's pool. If a proposal contains one of them, it is not decoded or stored a second time.
   */
  readonly known?: KnownEnvelopes;
  /** The size of the cache of verified envelopes, at least 2. Each entry takes about 200 bytes. */
  readonly envelopeCacheMax: number;
}

/**
 * Decodes and verifies untrusted bytes before the consensus core sees them (Spec §11). Never throws on invalid input.
 */
export interface MessageVerifier {
  /** Decodes and verifies a message from another member. */
  verify(bytes: Uint8Array): Verified | Rejection;
  /** Decodes and verifies an envelope that a client submitted. `decoded` must be the result of decoding these bytes. */
  verifyEnvelopeBytes(bytes: Uint8Array, decoded?: Envelope): Authentic | Rejection;
  /** Verifies a member's signature on a statement of any known epoch. */
  readonly verifyStatement: StatementVerifier;
  /**
   * Verifies an envelope's signature, using the cache if possible. The envelope's `id` must be the hash of its bytes,
   * as `decodeEnvelope` and `signEnvelope` compute it.
   */
  readonly verifyEnvelope: EnvelopeVerifier;
  /**
   * Adds an envelope that this member signed in this epoch to the cache of verified envelopes. The member then skips
   * verifying the envelope when it arrives again in a proposal.
   */
  trustOwn(envelope: Authentic): void;
}

/**
 * The number of verified votes to cache for each member and each sequence in the window. Six covers the three phases of
 * two PBFT views, or the votes and timeouts of three HotStuff views. Each entry takes about 400 bytes.
 */
const VOTES_IN_SLOT_MAX = 6;

/**
 * The number of verified aggregates to cache, at about 500 bytes each. The same aggregate arrives with a proposal, and
 * again with TIMEOUTs and decisions.
 */
const AGGREGATES_MAX = 256;

/**
 * Returns the cache key of a vote. The cache key contains everything that determines whether the vote is valid. It need
 * not contain the public key, because the epoch and the sender determine that key.
 */
const voteKey = ({ kind, epoch, view, sequence, digest, sender }: Statement, signature: Uint8Array): string =>
  `${kind} ${epoch} ${sender} ${view} ${sequence} ${digest} ${textKey(signature)}`;

/** Returns the public key that must have signed the envelope, or undefined if the signer is an unknown gateway. */
function signingKeyOf(committee: Committee, { signer }: Envelope): Uint8Array | undefined {
  if (signer.kind === 'client') return signer.publicKey;
  const index = committee.indexOf(signer.nodeId);
  return index === undefined ? undefined : committee.member(index)?.publicKey;
}

/** Returns true if the limits with which an envelope was decoded cannot have admitted more than these. */
const isWithin = ({ bytes, summary }: Envelope, { requestsMax, stateBytesMax = Infinity }: EnvelopeLimits): boolean =>
  summary.count <= requestsMax && bytes.length <= stateBytesMax;

/**
 * Creates the message verifier for one epoch. Throws an InvariantError if `suite` does not match the committee's
 * scheme.
 *
 * Verified envelopes are cached by id, because an envelope arrives once by relay and again in a batch. This is safe
 * because the id hashes all bytes of the envelope, including the signature. Verified votes are cached by content and
 * signature, so a member that floods VIEW-CHANGEs with the same certificates causes only one verification per vote.
 * Failures are not cached, because an attacker could then fill the cache.
 */
export function createMessageVerifier(options: MessageVerifierOptions): MessageVerifier {
  const { committee, epochs, swarmId, hash, suite, admit, known } = options;
  const limits = wireLimits(committee.table);
  const scheme = committee.table.signatureScheme;
  invariant(suite.name === scheme, `the signature suite is ${suite.name}, but the swarm uses ${scheme}`);
  const domains = new WeakMap<Committee, SigningDomain>();
  const domainOf = (of: Committee): SigningDomain =>
    domains.getOrInsertComputed(of, () => ({ swarmId, tableHash: of.hash }));
  const verifiedEnvelopes = new RecentCache<true>(options.envelopeCacheMax);
  const verifiedVotes = new RecentCache<true>(VOTES_IN_SLOT_MAX * committee.n * committee.table.windowSize);

  const verifyStatement: StatementVerifier = (statement, signature) => {
    const of = statement.epoch === committee.epoch ? committee : epochs.of(statement.epoch);
    const member = of?.member(statement.sender);
    if (of === undefined || member === undefined) return false;
    const vote = CERTIFIED_KINDS.has(statement.kind) ? voteKey(statement, signature) : undefined;
    if (vote !== undefined && verifiedVotes.get(vote) === true) return true;
    if (!suite.verify(member.publicKey, statementBytes(domainOf(of), statement), signature)) return false;
    if (vote !== undefined) verifiedVotes.set(vote, true);
    return true;
  };

  const verifyEnvelope: EnvelopeVerifier = (envelope) => {
    if (verifiedEnvelopes.get(envelope.id) === true) return true;
    const publicKey = signingKeyOf(committee, envelope);
    const signed = envelopeSigningBytes(swarmId, envelope.bodyHash);
    if (publicKey === undefined || !suite.verify(publicKey, signed, envelope.signature)) return false;
    verifiedEnvelopes.set(envelope.id, true);
    return true;
  };

  const verifiedAggregates = new RecentCache<true>(AGGREGATES_MAX);
  const verifyAggregate: AggregateVerifier = (shared, aggregate) => {
    const of = shared.epoch === committee.epoch ? committee : epochs.of(shared.epoch);
    if (of === undefined) return false;
    const key = `${aggregate.signers.join()} ${voteKey({ ...shared, sender: OBSERVER }, aggregate.signature)}`;
    if (verifiedAggregates.get(key) === true) return true;
    if (!verifyAggregateOf(of, domainOf(of), shared, aggregate)) return false;
    verifiedAggregates.set(key, true);
    return true;
  };

  const context: ValidityContext = { committee, epochs, hash, verifyStatement, verifyAggregate, verifyEnvelope };

  return {
    verifyStatement,
    verifyEnvelope,
    trustOwn: ({ id }) => verifiedEnvelopes.set(id, true),
    verify(bytes) {
      const frame = decodeTransportFrame(bytes, epochs.limits);
      if (isRejection(frame)) return frame;
      const { statement, signature } = frame;
      const senderCommittee = committeeOf(epochs, committee, statement);
      if (isRejection(senderCommittee)) return senderCommittee;
      const refused = admit?.(statement);
      if (refused !== undefined) return refused;
      // Verify the signature before decoding the payload, so that a forged message costs one verification whatever it
      // contains.
      if (!provesItself(statement) && !verifyStatement(statement, signature)) {
        return reject('bad_signature', `${statement.kind}: not signed by member ${String(statement.sender)}`);
      }
      const unpacked = unpackFrame(frame, inflate);
      if (isRejection(unpacked)) return unpacked;
      // Copy the signature and the payload into separate buffers. A certificate retains a vote's signature for a long
      // time, and a shared buffer would keep the whole message in memory.
      const kept = { statement, signature: keepable(signature), payload: keepable(unpacked.payload) };
      const message = decodePayload(hash, kept, statement.epoch === committee.epoch ? limits : epochs.limits, known);
      if (isRejection(message)) return message;
      return checkContent(context, message) ?? (message as Verified);
    },
    verifyEnvelopeBytes(bytes, decoded) {
      if (bytes.length > limits.envelopeBytesMax) {
        return reject(
          'oversized',
          `the envelope has ${String(bytes.length)} bytes, but the maximum is ${String(limits.envelopeBytesMax)}`,
        );
      }
      let envelope: Envelope;
      try {
        envelope =
          decoded !== undefined && isWithin(decoded, limits) ? decoded : decodeEnvelope(hash, keepable(bytes), limits);
      } catch (error) {
        if (error instanceof LayoutError) return reject('malformed', error.message);
        throw error;
      }
      if (verifyEnvelope(envelope)) return envelope as Authentic;
      return reject('inauthentic_request', `envelope ${envelope.id} is not signed by ${envelope.signerKey}`);
    },
  };
}
