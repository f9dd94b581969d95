import { evaluateIsolation, type EvidenceBasis } from '@concordat/evidence';
import {
  encodeEnvelopeBody,
  envelopeBodyHash,
  envelopeSigningBytes,
  equalBytes,
  assembleEnvelope,
  sharedStatementBytes,
  statementBytes,
  type AggregateVerifier,
  type BlsKey,
  type Committee,
  type Digest,
  type Envelope,
  type EnvelopeBody,
  type Epochs,
  type ExecutionVerifier,
  type Hash,
  type MemberIndex,
  type MessageSigner,
  type ShareAdder,
  type SigningDomain,
  type Statement,
  type StatementVerifier,
} from '@concordat/protocol';
import { nodeNumber } from '../world/epoch-history';
import { stubScheme, type KeyScheme, type SimulatedKey } from './key-scheme';
import type { Random } from '../random';
import { addStubShares, stubBlsKey, stubShare, sumOfShares } from './stub-shares';

/** The maximum number of signed statements in the cache. */
const REMEMBERED_MAX = 1 << 16;

/** Returns a cache key for a signature: its first six bytes as an integer. */
const keyOf = (signature: Uint8Array): number =>
  ((signature[0] ?? 0) * 0x1_0000 + ((signature[1] ?? 0) << 8) + (signature[2] ?? 0)) * 0x100_0000 +
  ((signature[3] ?? 0) << 16) +
  ((signature[4] ?? 0) << 8) +
  (signature[5] ?? 0);

const isSame = (a: Statement, b: Statement): boolean =>
  a.kind === b.kind &&
  a.epoch === b.epoch &&
  a.view === b.view &&
  a.sequence === b.sequence &&
  a.digest === b.digest &&
  a.sender === b.sender;

/** The keys and the signing domain of one epoch. */
interface Ring {
  readonly domain: SigningDomain;
  readonly keys: readonly (SimulatedKey | undefined)[];
  /** Cached verification results for envelopes signed by gateways. */
  readonly verdicts: Map<Digest, boolean>;
}

/** A statement that this instance of StubSignatures has signed, with its signature and key. */
interface Made {
  readonly statement: Statement;
  readonly signature: Uint8Array;
  readonly key: SimulatedKey;
  readonly ring: Ring;
}

/**
 * Creates and verifies all signatures of a simulated swarm, using its knowledge of every secret key. Each adversary
 * gets only its own key.
 */
export class StubSignatures {
  private readonly known = new Map<string, SimulatedKey>();
  /** The same keys, indexed by their BLS public keys. */
  private readonly owners = new Map<string, SimulatedKey>();
  private readonly rings = new Map<Digest, Ring>();
  /**
   * The replay counter for messages that the simulator signs outside a member's process. It starts above any value that
   * a process would use, so that replay filters accept those messages.
   */
  private lastNumber = 1n << 60n;
  private readonly genuine = new Set<Digest>();
  private readonly verdicts = new Map<Digest, boolean>();
  /** Signed statements by signature, so that verifying them needs no recomputation. */
  private readonly made = new Map<number, Made>();

  constructor(
    private readonly hash: Hash,
    /** The committee of the first epoch. */
    readonly committee: Committee,
    readonly swarm: Digest,
    /**
     * The key with which each node starts, indexed by node number. Keys that belong to no node, such as the operator's
     * key, may follow.
     */
    private readonly first: readonly SimulatedKey[],
    private readonly scheme: KeyScheme = stubScheme(hash),
  ) {
    for (const key of first) this.add(key);
  }

  /** Registers a node's or operator's key, so that its signatures can be verified. */
  add(key: SimulatedKey): void {
    this.known.set(key.publicKey.toHex(), key);
    this.owners.set(stubBlsKey(this.hash, key).publicKey.toHex(), key);
  }

  /** Returns a key that was added. */
  keyOf(publicKey: Uint8Array): SimulatedKey | undefined {
    return this.known.get(publicKey.toHex());
  }

  /** Returns the BLS key that belongs to a node's key. */
  blsKeyOf(key: SimulatedKey): BlsKey {
    return stubBlsKey(this.hash, key);
  }

  /** Returns true if a BLS key has a valid proof of possession. */
  readonly possesses = ({ publicKey, possession }: BlsKey): boolean => {
    const owner = this.owners.get(publicKey.toHex());
    return owner !== undefined && equalBytes(stubBlsKey(this.hash, owner).possession, possession);
  };

  /** Registers a client's secret, so that its signatures can be verified, and returns its public key. */
  addClient({ secret }: Pick<SimulatedKey, 'secret'>): Uint8Array {
    const publicKey = this.scheme.publicKeyOf(secret);
    this.add({ secret, publicKey });
    return publicKey;
  }

  /** Signs raw bytes. */
  signBytes({ secret }: SimulatedKey, bytes: Uint8Array): Uint8Array {
    return this.scheme.sign(secret, bytes);
  }

  /** Verifies a signature over raw bytes. */
  readonly verifyBytes = (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean => {
    const key = this.known.get(publicKey.toHex());
    return key !== undefined && this.scheme.verify(key, bytes, signature);
  };

  /** The parameters for verifying proofs of misbehaviour in this swarm. */
  get basis(): EvidenceBasis {
    return { swarmId: this.swarm, hash: this.hash, verify: this.verifyBytes };
  }

  /** The functions with which members verify approvals and proofs. */
  get executionVerifier(): ExecutionVerifier {
    const { basis, possesses } = this;
    return { verify: basis.verify, possesses, proves: (...proof) => evaluateIsolation(basis, ...proof).holds };
  }

  /** Returns a signer for a member of the first epoch. */
  signerOf(member: MemberIndex): MessageSigner {
    const key = this.ringOf(this.committee).keys[member];
    if (key === undefined) throw new RangeError(`no member ${String(member)}`);
    return this.messageSigner(this.committee, member, key);
  }

  /**
   * Returns a signer that uses `key` under the member index `sender` in an epoch. Nodes can sign messages only through
   * such a signer.
   */
  messageSigner(committee: Committee, sender: MemberIndex, key: SimulatedKey): MessageSigner {
    const ring = this.ringOf(committee);
    const { hash } = this;
    const sign = (statement: Statement): Uint8Array => this.sign(ring, key, statement);
    const messageSigner = { hash, epoch: committee.epoch, sender, sign, nextNumber: () => this.lastNumber++ };
    if (committee.table.certificateForm === 'signature-list') return messageSigner;
    return {
      ...messageSigner,
      share: (statement) => stubShare(hash, key, sharedStatementBytes(ring.domain, statement)),
    };
  }

  /** Returns true if the statement's sender made this signature in the first epoch. */
  readonly verifyStatement = (statement: Statement, signature: Uint8Array): boolean =>
    statement.epoch === this.committee.epoch && this.verifyIn(this.committee, statement, signature);

  /** Returns a verifier that checks each statement against the keys of its own epoch. */
  verifierIn(epochs: Epochs): StatementVerifier {
    return (statement, signature) => {
      const committee = epochs.of(statement.epoch);
      return committee !== undefined && this.verifyIn(committee, statement, signature);
    };
  }

  /** Returns a verifier that checks each aggregate against the keys of its statement's epoch. */
  aggregateVerifierIn(epochs: Epochs): AggregateVerifier {
    return (statement, { signers, signature }) => {
      const committee = epochs.of(statement.epoch);
      if (committee === undefined) return false;
      const { keys, domain } = this.ringOf(committee);
      const bytes = sharedStatementBytes(domain, statement);
      const shares = signers.flatMap((sender) => {
        const key = keys[sender];
        return key === undefined ? [] : [{ sender, signature: stubShare(this.hash, key, bytes) }];
      });
      return shares.length === signers.length && equalBytes(sumOfShares(shares).signature, signature);
    };
  }

  /** Returns the function that aggregates signature shares in an epoch. */
  shareAdderOf(committee: Committee): ShareAdder {
    const { keys, domain } = this.ringOf(committee);
    return (statement, shares) => addStubShares(this.hash, keys, sharedStatementBytes(domain, statement), shares);
  }

  /**
   * Signs an envelope as its client or gateway, and records it as genuine. Pass `key` if a gateway no longer uses its
   * original key.
   */
  signEnvelope(body: EnvelopeBody, key = this.firstKeyOf(body)): Envelope {
    const bytes = encodeEnvelopeBody(body);
    if (key === undefined) throw new RangeError('an envelope of an unknown signer');
    const toSign = envelopeSigningBytes(this.swarm, envelopeBodyHash(this.hash, bytes));
    const signature = this.scheme.sign(key.secret, toSign);
    const envelope = assembleEnvelope(this.hash, body, bytes, signature);
    this.genuine.add(envelope.id);
    return envelope;
  }

  /** Returns true if an envelope's signature is valid in the first epoch. */
  readonly verifyEnvelope = (envelope: Envelope): boolean => this.verifyEnvelopeIn(this.committee, envelope);

  /** Returns true if an envelope's signature is valid. A gateway must have used its key of the given epoch. */
  verifyEnvelopeIn(committee: Committee, envelope: Envelope): boolean {
    const verdicts = envelope.signer.kind === 'client' ? this.verdicts : this.ringOf(committee).verdicts;
    return verdicts.getOrInsertComputed(envelope.id, () => {
      const key = this.signerIn(committee, envelope);
      return (
        key !== undefined &&
        this.scheme.verify(key, envelopeSigningBytes(this.swarm, envelope.bodyHash), envelope.signature)
      );
    });
  }

  /**
   * Returns true if `signEnvelope` created exactly this envelope. The validity checker uses this instead of verifying
   * signatures.
   */
  isGenuine(envelope: Envelope): boolean {
    return this.genuine.has(envelope.id);
  }

  private verifyIn(committee: Committee, statement: Statement, signature: Uint8Array): boolean {
    const ring = this.ringOf(committee);
    const key = ring.keys[statement.sender];
    if (key === undefined) return false;
    const made = this.made.get(keyOf(signature));
    if (made?.ring === ring && made.key === key && isSame(made.statement, statement))
      return equalBytes(made.signature, signature);
    return this.scheme.verify(key, statementBytes(ring.domain, statement), signature);
  }

  private sign(ring: Ring, key: SimulatedKey, statement: Statement): Uint8Array {
    const signature = this.scheme.sign(key.secret, statementBytes(ring.domain, statement));
    if (!this.scheme.real && this.made.size < REMEMBERED_MAX) {
      const { kind, epoch, view, sequence, digest, sender } = statement;
      const kept = { kind, epoch, view, sequence, digest, sender };
      this.made.set(keyOf(signature), { statement: kept, signature, key, ring });
    }
    return signature;
  }

  private signerIn(committee: Committee, { signer }: Pick<Envelope, 'signer'>): SimulatedKey | undefined {
    if (signer.kind === 'client') return this.known.get(signer.publicKey.toHex());
    const member = committee.indexOf(signer.nodeId);
    return member === undefined ? undefined : this.ringOf(committee).keys[member];
  }

  private firstKeyOf({ signer }: Pick<Envelope, 'signer'>): SimulatedKey | undefined {
    if (signer.kind === 'client') return this.known.get(signer.publicKey.toHex());
    const number = nodeNumber(signer.nodeId);
    return number === undefined ? undefined : this.first[number];
  }

  private ringOf(committee: Committee): Ring {
    return this.rings.getOrInsertComputed(committee.hash, () => {
      const keys = committee.table.members.map(({ publicKey }) => this.known.get(publicKey.toHex()));
      return { domain: { swarmId: this.swarm, tableHash: committee.hash }, keys, verdicts: new Map() };
    });
  }
}

/** Generates a random key for the stub scheme, or for another scheme with 32-byte secrets. */
export function stubKey(hash: Hash, random: Random, scheme: KeyScheme = stubScheme(hash)): SimulatedKey {
  const secret = random.bytes(32);
  return { secret, publicKey: scheme.publicKeyOf(secret) };
}
