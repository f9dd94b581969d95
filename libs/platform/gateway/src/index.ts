export { ClientSweeper, type SweeperPorts } from './client-sweeper';
export { describeClockOffset, clocksApart } from './clocks';
export type { Connectivity, Link } from './connectivity';
export { DecidedTotals } from './decided-totals';
export { packLimits } from './envelope-packer';
export { Gateway, type AcceptedProposal, type GatewayPorts, type Proposal } from './gateway';
export { readHistory } from './history';
export { viewSwarm, type LivenessOptions, type MemberState, type MemberView, type SwarmView } from './liveness';
export {
  ProposalLookup,
  proposerOf,
  settledRequest,
  statusOf,
  type ActiveRequest,
  type DecisionsView,
  type Found,
  type PrunedRequest,
  type SettledRequest,
} from './lookup';
export type { SplitView } from './split';
export { explainClockError } from './why/clock-error';
export { whySettled, whyWaiting, type AwaitedTimer, type Why } from './why/why';
export { Proposals, type ExecutedEnvelope, type Submission } from './proposals';
export { isOverdue, oldestWait, type OldestWait } from './oldest-wait';
