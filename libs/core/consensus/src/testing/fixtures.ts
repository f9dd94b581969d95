import {
  asciiBytes,
  BLS_PUBLIC_KEY_BYTES,
  BLS_SIGNATURE_BYTES,
  Committee,
  concatBytes,
  createBatch,
  createEpochTable,
  encodeEnvelopeBody,
  Epochs,
  equalBytes,
  portableHash,
  assembleEnvelope,
  ZERO_DIGEST,
  type Authentic,
  type Batch,
  type Category,
  type EpochTable,
  type ExecutionVerifier,
  type MemberIndex,
  type Millis,
  type NodeId,
  type Priority,
  type MessageSigner,
  type ShareAdder,
  type Signer,
  type TableOptions,
} from '@concordat/protocol';
import { Ledger } from '../ledger';
import type { Module } from '../modules/module';

/**
 * Returns a stub signature that only identifies its sender. Signatures are verified outside the core, so these tests
 * need no real ones.
 */
export const stubSignature = (sender: MemberIndex): Uint8Array => Uint8Array.from({ length: 64 }, () => sender + 1);

/** Returns a stub for a member's share of an aggregate signature. */
const stubShare = (sender: number): Uint8Array => new Uint8Array(BLS_SIGNATURE_BYTES).fill(sender + 1);

/** Returns a signer that produces stub signatures for a member of the committee. */
export const stubSigner = ({ epoch, table }: Committee, sender: number, nextNumber: () => bigint): MessageSigner => ({
  hash: portableHash,
  epoch,
  sender: sender as MemberIndex,
  sign: () => stubSignature(sender as MemberIndex),
  nextNumber,
  ...(table.certificateForm === 'bls-aggregate' ? { share: () => stubShare(sender) } : {}),
});

/** Aggregates stub shares. If any share is not its sender's stub, returns the senders of the invalid shares instead. */
export const addStubShares: ShareAdder = (_statement, shares) => {
  const spoiled = shares.filter(({ sender, signature }) => !equalBytes(signature, stubShare(sender)));
  if (spoiled.length > 0) return spoiled.map(({ sender }) => sender);
  return { signers: shares.map(({ sender }) => sender), signature: new Uint8Array(BLS_SIGNATURE_BYTES) };
};

/** Returns a test committee that uses aggregate certificates. */
export const aggregateCommittee = (n = 4, overrides: Partial<EpochTable> = {}): Committee =>
  testCommittee(n, {
    certificateForm: 'bls-aggregate',
    members: testCommittee(n).table.members.map((member, index) => ({
      ...member,
      bls: { publicKey: new Uint8Array(BLS_PUBLIC_KEY_BYTES).fill(index), possession: stubShare(index) },
    })),
    ...overrides,
  });

/** Returns the fake signature that the tests' verifier accepts for this key. */
export const testSignature = (publicKey: Uint8Array, bytes: Uint8Array): Uint8Array =>
  concatBytes(portableHash(publicKey, bytes), portableHash(bytes, publicKey));

/** A fake verifier. It accepts `testSignature`, and treats a member's name as valid evidence against that member. */
export const testExecutionVerifier: ExecutionVerifier = {
  verify: (publicKey, bytes, signature) => equalBytes(testSignature(publicKey, bytes), signature),
  possesses: () => true,
  proves: (_epochs, _current, proof, accused) => equalBytes(proof, asciiBytes(accused.nodeId)),
};

/** Returns a committee of `n` members. Defaults: checkpoint interval 4, window size 8, and protocol 1. */
export function testCommittee(n = 4, overrides: Partial<TableOptions> = {}): Committee {
  const members = Array.from({ length: n }, (_, index) => ({
    nodeId: `node-${String(index)}` as NodeId,
    publicKey: new Uint8Array(32).fill(index + 1),
    weight: 1,
  }));
  return new Committee(
    createEpochTable({ members, protocol: 1, checkpointInterval: 4, windowSize: 8, ...overrides }),
    portableHash,
  );
}

/** Returns a test committee with weighted voting. */
export function weightedCommittee(weights: readonly number[], overrides: Partial<TableOptions> = {}): Committee {
  const members = testCommittee(weights.length, overrides).table.members.map((member, index) => ({
    ...member,
    weight: weights[index] ?? 1,
  }));
  return testCommittee(weights.length, { members, weightedVoting: true, ...overrides });
}

/** Returns a ledger in the committee's genesis state. */
export const testLedger = (committee = testCommittee(), modules: readonly Module[] = []): Ledger =>
  new Ledger({
    hash: portableHash,
    swarmId: ZERO_DIGEST,
    epochs: new Epochs(portableHash, committee.table),
    committee,
    executionVerifier: testExecutionVerifier,
    modules,
  });

/** The options for a test envelope. */
export interface EnvelopeOptions {
  readonly nonce?: bigint;
  readonly count?: number;
  readonly expiresAt?: number;
  readonly priority?: Priority;
  readonly text?: string;
  readonly category?: Category;
  /** A raw value to use instead of `text`. */
  readonly value?: Uint8Array;
  /** A signer to use instead of the named client. */
  readonly signer?: Signer;
  readonly proposer?: string;
  readonly metadata?: Uint8Array;
}

/** Returns an envelope from the client `name`. */
export function envelopeOf(
  name: string,
  { nonce = 1n, count = 1, expiresAt = 60_000, priority = 'normal', text = name, ...request }: EnvelopeOptions = {},
): Authentic {
  const body = {
    signer: request.signer ?? ({ kind: 'client', publicKey: portableHash(asciiBytes(name)) } as const),
    firstNonce: nonce,
    requests: Array.from({ length: count }, () => ({
      value: request.value ?? asciiBytes(JSON.stringify(text)),
      category: request.category ?? 'general',
      priority,
      proposer: request.proposer ?? '',
      metadata: request.metadata ?? new Uint8Array(0),
      expiresAt: expiresAt as Millis,
    })),
  };
  return assembleEnvelope(portableHash, body, encodeEnvelopeBody(body), new Uint8Array(64)) as Authentic;
}

/** Returns a batch with timestamp 1000 and one envelope from the client `name`. */
export const batchOf = (name: string, options?: EnvelopeOptions): Batch =>
  createBatch(portableHash, 1000 as Millis, [envelopeOf(name, options)]);
