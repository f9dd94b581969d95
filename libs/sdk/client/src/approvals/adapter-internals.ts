import { callerIdOf } from '@concordat/shared-state';
import { listShared } from '../actions/shared-reads';
import { hasRun, isUnfinished, isUnstarted, isUnused } from '../actions/ticket-states';
import { mayHaveTicketsBefore } from '../old-keys/old-tickets';
import { checkOptions, checkSurplus } from '../options/check-options';
import { requireResult } from '../tickets/ended-ticket';
import { completed, itemsOr } from '../tickets/lazy-results';
import { resultJson } from '../tickets/result-json';
import { withApprovalSwarm } from './approval-swarm';
import { callingPath } from './function-identity';
import { notifyOnce } from './recent-calls';

/** What the adapters need besides the public API. They are separate bundles, and read it from `requireApproval`. */
export const ADAPTER_INTERNALS = {
  ...{ callerIdOf, hasRun, isUnfinished, isUnstarted, isUnused },
  ...{ listShared, mayHaveTicketsBefore },
  ...{ callingPath, checkOptions, checkSurplus, notifyOnce, withApprovalSwarm },
  ...{ completed, itemsOr, requireResult, resultJson },
};
