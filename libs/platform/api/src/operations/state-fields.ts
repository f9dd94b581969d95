import { BOUNDS, RELATIONS } from '@concordat/shared-state';
import { z } from 'zod';
import { base64url, named, text, whole, openEnum, yesNo } from '../answer-fields';
import { NOT_ORDERED } from '../errors';
import { anyText, fields, integer, oneOf } from '../request-fields';

export const WAITING_MAX = 8_192;
const WAIT_MS_MAX = 25_000;
export const ORDERED = ['NOT_SUPPORTED', 'ENVELOPE_FULL', 'NOT_EXECUTED', ...NOT_ORDERED] as const;

/** Common properties of the operations that a member signs and orders on behalf of a caller that has no signing key. */
export const ordered = { role: 'proposer', inFlightMax: WAITING_MAX, waits: true } as const;
export const read = { role: 'reader' } as const;

export const reader = anyText
  .regex(/^[\w-]{43}$/, 'must be a client id')
  .exactOptional()
  .describe(
    'Filters the response for this client, which is also the `caller` of queries. A restricted client must name itself to get signatures.',
  );

export const waitMs = (what: string) => integer(0, WAIT_MS_MAX).default(0).describe(what);

// These schemas are only a first check. The members' own validation (`validateRequest`) is authoritative, and also
// enforces the byte lengths of strings.

export const key = anyText.describe(`A name of 1 to ${BOUNDS.keyBytes} bytes, without control characters.`);
export const prefix = anyText.default('');
export const value = anyText.describe(`A string of at most ${BOUNDS.valueBytes} bytes.`);
export const lease = integer(1);
export const revision = integer(0);
export const atLeast = revision
  .optional()
  .describe('Respond only once the member has reached this revision. With this field, `read` defaults to `any`.');
/** The fields with which a caller chooses between a linearizable and a local read. */
export const consistency = {
  read: oneOf(['latest', 'any']).optional().describe('Default `latest`.'),
  at_least: atLeast,
};

const comparison = z.union(
  [
    fields({
      key,
      is: oneOf(RELATIONS).optional().describe('Default `=`.'),
      ...{ value: value.optional(), revision: revision.optional(), created: revision.optional() },
      ...{ version: revision.optional(), lease: revision.optional() },
    }).describe(
      'Compares one field of a key with the given value. For an absent key, all numeric fields are 0 and there is no value.',
    ),
    fields({ lock: key, fence: integer(1) }).describe('True while a current holder of the lock has this fence.'),
  ],
  'must be {key, is, and one of value, revision, created, version, lease} or {lock, fence}',
);
const step = z.discriminatedUnion(
  'op',
  [
    fields({ op: z.literal('get'), key }),
    fields({ op: z.literal('put'), key, value, lease: lease.optional() }),
    fields({ op: z.literal('delete'), key }),
  ],
  'must be an object whose op is get, put or delete',
);
export const listOf = <T extends z.ZodType>(item: T, max: number) => {
  const message = `must be a list of at most ${max} items`;
  return z.array(item, message).max(max, message);
};
const steps = listOf(step, BOUNDS.txnSteps).optional();
export const transaction = { if: listOf(comparison, BOUNDS.txnSteps).optional(), then: steps, else: steps };

export const entry = named(
  'Entry',
  z.object({
    key: text,
    value: text,
    revision: whole.describe("The revision of the key's last change."),
    created: whole.describe('The revision at which the key was created.'),
    version: whole.describe('The number of writes since the key was created, starting at 1.'),
    lease: whole.nullable(),
  }),
);

/** Returns a response schema with the given fields and the revision of the shared state. */
export const atRevision = <T extends z.ZodRawShape>(shape: T) =>
  z.object({ revision: whole.describe('The revision of the shared state as a whole.'), ...shape });

export const change = named(
  'Change',
  z.object({
    kind: openEnum(['put', 'delete', 'acquired', 'released', 'ticket', 'terms']),
    key: text.describe("The key that changed. For a lock, the lock's name. For a ticket, `<kind>/<id>`."),
    revision: whole.describe("The revision of the change. For `acquired`, this is also the new holder's fence."),
    value: text.exactOptional().describe('The new value. For `ticket` and `terms`, the record as JSON.'),
    created: whole.exactOptional(),
    version: whole.exactOptional(),
    lease: whole.nullable().exactOptional(),
  }),
);

export const owner = text.describe("The owner's client id. Empty for callers that have no signing key.");
export const leftMs = whole.describe(
  "Milliseconds until this member considers the lease expired, by the member's own clock, unless the lease is renewed.",
);
const claim = named('Claim', z.object({ lease: whole, owner, value: text, fence: whole.nullable(), left_ms: leftMs }));
export const lock = named(
  'Lock',
  z.object({
    name: text,
    permits: whole.describe('The maximum number of concurrent holders. 0 while the lock is free.'),
    held: whole,
    waiting: whole,
    holders: z.array(claim).describe(`The first ${BOUNDS.queueShown} holders.`),
    waiters: z.array(claim).describe(`The first ${BOUNDS.queueShown} waiters, in queue order.`),
  }),
);

export const more = yesNo.describe('True if more items remain after the last one.');
export const attestation = named('Attestation', z.object({ node_id: text, signature: base64url }));
export const attested = {
  epoch: whole.describe('The epoch whose members signed the attestations.'),
  attestations: z.array(attestation).describe('The signatures of f + 1 members on the result (specification, 14.7).'),
};
