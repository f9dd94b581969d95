export { type Patience } from './timers';
export { DEFAULT_HOST_CONFIG, type GroupCommitMode, type HostConfig } from './config';
export { HostStoppedError, type HaltCode, type HaltReason } from './halt';
export type {
  ClockPort,
  DecisionsPort,
  HostObserver,
  Lane,
  NetworkPort,
  OpenPort,
  SealPort,
  SlotVoteKind,
  SuppliedDecision,
  VoteLogPort,
} from './ports';
export type { HostState, ReplicaHostOptions } from './options';
export { ReplicaHost } from './replica-host';
export { elapsedMs, systemClock } from './system-clock';
