import type { DurableRecord } from '@concordat/consensus';
import { encodeEvidence } from '@concordat/evidence';
import {
  encodeEpochTable,
  encodeMessage,
  writeCheckpointCertificate,
  sharedBatchBytes,
  Writer,
  writePreparedCertificate,
  type MessageKind,
  type Signed,
} from '@concordat/protocol';
import type { LogRecord } from './group';

/**
 * The kinds of vote log records, with their codes in `LogRecord.kind`. A code must never be reused for another meaning.
 */
export const DURABLE_KINDS = {
  vote: 1,
  batch: 2,
  prepared: 3,
  newView: 4,
  state: 5,
  stable: 6,
  evidence: 7,
  epoch: 8,
  proposal: 9,
  lock: 10,
  abstention: 11,
  reservation: 12,
} as const;
/** The name of a kind in DURABLE_KINDS. */
export type DurableKind = keyof typeof DURABLE_KINDS;

/** The kinds of votes that belong to a sequence. The other kinds apply to a whole view. */
const SLOT_VOTES: ReadonlySet<MessageKind> = new Set([
  'prePrepare',
  'prepare',
  'commit',
  'checkpoint',
  'proposal',
  'vote',
]);

/** An entry of the vote log: a vote that this member signed, or a record on which votes depend. */
export type VoteLogEntry = DurableRecord | { readonly kind: 'vote'; readonly message: Signed };

/** Encodes an entry as a vote log record. */
export const encodeVoteLogEntry = (entry: VoteLogEntry): LogRecord =>
  entry.kind === 'vote' ? encodeOwnVote(entry.message) : encodeDurableRecord(entry);

/**
 * Encodes a vote that this member signed. The whole message is stored, so that the same bytes can be resent after a
 * restart (Spec §6.2).
 */
export function encodeOwnVote(message: Signed): LogRecord {
  const sequence = SLOT_VOTES.has(message.kind) ? message.sequence : 0;
  return { kind: DURABLE_KINDS.vote, sequence, payload: encodeMessage(message) };
}

/**
 * Encodes a record other than a vote. The log uses the result's `sequence` to determine which files a stable checkpoint
 * makes obsolete. `sequence` is 0 for records that stay relevant after a checkpoint; those are copied to the start of
 * each new log file.
 */
export function encodeDurableRecord(record: DurableRecord): LogRecord {
  switch (record.kind) {
    case 'batch':
      return { kind: DURABLE_KINDS.batch, sequence: record.sequence, payload: sharedBatchBytes(record.batch) };
    case 'prepared': {
      const writer = new Writer(512);
      writePreparedCertificate(writer, record.certificate);
      return { kind: DURABLE_KINDS.prepared, sequence: record.certificate.sequence, payload: writer.bytes() };
    }
    case 'proposal': {
      const { message } = record;
      return { kind: DURABLE_KINDS.proposal, sequence: message.sequence, payload: encodeMessage(message) };
    }
    case 'abstention':
    case 'reservation': {
      const payload = new Writer(16).u64(record.epoch).u64(record.through).bytes();
      return { kind: DURABLE_KINDS[record.kind], sequence: 0, payload };
    }
    case 'lock': {
      const { view, digest } = record.locked;
      return {
        kind: DURABLE_KINDS.lock,
        sequence: 0,
        payload: new Writer(48).u64(record.epoch).u64(view).digest(digest).bytes(),
      };
    }
    case 'newView':
      return { kind: DURABLE_KINDS.newView, sequence: 0, payload: encodeMessage(record.message) };
    case 'state': {
      const payload = new Writer(8 + record.state.length).u64(record.sequence).raw(record.state).bytes();
      return { kind: DURABLE_KINDS.state, sequence: 0, payload };
    }
    case 'stable': {
      const writer = new Writer(512);
      writeCheckpointCertificate(writer, record.certificate);
      return { kind: DURABLE_KINDS.stable, sequence: 0, payload: writer.bytes() };
    }
    case 'epoch': {
      const writer = new Writer(1024).long(encodeEpochTable(record.change.table));
      writeCheckpointCertificate(writer, record.change.certificate);
      return { kind: DURABLE_KINDS.epoch, sequence: 0, payload: writer.bytes() };
    }
    case 'evidence':
      return { kind: DURABLE_KINDS.evidence, sequence: 0, payload: encodeEvidence(record.evidence) };
  }
}
