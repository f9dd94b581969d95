import { type TicketNote } from '@concordat/audit-log';
import { type WatchedChange } from '@concordat/client';
import { type Change, operationNames, type OperatorChange } from '@concordat/shared-state';

/** The requests that can contain stored values, results or reasons, which not every reader of the log may see. */
const WITH_USER_DATA = new Set(operationNames(({ hasUserData }) => hasUserData === true));
const NAMING_FIELDS = new Set(['op', 'key', 'ticket', 'early']);

function withoutUserData(change: OperatorChange): Record<string, unknown> {
  if (change.kind !== 'state' || !WITH_USER_DATA.has(change.request.op)) return { ...change };
  const fields = Object.entries(change.request).filter(([name]) => NAMING_FIELDS.has(name));
  return { kind: change.kind, request: Object.fromEntries(fields) };
}

/** Returns the log's record of an applied change, from its attested item in the history. */
export function changeNoteOf(item: Change): TicketNote {
  const { id, revision, time, role, approvers, change } = JSON.parse(
    'value' in item ? item.value : '',
  ) as WatchedChange;
  return { about: 'change', id, revision, time, role, approvers, change: change && withoutUserData(change) };
}
