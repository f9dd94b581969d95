export { colluders } from './adversaries/collusion';
export { Cluster, START } from './world/cluster';
export { findAnomaly } from './linearizability/check';
export type { KeyAnswer, KeyCall, KeyOperation } from './linearizability/history';
export { RandomCalls } from './linearizability/random-calls';
export { CALM, optionsOf } from './schedules/options';
export { quickHash } from './keys/quick-hash';
export { Random } from './random';
export { runSchedule, type ScheduleResult } from './schedules/run-schedule';
export {
  STRATEGIES_OF,
  type Fault,
  type Liar,
  type NetworkRule,
  type ScheduleOptions,
  type Strategy,
} from './schedules/schedule';
export { shrinkSchedule } from './schedules/shrink';
export { settle } from './schedules/settle';
export type { Violation } from './verdict';
export type { Checker } from './watch';
export { Workload } from './schedules/workload';
export { COUNTED_FAULTS, FaultCoverage, whyImpossible } from './schedules/fault-coverage';
export { PROTOCOL_STEPS, STEPS_OF, type ProtocolStep } from './schedules/protocol-steps';
export { type Cryptography } from './keys/key-scheme';
export { runCanary, type CanaryResult } from './schedules/canary';
export {
  addSwept,
  cryptographyOf,
  nothingSwept,
  runSweep,
  type SweepFailure,
  type SweepFigures,
  type SweepResult,
} from './schedules/sweep';
export { type StateSwept } from './state/reach';
export {
  isMixed,
  MIXABLE_WORKLOADS,
  withWriter,
  WORKLOADS,
  workloadsOf,
  type Clients,
  type WorkloadCounts,
} from './workloads/table';
export { type Fit } from './messages/fit';
export { MESSAGE_SIZES, measureMessages, messageFit, type MessageCost } from './messages/measure';
