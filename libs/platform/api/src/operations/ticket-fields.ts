import { COST_RULE, HALT_SCOPES, type Policy, TICKET_BOUNDS, TICKET_STATES } from '@concordat/shared-state';
import { z } from 'zod';
import { digest, named, specified, text, texts, whole, openEnum, yesNo } from '../answer-fields';

const time = (what: string) => whole.describe(`${what} Log time, in milliseconds since 1970.`);
const since = (what: string) => whole.nullable().describe(`${what} Null before the start.`);

const COST_RANGE = `must be an integer from 0 to ${TICKET_BOUNDS.cost}`;

/** The schema of a cost in a request. */
export const costField = z.number(COST_RULE).int(COST_RULE).min(0, COST_RANGE).max(TICKET_BOUNDS.cost, COST_RANGE);

const voteTime = time('When the vote was cast, from protocol 6 on.').exactOptional();
const voteKey = text
  .exactOptional()
  .describe('The client that signed the vote, present only if it differs from `voter`.');

export const ticket = named(
  'Ticket',
  z.object({
    id: whole.describe("The ticket's id: the revision at which the ticket was requested."),
    revision: whole.describe("The revision of the ticket's last change."),
    partial: openEnum(['shrunk', 'hidden'])
      .exactOptional()
      .describe(
        'Present if the ticket has shrunk to a record, or is hidden from a restricted caller. Only `id`, `state`, `kind` and the matching fields of the request are then known (specification, 15.12).',
      ),
    state: openEnum(TICKET_STATES),
    kind: text,
    key: text,
    resource: text,
    requester: text.describe("The requester's client id. Empty if the requester has no signing key."),
    party: text
      .exactOptional()
      .describe('The party that owns the ticket of a requester without a key, under `owners_by_party`.'),
    digest: digest.describe('The digest of the action: its kind, resource and arguments (specification, 15.2).'),
    arguments: text
      .nullable()
      .describe('The arguments as canonical JSON. Null if they are private or larger than 16 KiB.'),
    arguments_bytes: whole
      .exactOptional()
      .describe(
        'The size of the arguments, present only if they are stored outside the ticket. `get_arguments` returns them.',
      ),
    purpose: text,
    cost_max: whole,
    cost_from: text
      .exactOptional()
      .describe(
        'The JSON pointer to `cost_max` in the arguments, present only if the members took the cost from there.',
      ),
    policy: text,
    policy_version: whole,
    budget: text.nullable(),
    exclusive: yesNo,
    asked_at: time('When the ticket was requested.'),
    expires_at: time('The ticket cannot be started after this time.'),
    votes: z.array(
      z.object({
        voter: text,
        key: voteKey,
        name: text,
        approve: yesNo,
        reason: text,
        at: voteTime,
      }),
    ),
    waiting_for: texts.describe('The approvers whose votes are still awaited.'),
    executor: text.nullable(),
    store: text.nullable().describe("The id of the executor's store that records this ticket's outcome."),
    fence: since('The fencing token: the revision at which the ticket was started.'),
    started_at: since('When the ticket was started, in log time.'),
    use_by: since("The log time until which a resource accepts the ticket's receipt."),
    settled_early: z.literal(true).exactOptional().describe('Present if operators settled the ticket before `use_by`.'),
    settle_by: since('The log time at which the ticket becomes `unsure` if it has no outcome.'),
    cost: whole.nullable().describe('The actual cost of the action.'),
    result: digest.nullable(),
    ended_by: text
      .nullable()
      .describe('The client that ended the ticket. Null if votes, the budget or a timeout ended it.'),
    ended_at: time('When the ticket ended, from protocol 6 on.').exactOptional(),
    reason: text,
  }),
);

export const earlierRejections = named(
  'EarlierRejections',
  z.object({
    votes: z
      .array(
        z.object({
          ticket: whole.describe('The id of the rejected ticket.'),
          state: openEnum(TICKET_STATES),
          action: openEnum(['same', 'other', 'unknown']).describe(
            '`same` for the same digest. Otherwise only the key is the same, and `unknown` means private arguments.',
          ),
          asked_at: time('When the rejected ticket was requested.'),
          at: voteTime,
          voter: text,
          key: voteKey,
          name: text,
          reason: text,
        }),
      )
      .describe(
        'Up to 10 votes against other tickets of the action or key (specification, 15.13), oldest ticket first.',
      ),
    omitted: whole.describe('The number of further rejections that were found.'),
    complete: yesNo.describe('False if the search failed or was cut off, so that rejections may be missing.'),
  }),
);

export const policy = named('Policy', specified<Policy>('15.1', { name: text, version: whole, kinds: texts }));

export const budget = named(
  'Budget',
  z.object({
    name: text,
    limit: whole,
    window_ms: whole.describe(
      'The length of a budget window, in milliseconds. `spent` resets to 0 after each window. 0 means that it never resets.',
    ),
    window_start: time('When the current window began.'),
    spent: whole,
    reserved: whole.describe('The sum of `cost_max` over the tickets that are granted, started or unsure.'),
  }),
);

export const halt = named(
  'Halt',
  z.object({
    scope: openEnum(HALT_SCOPES),
    name: text.describe('The halted kind of ticket or client id. Empty if `scope` is `all`.'),
    reason: text,
    by: text.describe(
      "The operator who set the halt, or `operators` if several approved it. Empty if a policy's `halt_after` set it.",
    ),
    revision: whole,
  }),
);
