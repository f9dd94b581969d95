import { TICKET_BOUNDS, TICKET_STATES } from '@concordat/shared-state';
import { z } from 'zod';
import { certified, unchecked, whole, yesNo } from '../answer-fields';
import { topic } from '../operation';
import { anyText, fields, hexDigest, integer, limit, oneOf, timeout } from '../request-fields';
import { atRevision, more, ORDERED, ordered, read, revision, waitMs } from './state-fields';
import { budget, halt, policy, ticket } from './ticket-fields';

const id = integer(1).describe("The ticket's id.");
const kind = anyText.describe('1 to 64 letters, digits or `_ . : -`.');
const key = anyText.describe('A kind has one ticket for each key.');
const NOT_HERE = ['UNKNOWN_TICKET', 'BEHIND', 'NOT_SUPPORTED', 'POOL_FULL'] as const;
const atLeast = revision.default(0).describe("Answer once the member's state has this revision.");

/** Votes, starts, ends and what operators set take a key: they go through `submit_state` (specification, 15.3). */
export const TICKETS = topic('Tickets', ['member'], {
  ask_ticket: {
    ...ordered,
    summary: "Asks for leave to act once, where the kind's policy lets anybody ask. Twice is the same as once.",
    http: 'POST /api/v1/tickets/ask',
    verb: 'tickets.ask',
    request: fields({
      kind,
      key,
      resource: anyText.optional(),
      arguments: z
        .unknown()
        .optional()
        .describe(`At most ${TICKET_BOUNDS.argumentBytes} bytes as canonical JSON, with numbers below 2^53.`),
      digest: hexDigest.optional().describe('In place of `arguments`, which then stay out of the log.'),
      purpose: anyText.optional().describe('What the approvers are told.'),
      cost_max: integer(0, TICKET_BOUNDS.cost).optional(),
      life_ms: integer(TICKET_BOUNDS.timeMsMin, TICKET_BOUNDS.timeMsMax)
        .optional()
        .describe("The policy's at the most."),
      again: id.optional().describe("The key's ticket, which has ended without an effect: the key gets a new one."),
      timeout_ms: timeout,
    }),
    example: { kind: 'pay', key: 'invoice-17', arguments: { invoice: 17, amount: 90 }, cost_max: 90 },
    answer: atRevision({ ticket, repeated: yesNo.describe('The key had this ticket already.') }),
    errors: [
      'NO_POLICY',
      'NOT_PERMITTED',
      'KEY_REUSED',
      'WRONG_STATE',
      'HALTED',
      'OVER_BUDGET',
      'STATE_FULL',
      ...ORDERED,
    ],
    idempotent: true,
  },
  revoke_ticket: {
    ...ordered,
    summary: 'Ends a ticket that a caller without a key asked for, and that has not started.',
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
    summary: 'A ticket as this member sees it; at once, or when it has changed.',
    http: 'GET /api/v1/tickets/ticket',
    verb: 'tickets.get',
    inFlightMax: 4_096,
    request: fields({
      ticket: id,
      after: revision.default(0).describe("The ticket's `revision` that the caller knows."),
      wait_ms: waitMs('How long to wait while it has no later one.'),
      at_least: atLeast,
    }),
    example: { ticket: 999_999 },
    answer: atRevision({ ticket }),
    errors: ['FUTURE_REVISION', ...NOT_HERE],
    waits: true,
  },
  find_ticket: {
    ...read,
    summary: 'The ticket of a key, as this member sees it.',
    http: 'GET /api/v1/tickets/find',
    verb: 'tickets.find',
    request: fields({ kind, key }),
    example: { kind: 'pay', key: 'invoice-17' },
    answer: atRevision({ ticket: ticket.nullable() }),
    errors: ['NOT_SUPPORTED'],
  },
  list_tickets: {
    ...read,
    summary: 'Tickets as this member sees them, the newest first.',
    http: 'GET /api/v1/tickets',
    verb: 'tickets.list',
    request: fields({
      state: oneOf(['open', ...TICKET_STATES])
        .optional()
        .describe('`open`: all that are not final.'),
      kind: kind.optional(),
      party: anyText.optional().describe('Client id of its requester, its executor, or an approver that it waits for.'),
      before: id.optional().describe('`next` of the page before.'),
      limit: limit(TICKET_BOUNDS.listed),
    }),
    example: { state: 'asked' },
    answer: atRevision({
      tickets: z.array(ticket),
      next: whole.nullable().describe('Null after the last page. A page before that may be empty.'),
    }),
    errors: ['NOT_SUPPORTED'],
  },
  get_receipt: {
    ...read,
    summary: 'A ticket as it stands, signed by f + 1 members. It verifies offline.',
    http: 'GET /api/v1/tickets/receipt',
    verb: 'tickets.receipt',
    inFlightMax: 4_096,
    request: fields({ ticket: id, at_least: atLeast }),
    example: { ticket: 999_999 },
    answer: unchecked(certified('concordat.ticket-receipt.v1', '15.8')),
    errors: ['NOT_ATTESTED', 'FUTURE_REVISION', ...NOT_HERE],
    waits: true,
  },
  get_policy: {
    ...read,
    summary: 'One version of a policy.',
    http: 'GET /api/v1/tickets/policy',
    verb: 'tickets.policy',
    request: fields({ name: anyText, version: integer(1).optional().describe('By default the newest.') }),
    example: { name: 'payments' },
    answer: atRevision({ policy }),
    errors: ['NO_POLICY', 'NOT_SUPPORTED'],
  },
  list_policies: {
    ...read,
    summary: 'The newest version of each policy.',
    http: 'GET /api/v1/tickets/policies',
    verb: 'tickets.policies',
    request: fields({ after: anyText.optional().describe('The last name of the page before.') }),
    example: {},
    answer: atRevision({ policies: z.array(policy), more }),
    errors: ['NOT_SUPPORTED'],
  },
  list_budgets: {
    ...read,
    summary: 'The budgets, with what is spent and reserved of each.',
    http: 'GET /api/v1/tickets/budgets',
    verb: 'tickets.budgets',
    answer: atRevision({ budgets: z.array(budget) }),
    errors: ['NOT_SUPPORTED'],
  },
  list_halts: {
    ...read,
    summary: 'What is halted.',
    http: 'GET /api/v1/tickets/halts',
    verb: 'tickets.halts',
    answer: atRevision({ halts: z.array(halt) }),
    errors: ['NOT_SUPPORTED'],
  },
});
