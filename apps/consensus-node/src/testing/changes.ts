import { changeRequest } from '@concordat/client';
import { SIGNATURE_HEADER } from '@concordat/client/internal';
import { signatureSuite, type KeyPair } from '@concordat/crypto';
import {
  approve,
  epoch,
  nodeId,
  provenKey,
  sequence,
  type Approval,
  type Digest,
  type Operation,
} from '@concordat/protocol';

const suite = signatureSuite('ed25519');

/** Returns an approval of an operation, signed with the given key. */
export const approvalBy = (swarmId: Digest, operation: Operation, { publicKey, privateKey }: KeyPair): Approval =>
  approve(swarmId, operation, publicKey, (bytes) => suite.sign(privateKey, bytes));

/** Returns the HTTP request for a signed operation: the body (without `kind`) and the signature header. */
export function signedChange(
  swarmId: Digest,
  operation: Operation,
  ...keys: readonly KeyPair[]
): { readonly body: Readonly<Record<string, unknown>>; readonly header: string } {
  const approvals = keys.map((key) => approvalBy(swarmId, operation, key));
  const { body, headers } = changeRequest(operation, approvals);
  return { body, header: headers[SIGNATURE_HEADER] ?? '' };
}

/**
 * Returns the fields of a join or key rotation request that prove possession of the new signing key. The proof is valid
 * for epoch 0.
 */
export const proven = (swarmId: Digest, node: string, { publicKey, privateKey }: KeyPair) =>
  provenKey(swarmId, { epoch: epoch(0), stableSequence: sequence(0), nodeId: nodeId(node), publicKey }, (bytes) =>
    suite.sign(privateKey, bytes),
  );
