import { BATCH_OVERHEAD_BYTES } from './log/batch';
import { UNDECIDED_MAX } from './certificates/certificates';
import { BLS_SIGNATURE_BYTES, SIGNATURE_BYTES, type EpochTable } from './epochs/epoch-table';
import { encodeEpochTable } from './epochs/epoch-table-codec';
import type { Sequence } from './ids';
import { memberSetBytes } from './epochs/member-set';
import { FETCH_ITEMS_MAX, SLOTS_IN_STATUS_MAX, WAITING_IN_STATUS_MAX } from './messages/messages';
import { STATE_CHUNK_BYTES } from './messages/state-chunks';
import { CHUNK_PATH_MAX, HEADER_BYTES, type WireLimits } from './messages/wire-limits';
import { DEPLOY_REQUEST_BYTES_MAX, STATE_REQUEST_BYTES_MAX } from './log/request';
import { hadFeature } from './protocol-version';

/** Returns the size of the largest request in the category `state` that members decode (Spec §9.2). */
export const stateBytesMaxOf = (table: EpochTable): number =>
  hadFeature(table, 'largeCode') ? DEPLOY_REQUEST_BYTES_MAX : STATE_REQUEST_BYTES_MAX;

/**
 * Returns the size limits of all messages under a member table (Spec §11). The broker's maximum payload must be at
 * least `messageBytesMax`.
 */
export function wireLimits(table: EpochTable): WireLimits {
  const n = table.members.length;
  const signature = SIGNATURE_BYTES[table.signatureScheme];
  const listed = 2 + n * (4 + signature);
  const aggregated = table.certificateForm === 'bls-aggregate';
  const signatures = aggregated ? 2 + memberSetBytes(n) + BLS_SIGNATURE_BYTES : listed;
  const head = HEADER_BYTES + 2 + signature;
  const chained = table.engine === 'hotstuff';
  const commitCertificate = 8 + 8 + 32 + signatures + (chained ? 8 + 32 + 2 + UNDECIDED_MAX * 40 : 0);
  // A view proof: a flag byte, a quorum certificate and a timeout certificate.
  const viewProof = 1 + (8 + 8 + 32 + signatures) + (8 + 2 + n * (2 + 40 + 2 + signature));
  // This size allows for n PREPARE signatures, but a prepared certificate has at most n - 1, because the leader sends
  // no PREPARE. A VIEW-CHANGE may also report the sender's last vote at the same sequence, and the unused space is
  // enough for that vote.
  const preparedCertificate = 8 + 8 + 32 + 2 + signature + listed;
  const checkpointCertificate = 8 + 32 + 8 + 32 + signatures;
  const statusLists = 2 + SLOTS_IN_STATUS_MAX * 9 + 2 + WAITING_IN_STATUS_MAX * 32 + 2 + n * 10;
  const messageBytesMax = Math.max(
    head + table.batchBytesMax + commitCertificate,
    ...(chained
      ? [head + table.batchBytesMax + 8 + 32 + 32 + viewProof]
      : [
          head + 1 + checkpointCertificate + 4 + table.windowSize * preparedCertificate,
          head + 2 + n * 34 + 4 + table.windowSize * (8 + 32 + 2 + signature),
        ]),
    head + 8 + 64 + 3 * (2 + FETCH_ITEMS_MAX * 32) + 16 + 14,
    head + checkpointCertificate + 8 + 32,
    head + 4 + 4 + STATE_CHUNK_BYTES + 1 + CHUNK_PATH_MAX * 32,
    head + 4 + encodeEpochTable(table).length + checkpointCertificate,
    head + 4 * 8 + 32 + statusLists + memberSetBytes(n) + 2,
  );
  return {
    requestsMax: table.batchRequestsMax,
    envelopeBytesMax: table.batchBytesMax - BATCH_OVERHEAD_BYTES.batch - BATCH_OVERHEAD_BYTES.envelope,
    stateBytesMax: stateBytesMaxOf(table),
    batchBytesMax: table.batchBytesMax,
    membersMax: n,
    signatureBytesMax: signature,
    chained,
    windowSize: table.windowSize,
    baseSequence: table.baseSequence,
    messageBytesMax,
  };
}

/**
 * Returns size limits that accept a message under any of the member tables, so that a lagging node can decode messages
 * from later epochs.
 */
export function widestLimits(tables: readonly EpochTable[]): WireLimits {
  const all = tables.map(wireLimits);
  const most = (bound: Exclude<keyof WireLimits, 'chained' | 'stateBytesMax'>): number =>
    Math.max(...all.map((limits) => limits[bound]));
  return {
    requestsMax: most('requestsMax'),
    envelopeBytesMax: most('envelopeBytesMax'),
    stateBytesMax: Math.max(...tables.map(stateBytesMaxOf)),
    batchBytesMax: most('batchBytesMax'),
    membersMax: most('membersMax'),
    signatureBytesMax: most('signatureBytesMax'),
    chained: tables.some((table) => table.engine === 'hotstuff'),
    windowSize: most('windowSize'),
    baseSequence: Math.min(...all.map((limits) => limits.baseSequence)) as Sequence,
    messageBytesMax: most('messageBytesMax'),
  };
}
