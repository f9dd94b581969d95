import { isOverdue } from '@concordat/gateway';
import { type Problem } from '@concordat/service';
import { type DiagnosticsPort } from './member-port';
import { ownView } from './unready';

/** Returns how far log time is ahead of the clock, or 0 within the distance that members vote for (Spec §3.7, §6.3). */
export function logTimeAheadMs(member: DiagnosticsPort): number {
  // If only this member's clock is behind, log time still advances.
  const clock = member.clock() - (ownView(member.swarm(), member.nodeId)?.clockAheadMs ?? 0);
  const aheadMs = member.state().logTime - clock;
  return aheadMs > 2 * member.committee.table.logTimeBoundMs ? aheadMs : 0;
}

/**
 * Reports requests that wait too long, and log time that stands still. Both make a member `degraded`. They affect all
 * members at once, so they must not change readiness.
 */
export function timeProblems(member: DiagnosticsPort): Problem[] {
  const problems: Problem[] = [];
  if (isOverdue(member.oldestWait()))
    problems.push({
      code: 'slow_progress',
      message:
        'the oldest request has waited too long for a decision: see `concordat status` and `concordat proposal why`',
    });
  if (logTimeAheadMs(member) > 0)
    problems.push({
      code: 'log_time_ahead',
      message: `log time is ${new Date(member.state().logTime).toISOString()}, which is ahead of the clock, so budget windows, receipts and client records do not expire: check the clock, and follow the runbook of the alert LogTimeAhead`,
    });
  return problems;
}
