import type { Envelope, Millis, Request, Signer } from '@concordat/protocol';
import { encodeStateRequest, isMemberOperation, type StateRequest } from '@concordat/shared-state';
import type { Cluster } from '../world/cluster';
import type { SimulatedKey } from '../keys/key-scheme';

/** A deadline that no simulated run reaches. */
const FAR_MS = 100_000;
/**
 * The first nonce of shared-state requests. It is high enough not to collide with the nonces of the gateways' and the
 * operator's other requests, which start at 1.
 */
const FIRST_NONCE = 1_000n;

/** Signs envelopes of shared-state requests, and tracks each signer's nonces. */
export class StateSigner {
  private readonly nonces = new Map<string, bigint>();

  constructor(private readonly cluster: Pick<Cluster, 'signatures' | 'queue'>) {}

  /** Signs an envelope. Bytes become a plain proposal. `key` is the gateway's key, if a gateway signs. */
  sign(signer: Signer, operations: readonly (StateRequest | Uint8Array)[], key?: SimulatedKey): Envelope {
    const { signatures, queue } = this.cluster;
    const name = signer.kind === 'client' ? signer.publicKey.join() : signer.nodeId;
    const firstNonce = this.nonces.get(name) ?? FIRST_NONCE;
    this.nonces.set(name, firstNonce + BigInt(operations.length));
    const requests = operations.map((operation): Request => ({
      value: 'op' in operation ? encodeStateRequest(operation) : operation,
      category: 'op' in operation ? 'state' : 'general',
      priority: 'op' in operation && isMemberOperation(operation) ? 'critical' : 'normal',
      proposer: '',
      metadata: new Uint8Array(0),
      expiresAt: Math.floor(queue.now + FAR_MS) as Millis,
    }));
    return signatures.signEnvelope({ signer, firstNonce, requests }, key);
  }
}
