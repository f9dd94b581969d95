import {
  createBatch,
  decodeEnvelope,
  digestBytes,
  LayoutError,
  MEMBERS_MAX,
  NULL_DIGEST,
  toBase64Url,
  verifyMerklePath,
  wireLimits,
  type CommitCertificate,
  type Committee,
  type Digest,
  type Envelope,
  type Epochs,
  type Hash,
  type Sequence,
  type Millis,
  type View,
} from '@concordat/protocol';
import { checkSurplus } from '../options/check-options';
import { batchHeaderLeaf, batchTree, type PlainBatch } from './batch-tree';
import { quorumToJson, readChain, signedFieldOf, type DecisionChain } from './decision-format';
import { Fields, mustDecode } from '../json/json-fields';
import { committeeOf } from '../epochs/named-epoch';
import { readSignatures, type NamedSignatures } from './named-signatures';
import { checkQuorum } from './verify-decision';
import { must, verdictOf, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** Proof that members decided a batch at a sequence. It omits the batch's content (Spec §9.11). */
export interface BatchCertificate {
  readonly epoch: number;
  /** The hash of the epoch's member table, in hex. */
  readonly table_hash: string;
  readonly view: number;
  readonly sequence: number;
  /** The digest of the batch, in hex. */
  readonly batch_digest: string;
  /**
   * The batch's number of envelopes, its time in ms since 1970, and the Merkle path that proves these two values. This
   * field is null for an empty (null) batch.
   */
  readonly batch: { readonly count: number; readonly time: number; readonly header_path: readonly string[] } | null;
  /**
   * The batch's envelopes in base64url. Present only if every request in the batch records an audit log head (the log's
   * size and Merkle root).
   */
  readonly log_heads?: readonly string[];
  readonly commits?: NamedSignatures;
  readonly prepares?: NamedSignatures;
  readonly chain?: DecisionChain;
  readonly votes?: NamedSignatures;
}

/** The result of verifying a batch certificate: the facts that an audit log records about a batch. */
export interface DecidedBatch {
  readonly holds: true;
  readonly epoch: number;
  readonly sequence: number;
  readonly view: number;
  /** The digest of the batch, in hex. */
  readonly batch: Digest;
  /** The batch's time in ms since 1970, or undefined for the null batch. */
  readonly time: number | undefined;
  /** True if the batch is empty, or if all its requests only record audit log heads. */
  readonly isIdle: boolean;
}

/**
 * The maximum total size of the audit log heads in one certificate, in bytes. The limit ensures that the certificate
 * fits into one broker message. A log head has a few hundred bytes.
 */
const HEADS_BYTES_MAX = 256 * 1024;

const containsOnlyHeads = ({ envelopes }: Pick<PlainBatch, 'envelopes'>): boolean =>
  envelopes.every(({ requests }) => requests.every(({ category }) => category === 'log_head'));
const bytesOf = ({ envelopes }: Pick<PlainBatch, 'envelopes'>): number =>
  envelopes.reduce((sum, { bytes }) => sum + bytes.length, 0);

/**
 * Builds the certificate of a batch. Pass undefined as `batch` for the null batch. Throws a RangeError if a signer is
 * not in the member table.
 */
export function batchCertificate(
  hash: Hash,
  committee: Committee,
  certificate: CommitCertificate,
  batch: PlainBatch | undefined,
): BatchCertificate {
  const { view, sequence, digest } = certificate;
  const { epoch, hash: tableHash } = committee;
  return {
    ...{ epoch, table_hash: tableHash, view, sequence, batch_digest: digest },
    batch:
      batch === undefined
        ? null
        : {
            count: batch.envelopes.length,
            time: batch.time,
            header_path: batchTree(hash, batch)
              .path(0)
              .map((each) => each.toHex()),
          },
    ...(batch !== undefined && containsOnlyHeads(batch) && bytesOf(batch) <= HEADS_BYTES_MAX
      ? { log_heads: batch.envelopes.map(({ bytes }) => toBase64Url(bytes)) }
      : {}),
    ...quorumToJson(committee, certificate),
  };
}

const KEYS = ['epoch', 'table_hash', 'view', 'sequence', 'batch_digest', 'batch'];

/** Verifies a batch certificate offline against the known epochs. An invalid certificate returns `holds: false`. */
export const verifyBatch = (
  certificate: unknown,
  swarmId: Digest,
  epochs: Epochs,
  primitives: VerifierPrimitives,
  ...surplus: []
): DecidedBatch | DecisionRefusal => {
  checkSurplus('verifyBatch', surplus);
  return verdictOf(() => {
    const signed = signedFieldOf(certificate);
    const chained = signed === 'votes';
    const fields = new Fields(certificate, '', [...KEYS, signed, ...(chained ? ['chain'] : [])], ['log_heads']);
    const position = {
      epoch: fields.count('epoch'),
      sequence: fields.count('sequence', 1) as Sequence,
      tableHash: fields.digest('table_hash'),
    };
    const committee = committeeOf(position, epochs);
    const view = fields.count('view') as View;
    const batchDigest = fields.digest('batch_digest');
    const signatures = readSignatures(fields, signed, signed, MEMBERS_MAX);
    const chain = chained ? { chain: readChain(fields.get('chain')) } : {};
    checkQuorum({ ...position, view, batchDigest, signed, signatures, ...chain }, committee, swarmId, primitives);
    const time = timeOf(fields, batchDigest, primitives.hash);
    const isIdle =
      time === undefined || (fields.has('log_heads') && areHeads(fields, time, committee, primitives.hash));
    return { holds: true, epoch: position.epoch, sequence: position.sequence, view, batch: batchDigest, time, isIdle };
  });
};

function timeOf(fields: Fields, batchDigest: Digest, hash: Hash): number | undefined {
  const isNull = fields.get('batch') === null;
  must(
    isNull === (batchDigest === NULL_DIGEST),
    'batch must be null if batch_digest is the digest of the empty batch, and must not be null otherwise',
  );
  if (isNull) return undefined;
  const batch = new Fields(fields.get('batch'), 'batch', ['count', 'time', 'header_path']);
  const [count, time] = [batch.count('count', 1), batch.count('time')];
  must(count <= 0xffff, `batch.count ${String(count)} exceeds the limit of 65535`);
  const path = batch.hashes('header_path', 17);
  const isValid = verifyMerklePath(hash, batchHeaderLeaf(time, count), 0, count + 1, path, digestBytes(batchDigest));
  must(isValid, 'batch: count and time do not match batch_digest (header_path)');
  return time;
}

/**
 * Verifies that the field `log_heads` contains the whole batch, and that every request in it is an audit log head.
 * Throws a CertificateError otherwise. Without this check, a Byzantine member could hide decisions from the audit log
 * by claiming that their batch contains only log heads.
 */
function areHeads(fields: Fields, time: number, { table }: Committee, hash: Hash): boolean {
  const envelopes = fields
    .byteStrings('log_heads', table.batchRequestsMax)
    .map((bytes): Envelope =>
      mustDecode('log_heads', LayoutError, () => decodeEnvelope(hash, bytes, wireLimits(table))),
    );
  const { digest } = createBatch(hash, time as Millis, envelopes);
  must(digest === fields.digest('batch_digest'), 'log_heads do not match the content of the batch');
  must(containsOnlyHeads({ envelopes }), 'log_heads contain a request that is not a log head');
  return true;
}
