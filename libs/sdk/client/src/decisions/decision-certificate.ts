import {
  proposalId,
  toBase64Url,
  type CommitCertificate,
  type Committee,
  type Digest,
  type Hash,
  type MerkleTree,
} from '@concordat/protocol';
import { checkSurplus } from '../options/check-options';
import { batchTree, type PlainBatch, type PlainEnvelope } from './batch-tree';
import { DECISION_FORMAT, quorumToJson, type DecisionCertificate, type DecisionPosition } from './decision-format';

/** The input of {@link buildDecisionCertificate}. */
export interface DecisionParts {
  readonly hash: Hash;
  readonly committee: Committee;
  readonly swarmId: Digest;
  readonly certificate: CommitCertificate;
  readonly batch: PlainBatch;
  /** The index of the envelope in the batch. */
  readonly envelopeIndex: number;
  /** The index of the request in the envelope. */
  readonly requestIndex: number;
}

/**
 * Caches for the data that all certificates of one batch share. They save work when many callers request certificates
 * for the same batch.
 */
const trees = new WeakMap<PlainBatch, MerkleTree>();
const envelopeTexts = new WeakMap<PlainEnvelope, string>();

/**
 * Builds the certificate that proves that a request was decided (Spec §9). Throws a RangeError if the request is not in
 * the batch, or a signer is not in the member table.
 */
export function buildDecisionCertificate(parts: DecisionParts): DecisionCertificate {
  const { hash, committee, swarmId, certificate, batch, envelopeIndex, requestIndex } = parts;
  const envelope = batch.envelopes[envelopeIndex];
  if (envelope?.requests[requestIndex] === undefined)
    throw new RangeError(`no request ${String(requestIndex)} in envelope ${String(envelopeIndex)} of the batch`);
  const tree = trees.getOrInsertComputed(batch, () => batchTree(hash, batch));
  const position: DecisionPosition = {
    format: DECISION_FORMAT,
    swarm_id: swarmId,
    epoch: committee.epoch,
    table_hash: committee.hash,
    view: certificate.view,
    sequence: certificate.sequence,
    proposal_id: proposalId(envelope, requestIndex),
    request_index: requestIndex,
    envelope: envelopeTexts.getOrInsertComputed(envelope, () => toBase64Url(envelope.bytes)),
    batch: {
      count: batch.envelopes.length,
      index: envelopeIndex,
      time: batch.time,
      path: tree.path(envelopeIndex + 1).map((bytes) => bytes.toHex()),
      header_path: tree.path(0).map((bytes) => bytes.toHex()),
    },
    batch_digest: batch.digest,
  };
  return { ...position, ...quorumToJson(committee, certificate) };
}

/** Formats a certificate for a file: JSON with two-space indentation and a final line feed. */
export const decisionText = (certificate: DecisionCertificate, ...surplus: []): string => {
  checkSurplus('decisionText', surplus);
  return `${JSON.stringify(certificate, null, 2)}\n`;
};
