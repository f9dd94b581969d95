import type { NamedKey } from '@concordat/protocol';
import type { AppliedChange, OperatorChange, PendingChange } from '@concordat/shared-state';
import { cellText, inSignedOrder, renderFields, shortened } from '@concordat/tooling';

const SUMMARY_LENGTH_MAX = 60;
/** The latest time that a Date can represent. */
const DATE_MS_MAX = 8.64e15;

export const timeText = (ms: number): string => new Date(Math.min(ms, DATE_MS_MAX)).toISOString();

/** Describes a change in one line. `operators` supplies the names of removed keys. */
export function summaryOf(change: OperatorChange, operators: readonly NamedKey[]): string {
  switch (change.kind) {
    case 'together':
      return change.changes.map((step) => summaryOf(step, operators)).join(', ');
    case 'operators':
      return [
        ...(change.remove ?? []).map(
          (key) => `remove operator ${operators.find((each) => each.key === key)?.name ?? key}`,
        ),
        ...(change.add ?? []).map(({ name }) => `add operator ${name}`),
        ...(change.threshold === undefined ? [] : [`set the threshold to ${change.threshold}`]),
      ].join(', ');
    case 'state': {
      const { op, name, key, prefix, ticket, lease, scope } = change.request;
      const item = name ?? key ?? prefix ?? ticket ?? lease ?? scope;
      return item === undefined ? op : `${op} ${shortened(cellText(item), SUMMARY_LENGTH_MAX)}`;
    }
    case 'override':
      return `override ${shortened(cellText(change.command), SUMMARY_LENGTH_MAX)}`;
    default:
      return `${change.kind} ${change.node_id}${'f' in change ? ` and set f to ${change.f}` : ''}`;
  }
}

/** Returns every field of a change. Escapes the characters that could hide or reorder text in a terminal. */
export const fullText = (change: OperatorChange): string => inSignedOrder(JSON.stringify(change, null, 2));

/** Describes a pending change and its approvals. */
export const pendingText = (
  { id, change, threshold, approvals, missing }: PendingChange,
  operators: readonly NamedKey[],
): string =>
  renderFields([
    ['change', id],
    ['summary', summaryOf(change, operators)],
    ['operators needed', threshold],
    ...approvals.map(
      ({ name, role, expires_at: at }) => ['approved by', `${role} ${name}, expires ${timeText(at)}`] as const,
    ),
    ['missing', missing.map(({ name, role }) => (role === 'member' ? `member ${name}` : name))],
  ]);

export const appliedText = ({ id, time, role, approvers }: AppliedChange): string =>
  `change ${id} was applied at ${timeText(time)}, approved by the ${role}s ${approvers.join(', ')}`;
