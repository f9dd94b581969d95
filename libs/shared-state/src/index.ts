export { type Attestation, attestedBytes, attesterOf, isAttested, type Question } from './attestation';
export { answerBytes } from './budget';
export { type Basis, delegationBytes } from './callers';
export { type Changes, type Scan, SCAN_BYTES_MAX, type WatchQuestion } from './history';
export { LeaseClock } from './lease-clock';
export { type Lease } from './leases';
export { BOUNDS, DEFAULT_LIMITS, LIMIT_NAMES, type Limits } from './limits';
export { type Namespace } from './namespaces';
export { provenEntry, proveKey } from './proven';
export { faultOfRequest, readStateRequest } from './read-request';
export {
  type Comparison,
  type Delegation,
  encodeStateRequest,
  isRead,
  type OperationName as StateOperationName,
  RELATIONS,
  type Renewal,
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
  type Failure,
  FAILURES,
  isFailure,
  type LockState,
  type Outcomes,
  type Result,
  type StepResult,
} from './results';
export { readSharedRoot, SharedState, type StateView, type Usage } from './shared-state';
