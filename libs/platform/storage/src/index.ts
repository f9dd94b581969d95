export { AuditLogFiles } from './audit-log/audit-log-files';
export { RECENT_RECEIPTS } from './audit-log/log-archive';
export {
  endImport,
  hasLogFiles,
  isImported,
  isLogFolder,
  OtherLog,
  restoreAuditLog,
  type Restored,
} from './audit-log/restore';
export { type StoredEntry } from './audit-log/log-index';
export { readLogKey } from './audit-log/log-key';
export { LogDamage } from './audit-log/log-segment';
export { DataFolder, type DataFolderOptions } from './data-folder';
export { DecisionStore } from './decisions/decision-store';
export { BufferFull, FolderInUse, StorageCorruption, StorageFailure } from './errors';
export type { Gap } from './decisions/gaps';
export { type FolderUsage, measureFolder, trimDiagnosticLogs } from './folder-usage';
export { loadLevelBinding } from './level';
export { LeaseTimesFile } from './counters/lease-times';
export type { MessageNumbers } from './counters/message-numbers';
export { countBlock, type DecisionStatistics, StatisticsCounter } from './statistics';
export { VoteLog } from './vote-log/vote-log';
export { PageStore } from './pages/page-store';
export { prunePages } from './pages/prune-pages';
export { pruneDecisions, type Pruned } from './prune';
