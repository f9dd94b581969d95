export { type Attestation, attestedBytes, attesterOf, isAttested, type Question } from './attestation';
export {
  attestedBatch,
  type AttestedBounds,
  attestedHistory,
  type AttestedValue,
  type BoundsQuestion,
  type HistoryQuestion,
  type LogBounds,
  type LogQuestion,
} from './log-attestation';
export { answerBytes, CALLER_COST_MAX, FIRST_CALLS } from './work-limit';
export { type Delegation, delegationBytes } from '@concordat/protocol';
export { type Basis, Callers } from './callers';
export { type Renewal } from './expiry';
export { FAILURE_MESSAGES } from './failures/catalogue';
export { failureMessage, withoutUnsignedMessage, withUnsignedMessage } from './failures/messages';
export { ACCESS_PREFIX, type AccessRecord } from './access-history';
export { type Changes, type Scan, SCAN_BYTES_MAX, WATCHED, type WatchQuestion } from './history';
export { LeaseClock, type Elapsed } from './lease-clock';
export { type Lease } from './leases';
export { BOUNDS, DEFAULT_LIMITS, LIMIT_NAMES, type Limits } from './limits';
export {
  isMemberOperation,
  isRead,
  type NameWith,
  operationEntry,
  operationNames,
  STATE_OPERATIONS,
  type StateRoute,
} from './operations/table';
export { provenEntry, proveKey } from './proven';
export { requestBytesMax, validateRequest, readStateRequest } from './read-request';
export {
  type Comparison,
  encodeStateRequest,
  type OperationName as StateOperationName,
  RELATIONS,
  type StateOperation,
  type StateRequest,
  type Step,
  type Txn,
} from './requests';
export {
  type AtRevision,
  type Change,
  type Claim,
  type Entry,
  fail,
  type Failure,
  FAILURES,
  isFailure,
  type LockState,
  type Outcomes,
  type Result,
  type StepResult,
} from './results';
export { type Scope } from './scopes/scope';
export { scopeRefusal, watchRefusal } from './scopes/scope-refusal';
export { SharedState } from './shared-state';
export type { ReadOperation, StateView } from './state-view';
export { type InitialState, revisionAfter, successorState } from './successor-state';
export { argumentsDigest, canonicalArguments, resultDigest } from './tickets/arguments';
export { COST_RULE, POLICY_DEFAULTS, REMEMBER_MS, TICKET_BOUNDS } from './tickets/bounds';
export { amountText, ruleFor } from './tickets/cost-terms';
export { fullestBudgets } from './tickets/fullest';
export {
  type EarlierRejection,
  type EarlierRejections,
  NOT_SEARCHED,
  rejectionsAmong,
  rejectionsField,
  rejectionsQuestion,
} from './tickets/rejections';
export { splitArguments } from './tickets/split-arguments';
export {
  type Ask,
  type ListTickets,
  type TicketFilter,
  type TicketOperation,
  type TicketOutcomes,
  type UploadArguments,
} from './tickets/requests';
export { type TicketView } from './tickets/ticket-handler';
export {
  type Approver,
  ENDS,
  type CostTerms,
  type CostTier,
  type CostUnit,
  type End,
  type Halt,
  HALT_SCOPES,
  type HaltScope,
  isFinal,
  type Policy,
  type PolicyTerms,
  RULES,
  type Ticket,
  TICKET_STATES,
  type TicketBudget,
  type TicketState,
  type TicketVote,
} from './tickets/types';
export { confirmationBytes, isConfirmed } from './epoch-confirmation';
export { changeId, signApproval, type SigningKey, signWithdrawal, type SwarmIdentity } from './changes/signing';
export {
  type AppliedChange,
  CHANGE_BOUNDS,
  type ChangeApproval,
  type ChangeDraft,
  type ChangeProgress,
  type ChangeSigner,
  type ChangeWithdrawal,
  isTableChange,
  type OperatorChange,
  type PendingChange,
  type PlainOperation,
  type StateChange,
} from './changes/types';
export { type ReadResponse, verifyReadResponse } from './reads/acceptance';
export {
  createReadQuestion,
  isUnorderedRead,
  READ_BOUNDS,
  readerField,
  type ReadQuestion,
  type UnorderedRead,
} from './reads/question';
export { createReadGate, type ReadingReplica } from './reads/read-gate';
export { type OwnStatement, ReadRound, type RoundStep } from './reads/read-round';
export { type ReadBasis, type ReadStatement, statementBytes, statementContent } from './reads/statement';
export {
  type Acknowledgement,
  acknowledgementBytes,
  isAcknowledged,
  isRenewalQuorum,
  verifyAcknowledgement,
} from './keep-alive/acknowledgement';
export {
  type KeepAlive,
  keepAliveDigest,
  ROUND_BOUNDS,
  signKeepAlive,
  type VerifiedKeepAlive,
  verifyKeepAlive,
} from './keep-alive/keep-alive';
export { LeaseVoter, type VoterInput } from './keep-alive/lease-voter';
export { electorateFor, suffice, tally } from './tickets/tally';
export {
  admissionBytes,
  admittedId,
  clientStatus,
  currentKeyId,
  fullName,
  replacementBytes,
  withoutDeviceNumber,
} from './clients/client-record';
export { EXPIRY_NOTICE_DAYS, expiresSoon } from './clients/expiry-notice';
export {
  type AccessRules,
  type AdmitClient,
  type AdmittedClient,
  CLIENT_BOUNDS,
  CLIENT_ROLES,
  type ClientOperation,
  type ClientOutcomes,
  type ClientRole,
  type ClientStatus,
  type Freed,
  type Holdings,
  POOL,
  type Quota,
  QUOTA_NAMES,
  type QuotaReport,
  type ReplaceClientKey,
  type Resource,
  type SetAccess,
  type SetShare,
  type Share,
  SHARE_NAMES,
  type TicketForecast,
  type InvitedAdmission,
  type Invitee,
} from './clients/types';
export { callerIdOf, NO_DIGEST, partialTicket } from './tickets/partial';
export { similarTo } from './tickets/similar-arguments';
export { RECORD_BYTES } from './retention/key-records';
export { validatePolicy } from './tickets/policies';
export { canBeGranted, possibleVoters, unmetRules, unusableKeys } from './tickets/satisfiable';
export { TicketsOfKey } from './tickets/tickets-of-key';
export { defaultPoolShare } from './clients/shares';
export { limitingHolder, shareUse, sharesOfMembers } from './clients/share-use';
export { policyWithDefaults, rememberMsOf, withRememberMs } from './tickets/policy-defaults';
export { omissionMessage, weakeningOmissions } from './tickets/policy-omissions';
export { missingCost, repeatsTicket } from './tickets/required-cost';
export { assertionProblem } from './passkeys/assertion';
export { voteChallenge } from './passkeys/challenge';
export { passkeyScheme } from './passkeys/signatures';
export { enrolmentCode, isPasskeyOrigin, matchesEnrolmentCode, passkeyId, relyingPartyOf } from './passkeys/identity';
export {
  PASSKEY_ALGORITHMS,
  type PasskeyAlgorithm,
  type PasskeyAssertion,
  type PasskeyCredential,
  type PasskeyVote,
  type SignedVote,
} from './passkeys/types';
export { approverWithKey, belongsTo, keysOf } from './tickets/approver-keys';
export { recordedChange, recordedRequest } from './applications/recorded-request';
export { type AppEntry, isAppEntry, planRestore, type RestorePlan } from './applications/restore-pages';
export {
  type AppIdentity,
  type AppResult,
  type CodeRequest,
  type RunObserver,
  runsCode,
  SandboxFailure,
} from './applications/run-observer';
export { roundedNumberProblem } from './applications/rounded-numbers';
export { CallStore, type CommittedData } from './applications/call-store';
export {
  defaultSandbox,
  type LogListener,
  type Metered,
  type Program,
  type Sandbox,
  type SandboxCall,
  type SandboxStore,
  StoreRefusal,
} from './applications/sandbox';
export {
  APP_BOUNDS,
  APP_KEYS,
  type AppClients,
  type AppDetails,
  appPrefix,
  type AppSummary,
  type DeployApp,
  FUNCTION_NAME,
  type RestorePage,
  type RollbackApp,
  type SandboxVersion,
} from './applications/types';
export { simpleCopy } from './simple-copy';
