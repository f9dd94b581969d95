import { callerIdOf } from '../actions/purpose';
import { hasRun, isUnfinished, isUnstarted, isUnused } from '../actions/ticket-states';
import { completed, itemsOr } from '../tickets/lazy-results';
import { resultJson } from '../tickets/result-json';
import { withApprovalSwarm } from './approval-swarm';
import { callingPath } from './function-identity';
import { notifyOnce } from './recent-calls';

/** What the adapters need besides the public API. They are separate bundles, and read it from `requireApproval`. */
export const ADAPTER_INTERNALS = {
  ...{ callerIdOf, hasRun, isUnfinished, isUnstarted, isUnused },
  ...{ callingPath, notifyOnce, withApprovalSwarm },
  ...{ completed, itemsOr, resultJson },
};
