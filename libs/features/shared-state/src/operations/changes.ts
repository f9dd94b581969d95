import { isRecord, tableChangeRefusal, utf8Length } from '@concordat/protocol';
import { type Check, hexDigest, object } from '@concordat/protocol/checks';
import { CHANGE_BOUNDS } from '../changes/types';
import { base64Url, count, must, type Shape } from '../checks';
import type { OperationTable } from './entry';

const OVERRIDE_DEPTH_MAX = 4;

const isShallow = (value: unknown, depth: number): boolean =>
  typeof value !== 'object' ||
  value === null ||
  (depth > 0 && Object.values(value).every((each) => isShallow(each, depth - 1)));

const command: Check = (value) =>
  must(
    isRecord(value) &&
      isShallow(value, OVERRIDE_DEPTH_MAX) &&
      utf8Length(JSON.stringify(value)) <= CHANGE_BOUNDS.overrideBytes,
    'not_command',
    { depth: OVERRIDE_DEPTH_MAX, max: CHANGE_BOUNDS.overrideBytes },
  );

function changeWith(request: Check): Check {
  const ofState = object({ request });
  const ofOverride = object({ command });
  return (value) => {
    if (!isRecord(value)) return must(false, 'not_object');
    const { kind, ...fields } = value;
    if (kind === 'state') return ofState(fields);
    return kind === 'override' ? ofOverride(fields) : tableChangeRefusal(value);
  };
}

const signed = { revision: count, key: base64Url, signature: base64Url };

/** The operations on pending changes (Spec §16.3). Approvals and withdrawals carry their own signatures. */
export const CHANGE_OPERATIONS = {
  approve_change: {
    since: 3,
    shape: (request: Check): Shape => [{ change: changeWith(request), expires_at: count, ...signed }],
    permission: 'anybody',
    affects: 'all',
    repeat: 'idempotent',
    onFullDisk: 'accept',
    audited: 'change',
    unmetered: true,
    reserved: true,
  },
  withdraw_change: {
    since: 3,
    shape: [{ id: hexDigest, ...signed }],
    permission: 'anybody',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'accept',
    audited: 'no',
    unmetered: true,
    reserved: true,
  },
  get_change: { since: 3, shape: [{ id: hexDigest }], permission: 'anybody', read: 'ordered', reserved: true },
  list_changes: {
    since: 3,
    shape: [{}, { after: hexDigest }],
    permission: 'anybody',
    read: 'ordered',
    view: 'list_changes',
    reserved: true,
  },
} as const satisfies Partial<OperationTable>;
