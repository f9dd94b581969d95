import { isRecord } from '@concordat/protocol';
import { type Check, flag, integer, list, object } from '@concordat/protocol/checks';
import { count, key, must, oneOfWords, operation, prefix, text } from '../checks';
import { BOUNDS } from '../limits';
import { RELATIONS } from '../requests';
import type { OperationTable } from './entry';

const lease = integer(1);
const value = text(BOUNDS.valueBytes);

const COMPARED = { value, revision: count, created: count, version: count, lease: count };
const ofKey = object(
  { key },
  {
    is: oneOfWords(RELATIONS),
    ...COMPARED,
  },
);
const ofLock = object({ lock: key, fence: integer(1) });
const comparison: Check = (input) => {
  if (isRecord(input) && 'lock' in input) return ofLock(input);
  const fields = Object.keys(COMPARED);
  return (
    ofKey(input) ??
    must(fields.filter((field) => field in (input as object)).length === 1, 'not_one_comparison', { choices: fields })
  );
};

const steps = list(BOUNDS.txnSteps, operation({ get: [{ key }], put: [{ key, value }, { lease }], delete: [{ key }] }));
/**
 * Validates a transaction branch. A branch may write each key only once. The reason is that all writes are checked in
 * advance against the state before the transaction, so a check would not see an earlier write to the same key.
 */
const branch: Check = (input) => {
  const wrong = steps(input);
  if (wrong !== undefined) return wrong;
  const written = (input as { op: string; key: string }[]).filter(({ op }) => op !== 'get').map((step) => step.key);
  return must(new Set(written).size === written.length, 'key_written_twice');
};

/** The operations on keys. */
export const KEY_OPERATIONS = {
  get: { since: 2, shape: [{ key }], permission: 'anybody', restricted: 'names', read: 'unordered', route: 'get_key' },
  list: {
    since: 2,
    shape: [{ prefix }, { after: key, limit: integer(1, BOUNDS.keysAtOnce), keys_only: flag }],
    permission: 'anybody',
    restricted: 'prefix',
    read: 'unordered',
    route: 'list_keys',
    bulk: true,
  },
  put: {
    since: 2,
    shape: [
      { key, value },
      { lease, if_revision: count },
    ],
    permission: 'anybody',
    restricted: 'names',
    affects: 'key',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'no',
    route: 'put_key',
    inChangeSince: 3,
    checkInChange: 'cheap',
    hasUserData: true,
  },
  delete: {
    since: 2,
    shape: [{ key }, { if_revision: count }],
    permission: 'anybody',
    restricted: 'names',
    affects: 'key',
    repeat: 'never',
    onFullDisk: 'accept',
    audited: 'no',
    route: 'delete_key',
    inChangeSince: 3,
    checkInChange: 'cheap',
  },
  delete_prefix: {
    since: 2,
    shape: [{ prefix }],
    permission: 'anybody',
    restricted: 'prefix',
    affects: 'keys',
    repeat: 'never',
    onFullDisk: 'accept',
    audited: 'no',
    route: 'delete_prefix',
    inChangeSince: 3,
    checkInChange: 'costly',
    bulk: true,
  },
  txn: {
    since: 2,
    shape: [{}, { if: list(BOUNDS.txnSteps, comparison), then: branch, else: branch }],
    permission: 'anybody',
    restricted: 'names',
    affects: 'keys',
    repeat: 'never',
    onFullDisk: 'accept_without_puts',
    audited: 'no',
    route: 'run_transaction',
    inChangeSince: 3,
    checkInChange: 'cheap',
    hasUserData: true,
  },
} as const satisfies Partial<OperationTable>;
