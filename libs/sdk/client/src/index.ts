// The public API of `@concordat/client` in Node.js.
export * from './client-exports';

// Connecting and deciding
export type { AnswerOf, CallName, ErrorCode, RequestOf } from '@concordat/api';
export { decisionText } from './decisions/decision-certificate';
export type { DecisionCertificate } from './decisions/decision-format';
export type { MemberEndpoint } from './swarm/links/create-http-link';
export { connect, type ConnectOptions } from './swarm/connect';

// Protecting a function
export { type EffectContext, withTicket, type TicketedCall, type WithTicketOptions } from './tickets/with-ticket';
export type { TicketedResult } from './tickets/types';
export type { PerCall, RequireApprovalOptions } from './approvals/approval-options';
export { type ProtectedFunction, requireApproval } from './approvals/require-approval';

// Stores, in which an executor records its runs. A store of your own also needs `storedGrant` and `STALE_FENCE`.
export { fileStore } from './tickets/file-store';
export { type PostgresConnection, postgresStore } from './tickets/postgres-store';
export { type SqliteDatabase, sqliteStore } from './tickets/sqlite-store';
export { storedGrant, type StoreWaitOptions } from './tickets/store-access';
export {
  EffectError,
  type StoredOutcome,
  STALE_FENCE,
  type StoredGrant,
  type TicketStore,
} from './tickets/ticket-store';
export { type TicketTable, transactionStore } from './tickets/transaction-store';

// Administration
export { changeRequest, type ChangeRequest } from './epochs/change-request';
export {
  getSwarmSecurityStatus,
  type SecurityEvent,
  type SwarmSecurityStatus,
  type SwarmThreatLevel,
} from './protection/security-status';
export { askMembers, type Ask, type AskOptions } from './ask-members';
export type { CertifiedState, Succession, SuccessionProof } from './epochs/succession';
