import { patch, seeds, test } from './build.mjs';

const RECORDS = 'shared-state/applications/idempotency-records';
const QUOTA = 'shared-state/applications/idempotency-quota';
const CLIENT = 'client/apps/keyed-call';
const SIMULATED = seeds(20, ['app-result'], { protocol: 5, applications: true });

/** @type {import('../types').Mutant[]} */
export const IDEMPOTENCY = [
  {
    name: 'idempotency-repeat-runs-again',
    section: '19.6',
    rule: 'A repeat returns the first result.',
    patches: [patch('shared-state/applications/app-invocations', 'this.records.resultOf(keyed)', 'undefined')],
    killers: [SIMULATED],
  },
  {
    name: 'idempotency-key-shared-by-callers',
    section: '19.6',
    rule: 'A key belongs to its caller.',
    patches: [patch(RECORDS, '[caller.id, key]', '[key]')],
    killers: [SIMULATED],
  },
  {
    name: 'idempotency-key-shared-by-parties',
    section: '19.6',
    rule: 'The key of a caller without a signing key belongs to its party.',
    patches: [patch(RECORDS, "caller.ownerParty ?? ''", "''")],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-key-ignores-input',
    section: '19.6',
    rule: 'A key is bound to its input.',
    patches: [patch(RECORDS, '[request.function, ...tokens]', '[request.function]')],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-key-ignores-function',
    section: '19.6',
    rule: 'A key is bound to its function.',
    patches: [patch(RECORDS, '[request.function, ...tokens]', 'tokens')],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-record-lost-in-date-jump',
    section: '19.6',
    rule: 'A jump of the date deletes no record.',
    patches: [patch(RECORDS, ' + clock.longestGapSince(addedAt)', '')],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-record-lost-in-successor',
    section: '19.6',
    rule: 'A successor inherits the records.',
    patches: [patch('shared-state/successor-state', 'SPACES.idempotencyRecord,', '')],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-refused-call-writes',
    section: '19.6',
    rule: 'A call whose record does not fit changes nothing.',
    patches: [
      patch(
        RECORDS,
        'quota.refusal(app, owner, RECORD_BYTES + bytes.length) ?? commit()',
        'commit() ?? quota.refusal(app, owner, RECORD_BYTES + bytes.length)',
      ),
    ],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-caller-takes-all-room',
    section: '19.6',
    rule: 'One caller leaves room for the records of others.',
    patches: [patch(QUOTA, '(quota - ofOthers) / 2', 'quota - ofOthers')],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-expiry-falls-behind',
    section: '19.6',
    rule: 'Deletion keeps up with batches of any size.',
    patches: [patch(RECORDS, 'perRecord: 2', 'perRecord: 0')],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-expiry-without-revision',
    section: '19.6',
    rule: 'The deletion of records has its own revision.',
    patches: [patch(RECORDS, '++this.store.revision', 'this.store.revision')],
    killers: [test(RECORDS)],
  },
  {
    name: 'idempotency-failed-repeat-ends-doubt',
    section: '19.6',
    rule: 'A failed repeat does not show that the first attempt failed.',
    patches: [patch(CLIENT, "hasCode(thrown, 'KEY_REUSED')", '!isUnknown')],
    killers: [test(CLIENT)],
  },
  {
    name: 'idempotency-with-temporary-key',
    section: '19.6',
    rule: 'A client with a temporary signing key sends no call with an idempotency key.',
    patches: [patch(CLIENT, 'parts.checks?.trust.isKeyTemporary === true', 'false')],
    killers: [test(CLIENT)],
  },
  {
    name: 'idempotency-repeat-at-other-party',
    section: '19.6',
    rule: 'A client sends no unsigned call whose repeat could reach another party.',
    patches: [patch(CLIENT, 'rules.owners_by_party !== true', 'true')],
    killers: [test(CLIENT)],
  },
];
