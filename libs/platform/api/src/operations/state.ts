import { BOUNDS, type Result, WATCHED } from '@concordat/shared-state';
import { z } from 'zod';
import { added, base64url, certified, named, specified, text, texts, unchecked, whole, yesNo } from '../answer-fields';
import { NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import {
  anyText,
  bytes,
  fields,
  flag,
  hexDigest,
  historyPage,
  integer,
  limit,
  oneOf,
  timeout,
} from '../request-fields';
import {
  atLeast,
  atRevision,
  attestation,
  attested,
  change,
  consistency,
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
  reader,
  revision,
  transaction,
  value,
  WAITING_MAX,
  waitMs,
} from './state-fields';

/** The maximum number of envelopes in one call of `attest_results`. */
export const ATTESTED_ENVELOPES_MAX = 64;

const WRITTEN = ['NOT_PERMITTED', 'LEASE_ENDED', 'STATE_FULL', ...ORDERED] as const;

const ifRevision = revision
  .optional()
  .describe('Apply the change only if the key has this revision. 0 means only if the key is absent.');
const conditions = {
  'If-Match': 'An alternative to `if_revision`: the `ETag` that `get_key` returned.',
  'If-None-Match': 'Send `*` to apply the change only if the key is absent.',
};
const ttl = integer(BOUNDS.ttlMsMin, BOUNDS.ttlMsMax);
const leaseOfLock = lease.optional().describe('The id of a lease. Required without `call_id`.');
const of = oneOf(WATCHED).default('keys');
const limits = named(
  'Limits',
  z.object({ bytes: whole, keys: whole, value_bytes: whole, leases: whole, owner_leases: whole, history_bytes: whole }),
);

const signed = {
  inFlightMax: WAITING_MAX,
  request: fields({
    envelope: bytes().describe(
      'A signed envelope in base64url, containing requests of category `state` (specification, 14.3).',
    ),
  }),
  answer: named(
    'StateResults',
    z.object({
      results: z
        .array(specified<Result>('14.3', { revision: whole }).nullable())
        .describe('The result of each request. Null for a request that was not executed in this submission.'),
      parallel_calls: z
        .array(whole)
        .optional()
        .describe(
          'For each request that ran a function of an application, how many such calls a client should have in flight. 0 for other requests. It is not signed.',
        ),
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
    summary: "Returns a key's entry, or null if the key is absent. The `ETag` header contains the key's revision.",
    restricted: 'filtered',
    http: 'GET /api/v1/state/key',
    verb: 'state.get',
    request: fields({
      key,
      read: oneOf(['latest', 'any', 'proven'])
        .optional()
        .describe('The consistency of the read. The default, `latest`, is linearizable.'),
      at_least: atLeast,
    }),
    example: { key: 'config/model' },
    answer: atRevision({
      entry: entry.nullable(),
      proof: unchecked(certified('concordat.key-proof.v1', '14.8')).exactOptional().describe('With `proven`.'),
    }),
    errors: ['NOT_PERMITTED', 'BEHIND', 'FUTURE_REVISION', ...ORDERED],
  },
  list_keys: {
    ...ordered,
    ...read,
    summary: 'Lists the keys that start with a prefix, in byte order.',
    restricted: 'filtered',
    http: 'GET /api/v1/state/keys',
    verb: 'state.list',
    request: fields({
      prefix,
      after: key.optional().describe('The last key of the previous page.'),
      limit: limit(BOUNDS.keysAtOnce),
      keys_only: flag.describe('If true, the values in the response are empty.'),
      ...consistency,
    }),
    example: { prefix: 'config/' },
    answer: atRevision({ entries: z.array(entry), more }),
    errors: ['NOT_PERMITTED', 'BEHIND', 'FUTURE_REVISION', ...ORDERED],
  },
  put_key: {
    ...ordered,
    summary: 'Writes a key. With `if_revision`, the write is a compare-and-set or a create-if-absent.',
    gatewaySigns: true,
    http: 'POST /api/v1/state/put',
    verb: 'state.put',
    request: fields({
      key,
      value,
      lease: lease.optional().describe('Attaches the key to this lease. The key is deleted when the lease ends.'),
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
    gatewaySigns: true,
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
    summary: `Deletes up to ${BOUNDS.keysAtOnce} keys that start with a prefix.`,
    gatewaySigns: true,
    http: 'POST /api/v1/state/delete-prefix',
    verb: 'state.delete-prefix',
    request: fields({ prefix: anyText, timeout_ms: timeout }),
    example: { prefix: 'scratch/' },
    answer: atRevision({ deleted: whole, more }),
    errors: ['NOT_PERMITTED', ...ORDERED],
  },
  run_transaction: {
    ...ordered,
    summary:
      'Runs a transaction atomically, at one revision: the `then` steps if all `if` conditions are true, otherwise the `else` steps.',
    gatewaySigns: true,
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
    summary: 'Returns, in order, the changes after a revision to the keys, locks or tickets that start with a prefix.',
    restricted: 'filtered',
    http: 'GET /api/v1/state/watch',
    verb: 'state.watch',
    inFlightMax: WAITING_MAX,
    request: fields({
      of,
      prefix,
      after: revision.describe('The `revision` of the previous watch response, or of a list response.'),
      wait_ms: waitMs('How long to wait for a change if there is none, in milliseconds.'),
      attest: flag.describe('If true, f + 1 members sign the response.'),
      reader,
      lease: lease
        .optional()
        .describe(
          'Waits until this lease holds the lock or has ended, and returns `holders` instead of changes. Requires `of=locks` and the name of the lock as `prefix`.',
        ),
    }),
    example: { prefix: 'config/', after: 0 },
    answer: z.object({
      revision: whole.describe(
        'The response covers all changes up to this revision. Pass it as `after` in the next request.',
      ),
      changes: z.array(change),
      epoch: attested.epoch.exactOptional(),
      attestations: attested.attestations.exactOptional(),
      holders: z
        .array(z.object({ lease: whole, fence: whole }))
        .exactOptional()
        .describe('Only with `lease`: the current holders of the lock. This field is not signed.'),
      queued: yesNo.exactOptional().describe("Only with `lease`: whether the lease is still in the lock's queue."),
    }),
    errors: ['NOT_PERMITTED', 'COMPACTED', 'FUTURE_REVISION', 'NOT_ATTESTED', 'NOT_SUPPORTED', 'POOL_FULL', 'LEAVING'],
    waits: true,
  },
  grant_lease: {
    ...ordered,
    summary: 'Creates a lease. Callers without a signing key own it jointly: all of them, or those of one party.',
    gatewaySigns: true,
    http: 'POST /api/v1/state/grant',
    verb: 'state.grant',
    request: fields({ ttl_ms: ttl, timeout_ms: timeout }),
    example: { ttl_ms: 10_000 },
    answer: atRevision({ lease: whole }),
    errors: ['STATE_FULL', ...ORDERED],
  },
  renew_leases: {
    ...ordered,
    summary: 'Renews leases, which restarts their time to live.',
    gatewaySigns: true,
    http: 'POST /api/v1/state/renew',
    verb: 'state.renew',
    priority: 'urgent',
    request: fields({ leases: listOf(lease, BOUNDS.leasesAtOnce), timeout_ms: timeout }),
    example: { leases: [1] },
    answer: atRevision({
      ended: z
        .array(whole)
        .describe('The leases that were not renewed, because they have ended or belong to another client.'),
    }),
    errors: ORDERED,
    idempotent: true,
  },
  revoke_lease: {
    ...ordered,
    summary: 'Ends a lease immediately, deletes its keys and releases its locks.',
    gatewaySigns: true,
    http: 'POST /api/v1/state/revoke',
    verb: 'state.revoke',
    request: fields({ lease, timeout_ms: timeout }),
    example: { lease: 999_999 },
    answer: atRevision({}),
    errors: ['NOT_PERMITTED', 'LEASE_ENDED', ...ORDERED],
  },
  acquire_lock: {
    ...ordered,
    summary:
      'Acquires a lock, election or semaphore for an existing or new lease, or joins its queue. The call is idempotent.',
    gatewaySigns: true,
    http: 'POST /api/v1/state/acquire',
    verb: 'state.acquire',
    request: fields({
      name: key,
      lease: leaseOfLock,
      ttl_ms: ttl.optional().describe('With `call_id`: the time to live of the new lease, in milliseconds.'),
      call_id: anyText
        .optional()
        .describe(
          'Instead of `lease`: a random id of 16 to 64 characters, such as a UUID. The call then creates the lease, and a repeated call renews that lease.',
        ),
      permits: integer(1, BOUNDS.permits).default(1).describe('The maximum number of concurrent holders.'),
      value: anyText
        .default('')
        .describe(`A value that the holder publishes to other clients, at most ${BOUNDS.lockValueBytes} bytes.`),
      queue: z
        .boolean('must be true or false')
        .default(true)
        .describe('If false, acquire the lock only if it is free now, and do not join the queue.'),
      wait_ms: waitMs(
        'How long to wait for the lock before responding, in milliseconds. The lease stays in the queue afterwards.',
      ),
      timeout_ms: timeout.describe('How long the request may wait to be ordered, in milliseconds.'),
    }),
    example: { name: 'deploy', lease: 999_999 },
    answer: atRevision({
      lease: whole
        .nullable()
        .exactOptional()
        .describe('Only with `call_id`: the new lease. Null if `queue` is false and the lock is held.'),
      fence: whole
        .nullable()
        .describe(
          'The fencing token, greater than that of every earlier holder. Null while the lease does not hold the lock.',
        ),
      ahead: whole
        .nullable()
        .describe(
          'The number of waiters ahead of this lease at the time of the request. Null unless the lease is waiting.',
        ),
    }),
    errors: ['CONFLICT', ...WRITTEN],
    idempotent: true,
  },
  release_lock: {
    ...ordered,
    summary: "Releases a lock, or removes the lease from the lock's queue.",
    gatewaySigns: true,
    http: 'POST /api/v1/state/release',
    verb: 'state.release',
    request: fields({
      name: key,
      lease: leaseOfLock,
      call_id: anyText
        .optional()
        .describe(
          'Instead of `lease`: ends the lease of the `acquire_lock` call with this id, and rejects later copies of that call.',
        ),
      timeout_ms: timeout,
    }),
    example: { name: 'deploy', lease: 999_999 },
    answer: atRevision({ released: yesNo }),
    errors: ['NOT_PERMITTED', 'LEASE_ENDED', ...ORDERED],
  },
  explain_lock: {
    ...read,
    summary: "Returns a lock's holders and waiters and the time left on their leases, from this member's local state.",
    restricted: 'filtered',
    http: 'GET /api/v1/state/lock',
    verb: 'state.lock',
    request: fields({ name: key }),
    example: { name: 'deploy' },
    answer: atRevision({ lock }),
    errors: ['NOT_PERMITTED', 'NOT_SUPPORTED'],
  },
  list_locks: {
    ...read,
    summary: "Lists the held locks whose names start with a prefix, from this member's local state.",
    restricted: 'filtered',
    http: 'GET /api/v1/state/locks',
    verb: 'state.locks',
    request: fields({
      prefix,
      after: key.optional().describe('The last lock name of the previous page.'),
      limit: limit(100),
    }),
    example: { limit: 20 },
    answer: atRevision({ locks: z.array(lock), more }),
    errors: ['NOT_PERMITTED', 'NOT_SUPPORTED'],
  },
  list_leases: {
    ...read,
    summary: "Lists the leases, from this member's local state.",
    restricted: 'filtered',
    http: 'GET /api/v1/state/leases',
    verb: 'state.leases',
    request: fields({
      after: revision.default(0).describe('The last lease id of the previous page.'),
      limit: limit(1_000),
    }),
    example: { limit: 20 },
    answer: atRevision({
      leases: z.array(
        z.object({
          lease: whole,
          owner,
          ttl_ms: whole,
          left_ms: leftMs,
          attached: whole.describe('The number of keys and locks attached to the lease.'),
        }),
      ),
      more,
    }),
    errors: ['NOT_SUPPORTED'],
  },
  get_state_usage: {
    ...read,
    summary: 'Returns the size, limits and namespaces of the shared state.',
    restricted: 'filtered',
    http: 'GET /api/v1/state',
    verb: 'state.usage',
    answer: atRevision({
      usage: z.object({
        ...{ bytes: whole, keys: whole, leases: whole, history_bytes: whole },
        compacted: whole.describe('The lowest revision that a watch accepts as `after`.'),
      }),
      limits,
      namespaces: z.array(
        z.object({
          prefix: text,
          writers: texts,
          readers: texts.exactOptional().describe('The restricted clients that may read besides the writers, if any.'),
        }),
      ),
    }),
    errors: ['NOT_SUPPORTED'],
  },
  submit_state: {
    ...signed,
    summary: 'Executes requests that the client has signed, and returns results signed by f + 1 members.',
    role: 'proposer',
    restricted: 'filtered',
    http: 'POST /api/v1/state/submit',
    verb: 'state.submit',
    errors: [...signed.errors, 'WOULD_LOSE_QUORUM'],
  },
  submit_state_reads: {
    ...signed,
    summary: 'Works like `submit_state`, for an envelope that contains only reads.',
    role: 'reader',
    restricted: 'filtered',
    http: 'POST /api/v1/state/read',
    verb: 'state.read',
  },
  attest_state: {
    ...read,
    summary:
      "Returns this member's signature on the results of an envelope, the changes of a watch, a ticket, or a part of the log. Members call this on each other.",
    http: 'POST /api/v1/state/attest',
    verb: 'state.attest',
    internal: true,
    priority: 'peer',
    inFlightMax: WAITING_MAX,
    request: fields({
      question: z.union(
        [
          fields({ envelope: hexDigest }),
          fields({ of, prefix, after: revision, through: revision, reader }),
          fields({ ticket: integer(1), revision }),
          fields({ log: z.literal('batches'), after: integer(0), through: integer(0) }),
          fields({ log: z.literal('history'), ...historyPage }),
          fields({ log: z.literal('bounds'), nonce: hexDigest, after: integer(0) }),
        ],
        'must be {envelope}, {of, prefix, after, through}, {ticket, revision} or {log, ...}',
      ),
    }),
    example: { question: { of: 'keys', prefix: '', after: 0, through: 0 } },
    answer: z.object({
      ...attestation.shape,
      executed: added('0.7.0', whole, 'Only for the bounds of the log: the last executed sequence.'),
      oldest: added('0.7.0', whole, 'Only for the bounds of the log: the first stored sequence.'),
    }),
    errors: ['BEHIND', 'COMPACTED', 'FUTURE_CURSOR', 'NOT_A_MEMBER', 'POOL_FULL'],
    idempotent: true,
  },
  attest_results: {
    ...read,
    summary:
      "Returns this member's signatures on the results of several envelopes, once it has executed some of them. Members call this on each other.",
    http: 'POST /api/v1/state/attest/results',
    verb: 'state.attest',
    selectedBy: 'envelopes',
    internal: true,
    priority: 'peer',
    request: fields({ envelopes: listOf(hexDigest, ATTESTED_ENVELOPES_MAX).min(1, 'must not be empty') }),
    example: { envelopes: ['5f'.repeat(32)] },
    answer: z.object({
      signatures: z
        .array(base64url.nullable())
        .describe('For each envelope, its signature, or null if it has none yet.'),
    }),
    errors: ['BEHIND', 'NOT_A_MEMBER', 'POOL_FULL'],
    idempotent: true,
  },
});
