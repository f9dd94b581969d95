import { integer, list } from '@concordat/protocol/checks';
import { clientIdText, count, must, pair, prefix } from '../checks';
import { BOUNDS, LIMIT_NAMES } from '../limits';
import type { OperationTable } from './entry';
import { callId } from './leases';

const clients = list(BOUNDS.writers, clientIdText);
const limits = Object.fromEntries(LIMIT_NAMES.map((name) => [name, count]));

/** The operations that configure the state, expire leases, or only advance the log. */
export const MAINTENANCE_OPERATIONS = {
  set_limits: {
    since: 2,
    shape: [{}, { ...limits, value_bytes: integer(0, BOUNDS.valueBytes) }],
    permission: 'operator',
    changesReadRules: false,
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'request',
    inChangeSince: 3,
    checkInChange: 'cheap',
  },
  set_namespace: {
    since: 2,
    shape: [
      {
        prefix: (input) => prefix(input) ?? must(!(input as string).startsWith('~'), 'reserved_prefix'),
        writers: (input) => (input === null ? undefined : clients(input)),
      },
    ],
    added: { 4: { readers: clients } },
    permission: 'operator',
    changesReadRules: true,
    affects: 'all',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'request',
    inChangeSince: 3,
    checkInChange: 'cheap',
  },
  expire: {
    since: 2,
    shape: [{ leases: list(BOUNDS.leasesAtOnce, pair) }],
    added: { 4: { epoch: count, generation: count } },
    permission: 'member',
    affects: 'all',
    repeat: 'idempotent',
    onFullDisk: 'accept',
    audited: 'no',
    unmetered: true,
  },
  begin_votes: {
    since: 4,
    shape: [{ run_id: callId }],
    permission: 'member',
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'accept',
    audited: 'no',
    unmetered: true,
  },
  tick: { since: 2, shape: [{}], permission: 'anybody', restricted: 'open', read: 'ordered' },
} as const satisfies Partial<OperationTable>;
