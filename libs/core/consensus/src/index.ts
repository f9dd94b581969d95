export { ExecutionFailure } from './execution-failure';
export { Ledger } from './ledger';
export type { Module, ModuleContext, RequestOutcome } from './modules/module';
export { resultsOf, type EnvelopeResults } from './modules/results';
export { epochToResume, sharedRootOf, stateTreeOf } from './state-layout';
export {
  NOTHING_RECOVERED,
  type RecoveredState,
  type Address,
  type BindingKind,
  type CommittedBlock,
  type DurableRecord,
  type Effect,
  type LeavingReason,
  type EnvelopeProgress,
  type StableState,
  type StateSplit,
  type PeerState,
  type Phase,
  type Recovered,
  type Replica,
  type ReplicaEvent,
  type ReplicaState,
  type RequestedChange,
  type TimerId,
} from './replica';
export {
  DEFAULT_REPLICA_CONFIG,
  heartbeatMaxMs,
  pacedFor,
  QUIET_AFTER_MS,
  silenceMaxMs,
  type ReplicaConfig,
} from './replica-config';
export { createReplica } from './create-replica';
export type { ReplicaOptions } from './member/replica-options';
export { ReplayFilter } from './member/replay-filter';
export { handoverOf, lateRefusal } from './handover';
export { followsPlan, planNewView } from './pbft/view-change-rules';
export { Membership } from './membership/membership';
export { highestNonceIn } from './membership/authorities';
export { changedTable } from './membership/change';
export {
  affectsVoters,
  checkQuorumAfter,
  quorumWarning,
  tableAfterChange,
  type NodeReport,
  type QuorumCheck,
} from './membership/quorum-check';
export { faultMargin, whatIf, type FaultMargin } from './membership/fault-margin';
export { weightsByReputation } from './membership/weights';
