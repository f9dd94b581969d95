import {
  BLS_SIGNATURE_BYTES,
  createEpochTable,
  equalBytes,
  portableHash,
  Reader,
  toBase64Url,
  Writer,
  type BlsKey,
  type EpochTable,
  type NodeId,
  type TableOptions,
} from '@concordat/protocol';
import { keyOf, proofAgainst, signatureOf, SWARM_ID } from '@concordat/protocol/testing';
import type { MembershipOptions } from '../membership/change-rules';
import { Membership, type ChangeResult } from '../membership/membership';

/** Returns a BLS12-381 key with a fake proof of possession that the tests' verifier accepts. */
export const blsKeyOf = (publicKey: Uint8Array): BlsKey => ({
  publicKey,
  possession: new Uint8Array(BLS_SIGNATURE_BYTES).fill(publicKey[0] ?? 0),
});

/**
 * Returns a member table with members n0, n1, ... and the operators `root` and `deputy`. The checkpoint interval is 8
 * and the window size is 16.
 */
export const tableOf = (n: number, overrides: Partial<TableOptions> = {}): EpochTable =>
  createEpochTable({
    protocol: 1,
    checkpointInterval: 8,
    windowSize: 16,
    operators: [keyOf('root'), keyOf('deputy')],
    members: Array.from({ length: n }, (_, index) => ({
      nodeId: `n${String(index)}` as NodeId,
      publicKey: keyOf(`n${String(index)}`),
    })),
    ...overrides,
  });

const optionsOf = (table: EpochTable): MembershipOptions => ({
  hash: portableHash,
  swarmId: SWARM_ID,
  table,
  verify: (publicKey, bytes, signature) => equalBytes(signatureOf(publicKey, bytes), signature),
  possesses: ({ publicKey, possession }) => equalBytes(blsKeyOf(publicKey).possession, possession),
  proves: (proof, { nodeId, publicKey }) =>
    toBase64Url(proof) === proofAgainst(nodeId) && equalBytes(publicKey, keyOf(nodeId)),
});

/** Returns the membership state of an epoch that starts with `table`. */
export const membershipOf = (table: EpochTable): Membership => new Membership(optionsOf(table));

/** Returns the serialized membership state. */
export function writtenBy(membership: Membership): Uint8Array {
  const writer = new Writer();
  membership.write(writer);
  return writer.bytes();
}

/** Restores a membership state for `table` from its serialized bytes. */
export function restored(table: EpochTable, bytes: Uint8Array): Membership {
  const membership = membershipOf(table);
  const reader = new Reader(bytes);
  membership.read(reader);
  reader.end();
  return membership;
}

/** Returns `accepted`, or the reason for the rejection. */
export const verdictOf = ({ accepted, reason }: ChangeResult): string => (accepted ? 'accepted' : reason);
