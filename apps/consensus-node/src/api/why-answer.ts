import { type AnswerOf } from '@concordat/api';
import {
  type AwaitedTimer,
  type Found,
  type PrunedRequest,
  type Why,
  whySettled,
  whyWaiting,
} from '@concordat/gateway';
import { millis } from '@concordat/protocol';
import { type DiagnosticsPort, type TimePort } from '../member/member-port';
import { splitReport } from '../member/split-report';

const timerAnswer = (
  { timer, startedAt, lengthMs, runsOutInMs, isOwn }: AwaitedTimer,
  member: TimePort,
): AnswerOf<'explain_proposal'>['timer'] => ({
  timer,
  started_at: new Date(member.clock() - (member.monotonicMs() - startedAt)).toISOString(),
  length_ms: lengthMs,
  runs_out_in_ms: runsOutInMs,
  is_own: isOwn,
});

function whyOf(found: Exclude<Found, PrunedRequest>, member: DiagnosticsPort): Why {
  if (found.status !== 'active') return whySettled(found, member.epochs.at(found.block.certificate.sequence));
  const { envelopeId, requestIndex, progress } = found;
  const { committee, self } = member;
  const expiresAt = member.waitingEnvelope(envelopeId)?.requests[requestIndex]?.expiresAt;
  const [state, swarm, now, at] = [
    member.state(),
    member.swarm(),
    member.now(),
    millis(Math.floor(member.monotonicMs())),
  ];
  const failedViews = member.views().failedSinceDecision;
  return whyWaiting({
    envelope: envelopeId,
    progress,
    expiresAt,
    state,
    swarm,
    committee,
    self,
    now,
    at,
    failedViews,
    oldestWait: member.oldestWait(),
  });
}

/** Names a split first, also for a decided proposal whose result no stable checkpoint covers. */
function withSplit(why: Why, member: DiagnosticsPort): Why {
  const report = splitReport(member);
  if (report === undefined || (why.status !== 'active' && (why.sequence ?? 0) <= member.state().stable)) return why;
  // The usual advice, such as to wait or to propose again, does not help.
  return { ...why, reasons: [report.reason, ...why.reasons], whatWouldHelp: [report.help] };
}

/** Builds the response of `explain_proposal` from this member's state. */
export function whyAnswer(found: Exclude<Found, PrunedRequest>, member: DiagnosticsPort): AnswerOf<'explain_proposal'> {
  const why = withSplit(whyOf(found, member), member);
  return {
    proposal_id: found.proposalId,
    status: why.status,
    phase: why.phase,
    view: why.view,
    leader: why.leader ?? '',
    sequence: why.sequence ?? null,
    have: why.have,
    need: why.need,
    missing: why.missing.map(({ nodeId, state, why: reason }) => ({ node_id: nodeId, state, why: reason })),
    links_down: why.linksDown,
    timer: why.timer === undefined ? null : timerAnswer(why.timer, member),
    reasons: why.reasons,
    what_would_help: why.whatWouldHelp,
  };
}
