import { type TicketNote } from '@concordat/audit-log';
import { type WatchedChange } from '@concordat/client';
import {
  ACCESS_PREFIX,
  type AccessRecord,
  type Change,
  operationNames,
  type OperatorChange,
} from '@concordat/shared-state';

/** The requests that can contain stored values, results or reasons, which not every reader of the log may see. */
const WITH_USER_DATA = new Set(operationNames(({ hasUserData }) => hasUserData === true));
const NAMING_FIELDS = new Set(['op', 'key', 'ticket', 'early']);

function withoutUserData(change: OperatorChange): Record<string, unknown> {
  if (change.kind !== 'state' || !WITH_USER_DATA.has(change.request.op)) return { ...change };
  const fields = Object.entries(change.request).filter(([name]) => NAMING_FIELDS.has(name));
  return { kind: change.kind, request: Object.fromEntries(fields) };
}

/** Returns the log's record of an applied change or an audited request, from its attested item in the history. */
export function changeNoteOf(item: Change): TicketNote {
  const value: unknown = JSON.parse('value' in item ? item.value : '');
  if (item.key.startsWith(ACCESS_PREFIX))
    return { about: 'access', revision: item.revision, ...(value as AccessRecord) };
  const { id, revision, time, role, approvers, change } = value as WatchedChange;
  return { about: 'change', id, revision, time, role, approvers, change: change && withoutUserData(change) };
}
