import { BOUNDS, type Result, WATCHED } from '@concordat/shared-state';
import { z } from 'zod';
import { added, certified, named, specified, text, texts, unchecked, whole, yesNo } from '../answer-fields';
import { NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import { anyText, bytes, fields, flag, hexDigest, integer, limit, oneOf, timeout } from '../request-fields';
import {
  atRevision,
  attestation,
  attested,
  change,
  entry,
  key,
  lease,
  leftMs,
  listOf,
  lock,
  more,
  ORDERED,
  ordered,
  owner,
  prefix,
  read,
  revision,
  transaction,
  value,
  WAITING_MAX,
  waitMs,
} from './state-fields';

const WRITTEN = ['NOT_PERMITTED', 'LEASE_ENDED', 'STATE_FULL', ...ORDERED] as const;

const atLeast = revision
  .optional()
  .describe('Answer once the member has this revision; `read` is `any` then by default.');
const ifRevision = revision.optional().describe('Only if the key has this revision; 0: only if it is absent.');
const conditions = {
  'If-Match': 'In place of `if_revision`: the `ETag` of `get_key`.',
  'If-None-Match': '`*`: only if the key is absent.',
};
const of = oneOf(WATCHED).default('keys');
const limits = named(
  'Limits',
  z.object({ bytes: whole, keys: whole, value_bytes: whole, leases: whole, owner_leases: whole, history_bytes: whole }),
);

const signed = {
  since: '0.2.0',
  inFlightMax: WAITING_MAX,
  request: fields({
    envelope: bytes().describe('Base64url, with requests of category `state` (specification, 14.3).'),
  }),
  answer: named(
    'StateResults',
    z.object({
      results: z
        .array(specified<Result>('14.3', { revision: whole }).nullable())
        .describe('Of each request; null for one that was not executed in this turn.'),
      ...attested,
    }),
  ),
  errors: [
    'MALFORMED_ENVELOPE',
    'INAUTHENTIC_REQUEST',
    'NONCE_USED',
    'NOT_SUPPORTED',
    'NOT_EXECUTED',
    'BEHIND',
    'NOT_ATTESTED',
    ...NOT_ORDERED,
  ],
  idempotent: true,
  waits: true,
} as const;

export const STATE = topic('Shared state', ['member'], {
  get_key: {
    ...ordered,
    ...read,
    summary: "A key's value, or that it is absent. `ETag` is the key's revision.",
    http: 'GET /api/v1/state/key',
    verb: 'state.get',
    request: fields({
      key,
      read: oneOf(['latest', 'any', 'proven']).optional().describe('Default `latest`, which is linearizable.'),
      at_least: atLeast,
    }),
    example: { key: 'config/model' },
    answer: atRevision({
      entry: entry.nullable(),
      proof: unchecked(certified('concordat.key-proof.v1', '14.8')).exactOptional().describe('With `proven`.'),
    }),
    errors: ['BEHIND', 'FUTURE_REVISION', ...ORDERED],
  },
  list_keys: {
    ...ordered,
    ...read,
    summary: 'The keys below a prefix, in the order of their bytes.',
    http: 'GET /api/v1/state/keys',
    verb: 'state.list',
    request: fields({
      prefix,
      after: key.optional().describe('The last key of the page before.'),
      limit: limit(BOUNDS.keysAtOnce),
      keys_only: flag.describe('Leave the values empty.'),
      read: oneOf(['latest', 'any']).optional().describe('Default `latest`.'),
      at_least: atLeast,
    }),
    example: { prefix: 'config/' },
    answer: atRevision({ entries: z.array(entry), more }),
    errors: ['BEHIND', 'FUTURE_REVISION', ...ORDERED],
  },
  put_key: {
    ...ordered,
    summary: 'Writes a key; with `if_revision` it creates it, or compares and sets.',
    http: 'POST /api/v1/state/put',
    verb: 'state.put',
    request: fields({
      key,
      value,
      lease: lease.optional().describe('The key goes when it ends.'),
      if_revision: ifRevision,
      timeout_ms: timeout,
    }),
    headers: conditions,
    example: { key: 'config/model', value: 'large' },
    answer: atRevision({}),
    errors: ['CONFLICT', ...WRITTEN],
  },
  delete_key: {
    ...ordered,
    summary: 'Deletes a key.',
    http: 'POST /api/v1/state/delete',
    verb: 'state.delete',
    request: fields({ key, if_revision: ifRevision, timeout_ms: timeout }),
    headers: conditions,
    example: { key: 'config/old' },
    answer: atRevision({ deleted: whole }),
    errors: ['CONFLICT', 'NOT_PERMITTED', ...ORDERED],
  },
  delete_prefix: {
    ...ordered,
    summary: `Deletes up to ${BOUNDS.keysAtOnce} keys below a prefix.`,
    http: 'POST /api/v1/state/delete-prefix',
    verb: 'state.delete-prefix',
    request: fields({ prefix: anyText, timeout_ms: timeout }),
    example: { prefix: 'scratch/' },
    answer: atRevision({ deleted: whole, more }),
    errors: ['NOT_PERMITTED', ...ORDERED],
  },
  run_transaction: {
    ...ordered,
    summary: 'Runs `then` if all of `if` holds, else `else`: all of it at one revision, or nothing.',
    http: 'POST /api/v1/state/txn',
    verb: 'state.txn',
    request: fields({ ...transaction, timeout_ms: timeout }),
    example: { if: [{ key: 'jobs/1', version: 0 }], then: [{ op: 'put', key: 'jobs/1', value: 'mine' }] },
    answer: atRevision({
      succeeded: yesNo,
      results: z.array(z.object({ entry: entry.nullable().exactOptional(), deleted: whole.exactOptional() })),
    }),
    errors: ['ANSWER_TOO_LARGE', ...WRITTEN],
  },
  watch_state: {
    ...read,
    summary: 'Every change of keys, locks or tickets below a prefix after a revision, in order.',
    http: 'GET /api/v1/state/watch',
    verb: 'state.watch',
    inFlightMax: WAITING_MAX,
    request: fields({
      of,
      prefix,
      after: revision.describe('`revision` of the answer before, or of a list.'),
      wait_ms: waitMs('How long to wait while there is none.'),
      attest: flag.describe('Have f + 1 members sign the answer.'),
      lease: lease
        .optional()
        .describe(
          'For a waiter, with `of=locks` and the name of the lock as `prefix`: wait until this lease holds the lock or has ended, and return `holders` instead of changes. Since 0.3.0.',
        ),
    }),
    example: { prefix: 'config/', after: 0 },
    answer: z.object({
      revision: whole.describe('All changes up to here are told: `after` of the next request.'),
      changes: z.array(change),
      epoch: attested.epoch.exactOptional(),
      attestations: attested.attestations.exactOptional(),
      holders: added(
        '0.3.0',
        z.array(z.object({ lease: whole, fence: whole })),
        'With `lease`: the holders, unsigned.',
      ),
      queued: added('0.3.0', yesNo, 'With `lease`: whether it still waits.'),
    }),
    errors: ['COMPACTED', 'FUTURE_REVISION', 'NOT_ATTESTED', 'NOT_SUPPORTED', 'POOL_FULL', 'LEAVING'],
    waits: true,
  },
  grant_lease: {
    ...ordered,
    summary: 'Begins a lease. It belongs to all callers without a key.',
    http: 'POST /api/v1/state/grant',
    verb: 'state.grant',
    request: fields({ ttl_ms: integer(BOUNDS.ttlMsMin, BOUNDS.ttlMsMax), timeout_ms: timeout }),
    example: { ttl_ms: 10_000 },
    answer: atRevision({ lease: whole }),
    errors: ['STATE_FULL', ...ORDERED],
  },
  renew_leases: {
    ...ordered,
    summary: 'Keeps leases alive: their time begins again.',
    http: 'POST /api/v1/state/renew',
    verb: 'state.renew',
    request: fields({ leases: listOf(lease, BOUNDS.leasesAtOnce), timeout_ms: timeout }),
    example: { leases: [1] },
    answer: atRevision({ ended: z.array(whole).describe("Those that have ended, or are another client's.") }),
    errors: ORDERED,
    idempotent: true,
  },
  revoke_lease: {
    ...ordered,
    summary: 'Ends a lease now, with its keys and locks.',
    http: 'POST /api/v1/state/revoke',
    verb: 'state.revoke',
    request: fields({ lease, timeout_ms: timeout }),
    example: { lease: 999_999 },
    answer: atRevision({}),
    errors: ['NOT_PERMITTED', 'LEASE_ENDED', ...ORDERED],
  },
  acquire_lock: {
    ...ordered,
    summary: 'Takes a lock, an election or a semaphore with a lease, or joins its queue. Twice is the same as once.',
    http: 'POST /api/v1/state/acquire',
    verb: 'state.acquire',
    request: fields({
      name: key,
      lease,
      permits: integer(1, BOUNDS.permits).default(1).describe('Holders at one time.'),
      value: anyText.default('').describe(`What the holder tells others, at most ${BOUNDS.lockValueBytes} bytes.`),
      queue: z.boolean('must be true or false').default(true).describe('False: only if it is free now.'),
      wait_ms: waitMs('How long to wait in the queue before the answer; the lease stays in it.'),
    }),
    example: { name: 'deploy', lease: 999_999 },
    answer: atRevision({
      fence: whole.nullable().describe('Above that of each holder before; null while the lease does not hold it.'),
      ahead: whole.nullable().describe('Waiters before it when it asked; null unless it waits.'),
    }),
    errors: ['CONFLICT', ...WRITTEN],
    idempotent: true,
  },
  release_lock: {
    ...ordered,
    summary: 'Gives a lock up, or the place in its queue.',
    http: 'POST /api/v1/state/release',
    verb: 'state.release',
    request: fields({ name: key, lease, timeout_ms: timeout }),
    example: { name: 'deploy', lease: 999_999 },
    answer: atRevision({ released: yesNo }),
    errors: ['NOT_PERMITTED', 'LEASE_ENDED', ...ORDERED],
  },
  explain_lock: {
    ...read,
    summary: 'Who holds a lock, for how long, and who waits, as this member sees it.',
    http: 'GET /api/v1/state/lock',
    verb: 'state.lock',
    request: fields({ name: key }),
    example: { name: 'deploy' },
    answer: atRevision({ lock }),
    errors: ['NOT_SUPPORTED'],
  },
  list_locks: {
    ...read,
    summary: 'The locks below a prefix that somebody holds, as this member sees them.',
    http: 'GET /api/v1/state/locks',
    verb: 'state.locks',
    request: fields({ prefix, after: key.optional().describe('The last name of the page before.'), limit: limit(100) }),
    example: { limit: 20 },
    answer: atRevision({ locks: z.array(lock), more }),
    errors: ['NOT_SUPPORTED'],
  },
  list_leases: {
    ...read,
    summary: 'The leases, as this member sees them.',
    http: 'GET /api/v1/state/leases',
    verb: 'state.leases',
    request: fields({ after: revision.default(0).describe('The last lease of the page before.'), limit: limit(1_000) }),
    example: { limit: 20 },
    answer: atRevision({
      leases: z.array(
        z.object({
          lease: whole,
          owner,
          ttl_ms: whole,
          left_ms: leftMs,
          attached: whole.describe('Keys and locks on it.'),
        }),
      ),
      more,
    }),
    errors: ['NOT_SUPPORTED'],
  },
  get_state_usage: {
    ...read,
    summary: 'How full the state is, its limits, and its namespaces.',
    http: 'GET /api/v1/state',
    verb: 'state.usage',
    answer: atRevision({
      usage: z.object({
        ...{ bytes: whole, keys: whole, leases: whole, history_bytes: whole },
        compacted: whole.describe('The least `after` of a watch.'),
      }),
      limits,
      namespaces: z.array(z.object({ prefix: text, writers: texts })),
    }),
    errors: ['NOT_SUPPORTED'],
  },
  submit_state: {
    ...signed,
    summary: "Executes a client's own signed requests, and answers with results that f + 1 members have signed.",
    role: 'proposer',
    http: 'POST /api/v1/state/submit',
    verb: 'state.submit',
  },
  submit_state_reads: {
    ...signed,
    summary: '`submit_state` for an envelope that only reads.',
    role: 'reader',
    http: 'POST /api/v1/state/read',
    verb: 'state.read',
  },
  attest_state: {
    ...read,
    summary:
      "This member's signature under the results of an envelope, the changes of a watch, or a ticket. Members ask each other for it.",
    http: 'POST /api/v1/state/attest',
    verb: 'state.attest',
    inFlightMax: WAITING_MAX,
    request: fields({
      question: z.union(
        [
          fields({ envelope: hexDigest }),
          fields({ of, prefix, after: revision, through: revision }),
          fields({ ticket: integer(1), revision }),
        ],
        'must be {envelope}, {of, prefix, after, through} or {ticket, revision}',
      ),
    }),
    example: { question: { of: 'keys', prefix: '', after: 0, through: 0 } },
    answer: attestation,
    errors: ['BEHIND', 'COMPACTED', 'NOT_A_MEMBER', 'POOL_FULL'],
    idempotent: true,
  },
});
