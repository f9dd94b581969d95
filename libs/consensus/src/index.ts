export type { Judge } from './judge';
export { Deduplication, type NonceVerdict } from './deduplication';
export { epochToResume, isExecuted, Ledger, type Execution, type LedgerOptions } from './ledger';
export { Pool, type PoolLimits } from './pool';
export {
  NOTHING_RECOVERED,
  type RecoveredState,
  type Address,
  type BindingKind,
  type CommittedBlock,
  type DurableRecord,
  type Effect,
  type LeavingReason,
  type Moment,
  type EnvelopeProgress,
  type FreeKind,
  type PeerState,
  type Phase,
  type Recovered,
  type Replica,
  type ReplicaEvent,
  type ReplicaState,
  type RequestedChange,
  type RunningTimer,
  type SlotProgress,
  type SnapshotProgress,
  type TimerId,
  type WaitingEnvelope,
} from './replica';
export { DEFAULT_REPLICA_CONFIG, heartbeatMaxMs, pacedFor, silenceMaxMs, type ReplicaConfig } from './replica-config';
export { createReplica } from './create-replica';
export type { ReplicaOptions } from './member/member-replica';
export type { ShareAdder } from './member/certifier';
export { ReplayGuard } from './member/replay-guard';
export { handoverOf, lateRefusal, type Handover } from './handover';
export { followsPlan, planNewView, type NewViewPlan } from './pbft/view-change-rules';
export {
  JOIN_PROOF_AGE_MAX,
  Membership,
  type ChangeResult,
  type MembershipOptions,
  type RefusalKind,
} from './membership/membership';
export { highestNonceIn, type KeyVerifier } from './membership/authorities';
export { KNOWN_KEYS_MAX } from './membership/known-keys';
export { faultMargin, whatIf, type FaultMargin } from './membership/fault-margin';
export { weightsByReputation } from './membership/weights';
export {
  OPERATION_KINDS,
  parseOperation,
  type IsolateOperation,
  type JoinOperation,
  type LeaveOperation,
  type Operation,
  type OperationKind,
  type ReleaseOperation,
  type ReputationOperation,
  type RotateOperation,
} from './membership/operation';
export { KeyAgreement, type KeyProgress, type OrderedDealing } from './swarm-key/key-agreement';
export { BALLOT_KEY_SHAPE, SWARM_KEY_SHAPE, type KeyShape } from './swarm-key/key-shape';
export { encodeKeyRequest, partsOf, type DealingPart, type KeyClaim, type KeyRequest } from './swarm-key/key-request';
export {
  encodeBallotRequest,
  parseBallotRequest,
  type BallotRequest,
  type CastRequest,
  type CloseRequest,
  type OpenRequest,
  type TallyRequest,
} from './ballots/ballot-request';
export type { TallyWord } from './ballots/ballot';
export { Ballots, type BallotsOptions, type BallotsView, type BallotTurn, type BallotView } from './ballots/ballots';
export { BALLOT_BOUNDS } from './ballots/bounds';
export { LOGS_MAX, type HeadTurn, type LogHeadsView, type WitnessedHead } from './log-heads';
export { approvalsText, parseApprovalsText } from './membership/approvals-text';
export { isRefusal, type Refusal } from './membership/refusal';
export {
  approve,
  encodeSystemRequest,
  joinProofBytes,
  operationBytes,
  parseSystemRequest,
  provenKey,
  type Approval,
  type JoinClaim,
  type KeySigner,
  type SystemRequest,
} from './membership/system-request';
