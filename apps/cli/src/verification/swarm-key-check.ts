import {
  verifySwarmKey,
  verifySwarmSignedText,
  type AcrossEpochs,
  type CompactProof,
  type DecisionRefusal,
  type StableProof,
  type SwarmKeyProof,
  type SwarmPrimitives,
} from '@concordat/client/verify';
import { isBlsSignature } from '@concordat/crypto';
import { type Genesis } from '@concordat/protocol';
import { primitivesOf } from '@concordat/tooling';

/** Returns the cryptographic primitives for verifying signatures made with the swarm key. */
const swarmPrimitivesOf = (genesis: Genesis): SwarmPrimitives => ({
  ...primitivesOf(genesis),
  verifySwarmSignature: isBlsSignature,
});

/** Verifies a file that was signed with the swarm key, given the certificate of that key. */
export const checkSignedText = (
  text: string,
  swarmKey: unknown,
  genesis: Genesis,
  across: AcrossEpochs,
): CompactProof | StableProof | DecisionRefusal =>
  verifySwarmSignedText(text, swarmKey, genesis, swarmPrimitivesOf(genesis), across);

/** Verifies that a quorum of members has certified a swarm key. */
export const checkSwarmKeyOf = (
  swarmKey: unknown,
  genesis: Genesis,
  across: AcrossEpochs,
): SwarmKeyProof | DecisionRefusal => verifySwarmKey(swarmKey, genesis, primitivesOf(genesis), across);
