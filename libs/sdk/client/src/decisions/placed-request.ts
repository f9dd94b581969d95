import {
  decodeEnvelope,
  delegatorOf,
  digestBytes,
  envelopeSigningBytes,
  jsonMeaning,
  JsonText,
  LayoutError,
  proposalDelegationOf,
  proposalId,
  hadFeature,
  swarmId,
  verifyEnvelopeInBatch,
  verifyMerklePath,
  wireLimits,
  type Category,
  type Committee,
  type Digest,
  type Envelope,
  type Epochs,
  type Genesis,
  type Hash,
  type Priority,
  type Request,
} from '@concordat/protocol';
import { mustDecode } from '../json/json-fields';
import { batchHeaderLeaf } from './batch-tree';
import type { ReadDecision } from './decision-format';
import { provenEpochs, type AcrossEpochs } from '../epochs/epoch-chain';
import { committeeOf } from '../epochs/named-epoch';
import { jsonTextOf, presentJson, sameJson } from '../json/json-value';
import { must } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** A decided request and its position in the log, as read from a verified certificate. */
export interface PlacedRequest {
  readonly swarm: string;
  readonly swarm_id: string;
  readonly epoch: number;
  /** The epoch from which verification started, and which was trusted without proof. */
  readonly trusted_epoch: number;
  readonly sequence: number;
  readonly proposal_id: string;
  /** The proposed value, parsed. Bytes that are not JSON appear as `{"$base64url": "..."}`. */
  readonly decided_value: unknown;
  /** The exact JSON text that was proposed. Absent if the value is not JSON. */
  readonly value_text?: string;
  readonly category: Category;
  readonly priority: Priority;
  /** The proposer's name from the signed request, or the signer's id if the request names no proposer. */
  readonly proposer: string;
  readonly metadata?: unknown;
  /** The exact JSON text of the metadata, if there is any. */
  readonly metadata_text?: string;
  /**
   * The signer of the request: either a client, identified by its client id, or the gateway of a member. A gateway
   * signs for callers that have no signing key. If a session key signed on behalf of a client, this is that client, and
   * `proposal_id` starts with the id of the session key.
   */
  readonly signed_by: { readonly kind: 'gateway' | 'client'; readonly id: string };
}

/** A verified request, with the inputs needed to verify the members' signatures on its batch. */
export interface Placed {
  readonly request: PlacedRequest;
  readonly swarmId: Digest;
  readonly epochs: Epochs;
  /** The members of the epoch that decided the batch. */
  readonly committee: Committee;
}

function checkEnvelopeSignature(
  envelope: Envelope,
  committee: Committee,
  swarm: Digest,
  { verifySignature }: VerifierPrimitives,
): void {
  const { signer } = envelope;
  let publicKey: Uint8Array | undefined;
  if (signer.kind === 'client') publicKey = signer.publicKey;
  else {
    const index = committee.indexOf(signer.nodeId);
    publicKey = index === undefined ? undefined : committee.member(index)?.publicKey;
    must(publicKey !== undefined, `envelope: gateway ${signer.nodeId} is not a member`);
  }
  const isValid = verifySignature(publicKey, envelopeSigningBytes(swarm, envelope.bodyHash), envelope.signature);
  must(isValid, `envelope: the signature of its ${signer.kind} is invalid`);
}

function checkPosition(envelope: Envelope, { batch, batchDigest }: ReadDecision, hash: Hash): void {
  const { count, index, time, path, headerPath } = batch;
  must(index < count, `batch.index ${String(index)} is not below batch.count ${String(count)}`);
  must(count <= 0xffff, `batch.count ${String(count)} exceeds the limit of 65535`);
  const header = verifyMerklePath(
    hash,
    batchHeaderLeaf(time, count),
    0,
    count + 1,
    headerPath,
    digestBytes(batchDigest),
  );
  must(header, 'batch: count and time do not match batch_digest (header_path)');
  const placed = verifyEnvelopeInBatch(hash, envelope.id, { count, index, path }, batchDigest);
  must(placed, 'batch: the Merkle proof in path does not show the envelope at that index of the batch');
}

/**
 * Compares a certificate's `decided_value` with the signed value. `carried` is a JsonText if read from a file, and
 * otherwise a parsed value.
 */
function isSameValue(carried: unknown, value: Uint8Array): boolean {
  const text = jsonTextOf(value);
  if (text === undefined) return false;
  return carried instanceof JsonText
    ? jsonMeaning(carried.text) === jsonMeaning(text)
    : sameJson(JSON.parse(text), carried);
}

function requestOf(envelope: Envelope, read: ReadDecision): Request {
  const request = envelope.requests[read.requestIndex];
  must(request !== undefined, `request_index ${String(read.requestIndex)} is not in the envelope`);
  const id = proposalId(envelope, read.requestIndex);
  must(id === read.proposalId, `proposal_id does not match the request, whose id is ${id}`);
  if (read.carried !== undefined) {
    must(isSameValue(read.carried.value, request.value), "decided_value does not match the request's value");
  }
  return request;
}

function textIn<Name extends string>(name: Name, bytes: Uint8Array): { readonly [K in Name]?: string } {
  const text = jsonTextOf(bytes);
  return (text === undefined ? {} : { [name]: text }) as { readonly [K in Name]?: string };
}

/**
 * Returns the id of the key for which the envelope acts. With a valid delegation, also returns the first request's
 * metadata without that delegation.
 */
function authorOf(
  envelope: Envelope,
  committee: Committee,
  swarm: Digest,
  { hash, verifySignature: verify }: VerifierPrimitives,
): { readonly id: string; readonly firstMetadata?: Uint8Array } {
  const own = envelope.signerKey.slice(2);
  const delegation = hadFeature(committee.table, 'delegatedProposals') ? proposalDelegationOf(envelope) : undefined;
  const id = delegation && delegatorOf({ hash, swarmId: swarm, verify }, delegation.as, own);
  return id !== undefined && id === delegation?.proposer ? { id, firstMetadata: delegation.metadata } : { id: own };
}

/**
 * Verifies everything in a certificate except the members' signatures: the swarm id, the epoch and its table hash, the
 * envelope's signature, the proposal id, and the Merkle paths to the batch digest. Throws a CertificateError.
 */
export function placedRequest(
  read: ReadDecision,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs,
): Placed {
  const { hash } = primitives;
  const swarm = swarmId(hash, genesis);
  must(read.swarmId === swarm, `swarm_id does not match the genesis, whose id is ${swarm}`);
  const epochs = provenEpochs(genesis, primitives, across);
  const committee = committeeOf(read, epochs);
  const envelope = mustDecode('envelope', LayoutError, () =>
    decodeEnvelope(hash, read.envelope, wireLimits(committee.table)),
  );
  const request = requestOf(envelope, read);
  checkEnvelopeSignature(envelope, committee, swarm, primitives);
  checkPosition(envelope, read, hash);
  const { id: signer, firstMetadata } = authorOf(envelope, committee, swarm, primitives);
  const metadata = (read.requestIndex === 0 ? firstMetadata : undefined) ?? request.metadata;
  return {
    swarmId: swarm,
    epochs,
    committee,
    request: {
      swarm: genesis.swarm,
      swarm_id: swarm,
      epoch: read.epoch,
      trusted_epoch: epochs.all[0]?.epoch ?? read.epoch,
      sequence: read.sequence,
      proposal_id: read.proposalId,
      decided_value: presentJson(request.value),
      category: request.category,
      priority: request.priority,
      proposer: request.proposer === '' ? signer : request.proposer,
      ...textIn('value_text', request.value),
      ...(metadata.length === 0 ? {} : { metadata: presentJson(metadata) }),
      ...textIn('metadata_text', metadata),
      signed_by: { kind: envelope.signer.kind, id: signer },
    },
  };
}
