/* The exports that the client has both in Node.js (index.ts) and in browsers (browser-client.ts). */

// Errors
export { RefusedRequest } from './ask-members';
export {
  NotDecidedError,
  NotSentError,
  SwarmError,
  UnknownOutcomeError,
  UnprovenError,
  UnreachableError,
} from './swarm/errors';
export { StateError, type StateErrorCode } from './state/state-error';

// Decisions and ballots
export { JsonText } from '@concordat/protocol';
export { type BallotOptions, type SwarmBallots } from './swarm/ballots';
export { type LiveFrame } from './swarm/live-frames';
export type { Decision, ProposeOptions } from './swarm/proposals';
export { SwarmClient } from './swarm/swarm-client';
export type { WatchedBatch } from './swarm/watched-batch';

// Keys and locks
export type { Change, Claim, Comparison, Entry, Limits, LockState, Step, StepResult } from '@concordat/shared-state';
export { type SwarmState } from './state/swarm-state';
export type {
  CallOptions,
  GetOptions,
  HeldLease,
  HeldLock,
  KeyAnswer,
  ListAnswer,
  ListOptions,
  LockOptions,
  PutOptions,
  Transaction,
  TransactionAnswer,
  WatchOptions,
} from './state/types';

// Tickets
export type {
  Approver,
  CostTerms,
  CostTier,
  CostUnit,
  EarlierRejection,
  EarlierRejections,
  Halt,
  Policy,
  PolicyTerms,
  Ticket,
  TicketBudget,
  TicketFilter,
  TicketState,
  TicketVote,
} from '@concordat/shared-state';
export { actionDigest } from './tickets/action-digest';
export type { SwarmTickets } from './tickets/swarm-tickets';
export type {
  HaltTarget,
  SetPolicyOptions,
  AwaitApprovalOptions,
  TicketRequest,
  TicketChange,
  TicketAction,
  TicketEnd,
  TicketStart,
  EqualTickets,
  EqualTicketsOptions,
  FindTicketOptions,
  TicketWaitOptions,
  TicketWatchOptions,
} from './tickets/types';
export { type TicketId, ticketLink } from './tickets/ticket-id';

// Administration
export type {
  AppliedChange,
  ChangeApproval,
  ChangeDraft,
  ChangeProgress,
  ChangeSigner,
  ChangeWithdrawal,
  OperatorChange,
  PendingChange,
} from '@concordat/shared-state';
export type { ApprovalOutcome } from './changes/approvals';
export type { ApprovalOptions, ChangeList, ForceOptions, SwarmChanges, WatchedChange } from './changes/swarm-changes';
export type { AccessRules, AdmittedClient, ClientRole, Freed, Quota, QuotaReport } from '@concordat/shared-state';
export { admissionBytes, POOL } from '@concordat/shared-state';
export type { NewClientKey, SwarmClients } from './clients/swarm-clients';

// Applications
export type { AppClients, AppDetails, AppSummary } from '@concordat/shared-state';
export { MemoryAppStore } from './apps/memory-app-store';
export type { SwarmApps } from './apps/swarm-apps';
export type { AppChange, AppModule, AppStore, CallContext, DeployOptions, QueryContext, SwarmApp } from './apps/types';
