import { type SplitView } from '@concordat/gateway';
import { type Problem } from '@concordat/service';
import { type DiagnosticsPort } from './member-port';

/** The explanation of a split for the operator. Anonymous callers may see it. */
export interface SplitReport extends SplitView {
  /** The members of each side with their releases. */
  readonly sidesText: string;
  readonly reason: string;
  readonly help: string;
}

const RUNBOOK = '"Members compute different states" in the operator\'s manual';

const HELP: Readonly<Record<SplitView['kind'], string>> = {
  checkpoint: `Stop the clients, save a snapshot with a correct build, and start a successor; see ${RUNBOOK}.`,
  idle: `Stop the clients, and restart all members with one correct build before the next checkpoint; see ${RUNBOOK}.`,
  blocked: `Restore the members that are down or isolated, whose checkpoints can settle the difference; see ${RUNBOOK}.`,
};

/** Explains how the members' states differ. Returns undefined if they do not. */
export function splitReport(member: DiagnosticsPort): SplitReport | undefined {
  const { split } = member.swarm();
  if (split === undefined) return undefined;
  const named = (node: string): string => `${node} (${member.releases.of(node) ?? 'unknown release'})`;
  const sidesText = split.sides.map((side) => side.map(named).join(', ')).join(' versus ');
  const effect = split.kind === 'idle' ? 'The swarm will stop' : 'This checkpoint has no quorum, so the swarm stops';
  const reason =
    `The members report different states after sequence ${split.sequence}: ${sidesText}. ` +
    `${effect}, and results after sequence ${member.state().stable} may be wrong.`;
  return { ...split, sidesText, reason, help: HELP[split.kind] };
}

/** Reports a split. One faulty member can cause `checkpoint_blocked` while another is down, but never `states_differ`. */
export function splitProblems(member: DiagnosticsPort): Problem[] {
  const report = splitReport(member);
  if (report === undefined) return [];
  const code = report.kind === 'blocked' ? 'checkpoint_blocked' : 'states_differ';
  return [{ code, message: `${report.reason} ${report.help}` }];
}
