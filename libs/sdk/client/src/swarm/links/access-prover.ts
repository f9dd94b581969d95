import type { ClientSigner } from '@concordat/crypto';
import { ACCESS_PROOF_MS, accessBytes, clientId, type Digest, encodeAccessProof, type Hash } from '@concordat/protocol';

/** Proves a client's key to members (Spec §17.6). */
export interface AccessProver {
  /** The hash of the key, which is also the client's id unless the key replaces an earlier one. */
  readonly client: string;
  /**
   * Returns a bearer token that only this member accepts. Take `nodeId` from the client's configuration: a member that
   * could choose it would obtain a proof for another member.
   */
  proofFor(nodeId: string): string;
}

/** The rest of a proof's lifetime covers a local clock that is behind the member's. */
const RENEW_AFTER_MS = 60_000;

/** Creates a prover that signs at most one proof per member and minute. */
export function accessProver(
  signer: Pick<ClientSigner, 'publicKey' | 'sign'>,
  hash: Hash,
  swarmId: Digest,
): AccessProver {
  const client = clientId(hash, signer.publicKey);
  const proofs = new Map<string, { readonly signedAt: number; readonly proof: string }>();
  return {
    client,
    proofFor(nodeId) {
      const now = Date.now();
      const known = proofs.get(nodeId);
      if (known !== undefined && Math.abs(now - known.signedAt) < RENEW_AFTER_MS) return known.proof;
      const claim = { client, nodeId, expiresAt: now + ACCESS_PROOF_MS.lifetime };
      const proof = encodeAccessProof({ ...claim, signature: signer.sign(accessBytes(swarmId, claim)) });
      proofs.set(nodeId, { signedAt: now, proof });
      return proof;
    },
  };
}
