export { DEFAULT_HOST_CONFIG, type GroupCommitMode, type HostConfig } from './config';
export { HostStoppedError, type HaltCode, type HaltReason } from './halt';
export type { Answer } from './inbox';
export type {
  ClockPort,
  DecisionsPort,
  Done,
  EpochRuntime,
  EpochRuntimeView,
  EpochStart,
  HostObserver,
  HostOptions,
  Lane,
  NetworkPort,
  Patience,
  Sized,
  SlotVoteKind,
  StoredDecision,
  VoteLogPort,
} from './ports';
export { recoverMember } from './recovery';
export { ReplicaHost, type HostState } from './replica-host';
