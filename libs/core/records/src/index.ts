export { crc32c } from './crc32c';
export {
  decodeGroup,
  decodeGroupHeader,
  encodeGroup,
  GROUP_HEADER_BYTES,
  RECORD_OVERHEAD_BYTES,
  type GroupHeader,
  type GroupPosition,
  type GroupRole,
  type LogRecord,
} from './group';
export { salvageSegment, scanSegment, type SegmentScan } from './scan';
export { decodeDecision, DURATION_UNKNOWN, encodeDecision, type DecisionRecord } from './decision-record';
export { encodeDurableRecord, encodeVoteLogEntry, type VoteLogEntry } from './durable';
export { recoverPageRoots, recoverPrunableSequence, RecoveryError } from './durable-recovery';
export { recoverLog, type RecoveredLog, type RecoverLogOptions } from './recover-log';
