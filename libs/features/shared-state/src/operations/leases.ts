import { flag, integer, list } from '@concordat/protocol/checks';
import { key, matching, text } from '../checks';
import { BOUNDS } from '../limits';
import type { OperationTable } from './entry';

const lease = integer(1);
const ttl = integer(BOUNDS.ttlMsMin, BOUNDS.ttlMsMax);
const lockOptions = { permits: integer(1, BOUNDS.permits), value: text(BOUNDS.lockValueBytes), queue: flag };
export const callId = matching(/^[\w-]{16,64}$/, 'not_call_id');

/** The operations on leases and locks. Ending a lease also deletes its keys. */
export const LEASE_OPERATIONS = {
  grant: {
    since: 2,
    shape: [{ ttl_ms: ttl }],
    added: { 4: { unordered: flag } },
    permission: 'anybody',
    restricted: 'open',
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'no',
    route: 'grant_lease',
  },
  renew: {
    since: 2,
    shape: [{ leases: list(BOUNDS.leasesAtOnce, lease) }],
    permission: 'anybody',
    restricted: 'open',
    affects: 'none',
    repeat: 'harmless',
    onFullDisk: 'accept',
    audited: 'no',
    route: 'renew_leases',
    unmetered: true,
  },
  revoke: {
    since: 2,
    shape: [{ lease }],
    permission: 'anybody',
    restricted: 'open',
    affects: 'all',
    repeat: 'harmless',
    onFullDisk: 'accept',
    audited: 'no',
    route: 'revoke_lease',
    inChangeSince: 3,
    checkInChange: 'cheap',
  },
  acquire: {
    since: 2,
    shape: [{ name: key, lease }, lockOptions],
    permission: 'anybody',
    restricted: 'names',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'refuse',
    audited: 'no',
    route: 'acquire_lock',
  },
  // A delayed copy could release the lock after the lease has acquired it again.
  release: {
    since: 2,
    shape: [{ name: key, lease }],
    permission: 'anybody',
    restricted: 'open',
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'accept',
    audited: 'no',
    route: 'release_lock',
  },
  get_lock: { since: 2, shape: [{ name: key }], permission: 'anybody', restricted: 'names', read: 'unordered' },
} as const satisfies Partial<OperationTable>;

/** The operations that take or give up a lock together with its lease. */
export const LOCK_CALL_OPERATIONS = {
  // A delayed copy could take the lock again after its lease was revoked.
  lock: {
    since: 3,
    shape: [{ name: key, ttl_ms: ttl, call_id: callId }, lockOptions],
    added: { 4: { unordered: flag } },
    permission: 'anybody',
    restricted: 'names',
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'no',
    route: 'acquire_lock',
  },
  cancel_lock: {
    since: 3,
    shape: [{ name: key, call_id: callId }],
    permission: 'anybody',
    restricted: 'open',
    affects: 'all',
    repeat: 'harmless',
    onFullDisk: 'accept',
    audited: 'no',
    route: 'release_lock',
  },
} as const satisfies Partial<OperationTable>;
