import { TICKET_BOUNDS, TICKET_STATES } from '@concordat/shared-state';
import { z } from 'zod';
import { certified, text, unchecked, whole, yesNo } from '../answer-fields';
import { fromText } from '../http-parts';
import { topic } from '../operation';
import { anyText, fields, hexDigest, integer, limit, oneOf, timeout } from '../request-fields';
import { atRevision, listOf, more, ORDERED, ordered, read, revision, waitMs } from './state-fields';
import { budget, costField, earlierRejections, halt, policy, ticket } from './ticket-fields';

const idNumber = integer(1);
/** Ids often pass through a shell, a URL or a model, and then arrive as text. */
const id = z.preprocess((input: number | string) => fromText(idNumber, input), idNumber).describe("The ticket's id.");
const kind = anyText.describe('The kind of action: 1 to 64 letters, digits or `_ . : -`.');
const key = anyText.describe(
  'The ticket key, which makes the request idempotent: a repeated request with the same kind and ticket key returns the same ticket.',
);
const LOOKUP_ERRORS = ['UNKNOWN_TICKET', 'BEHIND', 'NOT_SUPPORTED', 'POOL_FULL'] as const;
const atLeast = revision.default(0).describe("Respond only once the member's state has reached this revision.");

/**
 * The ticket operations that need no client key. Votes, starts, outcomes and operator settings must be signed, so they
 * use `submit_state` (specification, 15.3).
 */
export const TICKETS = topic('Tickets', ['member'], {
  ask_ticket: {
    ...ordered,
    summary:
      "Requests a single-use approval for one action, without a client key. The kind's policy must allow any requester. The call is idempotent.",
    gatewaySigns: true,
    http: 'POST /api/v1/tickets/ask',
    verb: 'tickets.ask',
    request: fields({
      kind,
      key,
      resource: anyText.optional(),
      arguments: z
        .unknown()
        .optional()
        .describe(
          `The arguments of the action: at most ${TICKET_BOUNDS.largeArgumentBytes} bytes as canonical JSON, with numbers below 2^53.`,
        ),
      digest: hexDigest
        .optional()
        .describe('The digest of the action. Send it instead of `arguments` to keep the arguments out of the log.'),
      parts: listOf(hexDigest, TICKET_BOUNDS.parts)
        .optional()
        .describe(
          'The SHA-256 hashes of the parts from `upload_arguments`, in order. Send them with `digest`, instead of `arguments`.',
        ),
      purpose: anyText.optional().describe('An explanation for the approvers.'),
      cost_max: costField
        .optional()
        .describe(
          "The action's maximum cost in the budget's unit, such as cents. A budget requires it, unless the policy's `cost_from` replaces it.",
        ),
      life_ms: integer(TICKET_BOUNDS.timeMsMin, TICKET_BOUNDS.timeMsMax)
        .optional()
        .describe("The ticket's lifetime in milliseconds. The policy's lifetime is the upper limit."),
      again: id
        .optional()
        .describe(
          'The id of an earlier ticket with the same ticket key that ended without effect. A new ticket is then created for that ticket key.',
        ),
      timeout_ms: timeout,
    }),
    example: { kind: 'pay', key: 'invoice-17', arguments: { invoice: 17, cents: 1999 }, cost_max: 1999 },
    answer: atRevision({
      ticket,
      repeated: yesNo.describe('True if the ticket key already had a ticket, which is returned instead of a new one.'),
    }),
    errors: [
      'NO_POLICY',
      'NOT_PERMITTED',
      'KEY_REUSED',
      'PARTS_MISSING',
      'ARGUMENTS_DIFFER',
      'WRONG_STATE',
      'HALTED',
      'OVER_BUDGET',
      'STATE_FULL',
      ...ORDERED,
    ],
    idempotent: true,
  },
  upload_arguments: {
    ...ordered,
    summary:
      'Uploads one part of the arguments for a later `ask_ticket`. Needed only if that request would exceed the size of a NATS message.',
    gatewaySigns: true,
    http: 'POST /api/v1/tickets/upload',
    verb: 'tickets.upload',
    request: fields({
      kind,
      key,
      data: anyText.describe(
        `Up to ${TICKET_BOUNDS.partBytes} bytes of the canonical JSON, in base64url without padding (specification, 15.9).`,
      ),
      timeout_ms: timeout,
    }),
    example: { kind: 'pay', key: 'invoice-17', data: 'eyJhbW91bnQiOjkw' },
    answer: atRevision({}),
    errors: ['NO_POLICY', 'NOT_PERMITTED', 'HALTED', 'STATE_FULL', ...ORDERED],
    idempotent: true,
  },
  revoke_ticket: {
    ...ordered,
    summary: 'Revokes a ticket that was requested without a client key and has not started.',
    gatewaySigns: true,
    http: 'POST /api/v1/tickets/revoke',
    verb: 'tickets.revoke',
    request: fields({ ticket: id, reason: anyText.optional(), timeout_ms: timeout }),
    example: { ticket: 999_999 },
    answer: atRevision({ ticket }),
    errors: ['UNKNOWN_TICKET', 'NOT_PERMITTED', 'WRONG_STATE', ...ORDERED],
    idempotent: true,
  },
  get_ticket: {
    ...read,
    summary: "Returns a ticket from this member's local state, immediately or after waiting for a change.",
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/ticket',
    verb: 'tickets.get',
    inFlightMax: 4_096,
    request: fields({
      ticket: id,
      after: revision.default(0).describe('The last `revision` of the ticket that the caller has seen.'),
      wait_ms: waitMs('How long to wait for a revision above `after`, in milliseconds.'),
      at_least: atLeast,
    }),
    example: { ticket: 999_999 },
    answer: atRevision({ ticket }),
    errors: ['FUTURE_REVISION', ...LOOKUP_ERRORS],
    waits: true,
  },
  get_arguments: {
    ...read,
    summary:
      "Returns one part of a ticket's arguments from this member's local state. The joined parts are canonical JSON.",
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/arguments',
    verb: 'tickets.arguments',
    request: fields({
      ticket: id,
      part: integer(0, TICKET_BOUNDS.parts - 1)
        .default(0)
        .describe('The number of the part. Request the next one while `more` is true.'),
      at_least: atLeast,
    }),
    example: { ticket: 999_999 },
    answer: atRevision({ text: text.nullable().describe('Null if the arguments are private.'), more }),
    errors: ['ARGUMENTS_DROPPED', 'FUTURE_REVISION', ...LOOKUP_ERRORS],
    waits: true,
  },
  find_ticket: {
    ...read,
    summary: "Looks up a ticket by its kind and ticket key, in this member's local state.",
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/find',
    verb: 'tickets.find',
    request: fields({
      kind,
      key,
      resource: anyText.optional(),
      digest: hexDigest.optional().describe('A partial ticket repeats `digest` and `resource` if they are its own.'),
    }),
    example: { kind: 'pay', key: 'invoice-17' },
    answer: atRevision({ ticket: ticket.nullable() }),
    errors: ['NOT_SUPPORTED'],
  },
  equal_tickets: {
    ...read,
    summary:
      "Finds the tickets of an action, and the started and unsure tickets of similar actions, in this member's local state.",
    restricted: 'filtered',
    http: 'POST /api/v1/tickets/equal',
    verb: 'tickets.equal',
    request: fields({
      kind,
      resource: anyText.optional(),
      digest: hexDigest.describe('The digest of the action.'),
      arguments: anyText
        .optional()
        .describe(`The arguments as canonical JSON, of at most ${TICKET_BOUNDS.argumentBytes} bytes.`),
      ticket: id.optional().describe("The action's own ticket, in place of `arguments`. The result does not list it."),
      ignore: listOf(anyText, TICKET_BOUNDS.ignored)
        .optional()
        .describe('JSON pointers to values that may differ in a similar action.'),
      by_position: z
        .boolean()
        .optional()
        .describe("If true, the arguments are a function's parameters, of which a similar action may have more."),
      before: id.optional().describe('The value of `next` in the previous page of results.'),
    }),
    example: { kind: 'pay', digest: '0'.repeat(64) },
    answer: atRevision({
      tickets: z.array(ticket),
      next: whole.nullable().describe('Pass this as `before` to get the next page. Null on the last page.'),
      more: yesNo.describe('True if more than three equal tickets have run, or more than three wait.'),
      indexed: yesNo.describe('False while tickets that ran before the upgrade to protocol 5 may still be missing.'),
      rejections: earlierRejections
        .exactOptional()
        .describe(
          'On the last page of a request with `ticket`. Absent while members index older tickets after a migration.',
        ),
    }),
    errors: ['NO_POLICY', 'UNKNOWN_TICKET', 'NOT_SUPPORTED'],
    idempotent: true,
  },
  list_tickets: {
    ...read,
    summary: "Lists tickets from this member's local state, newest first.",
    restricted: 'filtered',
    http: 'GET /api/v1/tickets',
    verb: 'tickets.list',
    request: fields({
      state: oneOf(['open', ...TICKET_STATES])
        .optional()
        .describe('Lists only tickets in this state. `open` matches every state that is not final.'),
      kind: kind.optional(),
      party: anyText
        .optional()
        .describe(
          'Lists only tickets for which this client id is the requester, the executor, or an approver whose vote is awaited.',
        ),
      before: id.optional().describe('The value of `next` in the previous page of results.'),
      limit: limit(TICKET_BOUNDS.listed),
    }),
    example: { state: 'asked' },
    answer: atRevision({
      tickets: z.array(ticket),
      next: whole
        .nullable()
        .describe(
          'Pass this as `before` to get the next page. Null on the last page. A page may be empty even if more pages follow.',
        ),
    }),
    errors: ['NOT_SUPPORTED'],
  },
  get_receipt: {
    ...read,
    summary: 'Returns a receipt: the current ticket, signed by f + 1 members. Anyone can verify a receipt offline.',
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/receipt',
    verb: 'tickets.receipt',
    inFlightMax: 4_096,
    request: fields({ ticket: id, at_least: atLeast }),
    example: { ticket: 999_999 },
    answer: unchecked(certified('concordat.ticket-receipt.v1', '15.8')),
    errors: ['NOT_ATTESTED', 'FUTURE_REVISION', ...LOOKUP_ERRORS],
    waits: true,
  },
  get_policy: {
    ...read,
    summary: 'Returns one version of a policy.',
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/policy',
    verb: 'tickets.policy',
    request: fields({
      name: anyText,
      version: integer(1).optional().describe('The version of the policy. The default is the latest.'),
    }),
    example: { name: 'payments' },
    answer: atRevision({ policy }),
    errors: ['NO_POLICY', 'NOT_SUPPORTED'],
  },
  list_policies: {
    ...read,
    summary: 'Lists the latest version of each policy.',
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/policies',
    verb: 'tickets.policies',
    request: fields({ after: anyText.optional().describe('The last policy name of the previous page.') }),
    example: {},
    answer: atRevision({ policies: z.array(policy), more }),
    errors: ['NOT_SUPPORTED'],
  },
  list_budgets: {
    ...read,
    summary: 'Lists the budgets, each with its spent and reserved amounts.',
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/budgets',
    verb: 'tickets.budgets',
    answer: atRevision({ budgets: z.array(budget) }),
    errors: ['NOT_SUPPORTED'],
  },
  list_halts: {
    ...read,
    summary: 'Lists the active halts, which pause ticket requests and starts.',
    restricted: 'filtered',
    http: 'GET /api/v1/tickets/halts',
    verb: 'tickets.halts',
    answer: atRevision({ halts: z.array(halt) }),
    errors: ['NOT_SUPPORTED'],
  },
});
