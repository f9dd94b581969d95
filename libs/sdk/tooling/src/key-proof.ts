import { blsKeyOf, nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import { epoch, needsBlsKeys, nodeId, provenKey, sequence, swarmId, type Genesis } from '@concordat/protocol';

/** The fields of a `join` or `rotate` that describe the new key. */
export type ProvenKey = ReturnType<typeof provenKey>;

/**
 * Creates the proof of possession for a new member key. A members' system request needs the swarm's current position in `at`. A
 * pending change accepts the default, so its proof can be made offline.
 */
export function proveMemberKey(
  genesis: Genesis,
  node: string,
  key: StoredKey,
  at = { epoch: 0, stable_sequence: 0 },
): ProvenKey {
  const statement = {
    epoch: epoch(at.epoch),
    stableSequence: sequence(at.stable_sequence),
    nodeId: nodeId(node),
    publicKey: key.publicKey,
    ...(needsBlsKeys(genesis.table) ? { bls: blsKeyOf(key.privateKey) } : {}),
  };
  return provenKey(swarmId(nativeHash, genesis), statement, (bytes) =>
    signatureSuite(key.scheme).sign(key.privateKey, bytes),
  );
}
