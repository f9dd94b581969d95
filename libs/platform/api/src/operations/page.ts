import { RULES } from '@concordat/shared-state';
import { z } from 'zod';
import { text, texts, whole, openEnum, yesNo } from '../answer-fields';
import { NOT_KNOWN } from '../errors';
import { topic } from '../operation';
import { anyText, fields, flag, id, integer } from '../request-fields';
import { APPLICATIONS } from './applications';
import { CHANGES } from './changes';
import { EVIDENCE } from './evidence';
import { CLIENTS } from './clients';
import { LOG, WITNESSES } from './log';
import { PROPOSALS } from './proposals';
import { SECURITY_STATUS, THREATS } from './protection';
import { STATE } from './state';
import { entry, key, prefix, revision } from './state-fields';
import { SWARM } from './swarm';
import { budget, earlierRejections, halt, ticket } from './ticket-fields';
import { TICKETS } from './tickets';

const names = z
  .record(text, text)
  .exactOptional()
  .describe('The names of the admitted clients in this response, by client id.');

const checks = z
  .record(text, CHANGES.check_change.answer)
  .exactOptional()
  .describe('Who could vote after the changes of the member table, by change id.');

const { total_decisions, avg_duration_ms, recent_decisions } = PROPOSALS.get_history.answer.shape;
const listed = recent_decisions.element
  .omit({ decided_value: true, value_encoding: true, byzantine_detected: true })
  .extend({ value: text.describe("The beginning of the value's JSON text.") });
const processes = z.object({
  members: z.array(z.object({ node_id: text, runs: yesNo })),
  attacks: z.array(z.object({ kind: text, what: text })),
  attack: z.object({ kind: text, running: yesNo, said: texts }).nullable(),
});
const shownEntry = entry.extend({
  value: text.describe('The beginning of the value.'),
  bytes: whole.describe('The size of the whole value, in bytes.'),
});
const { party, before } = TICKETS.list_tickets.request.shape;
const shownTicket = ticket.extend({
  unit: z
    .object({ name: text, decimals: whole })
    .exactOptional()
    .describe("The unit of costs, if the ticket's policy has one."),
});
const ticketPage = TICKETS.list_tickets.answer.omit({ revision: true });
const askedTicket = shownTicket.extend({
  equal: z
    .array(ticket.pick({ id: true, state: true }))
    .nullable()
    .exactOptional()
    .describe('The equal tickets that members have found, if any. Null if the search failed.'),
  rejections: earlierRejections
    .exactOptional()
    .describe('Absent only if no other ticket of the action or key has a rejection.'),
  rule: z.union([openEnum(RULES), whole]).describe("The approval rule for the ticket's cost."),
  awaited: z.array(
    z.object({
      id: text,
      name: text,
      keys: texts.exactOptional().describe('The clients that now vote for this approver. The default is `id` alone.'),
      may_vote: yesNo.describe('Whether the policy still lists this approver.'),
    }),
  ),
});
const logger = id.optional().describe('The node id of the memory logger to ask. Default: any.');
const shownClient = CLIENTS.list_clients.answer.shape.clients.element.extend({
  report: CLIENTS.get_quotas.answer.shape.quotas.element.exactOptional().describe("The client's quota and its use."),
});
const shownApp = APPLICATIONS.get_app.answer.shape.app.extend({ code: text.exactOptional(), code_bytes: whole });
const yes = z.literal(true);
const order = z.union(
  [
    fields({ kill: id }),
    fields({ start: id }),
    fields({ attack: id }),
    fields({ calm: yes }),
    fields({ propose: yes }),
  ],
  'must be one of {"kill":NODE}, {"start":NODE}, {"attack":KIND}, {"calm":true}, {"propose":true}',
);

const read = { role: 'reader' } as const;
/** Common properties of the operations that are forwarded to a member. The member validates the proposal id. */
const forwarded = { ...read, request: fields({ proposal_id: text }), errors: [...NOT_KNOWN, 'NO_MEMBER'] } as const;

const browsed = { role: 'reader', errors: ['NOT_SUPPORTED', 'NO_MEMBER'] } as const;

export const PAGE = topic('The live page', ['page'], {
  get_page: {
    summary:
      'Returns the overview that the live page shows. A section is null if the service that provides it does not respond.',
    ...read,
    http: 'GET /api/v1/page',
    answer: z.object({
      served_by: text,
      elsewhere: texts,
      status: SWARM.get_cluster_status.answer.nullable(),
      decisions: z.object({ total_decisions, avg_duration_ms, recent: z.array(listed) }).nullable(),
      protection: SECURITY_STATUS.get_security_status.answer.nullable(),
      threats: THREATS.list_threats.answer.nullable(),
      log: LOG.get_log_status.answer.nullable(),
      log_heads: WITNESSES.list_log_heads.answer.nullable(),
      local: processes.nullable().describe('The processes that `concordat up` runs.'),
    }),
  },
  get_page_trust: {
    summary: 'Returns the genesis, and the epoch chain after a given epoch, for verification in the live page.',
    ...read,
    http: 'GET /api/v1/page/trust',
    request: fields({ after: integer(0).default(0) }),
    answer: z.object({ genesis: z.unknown(), epochs: z.unknown() }),
  },
  get_page_proposal: {
    summary: 'Returns the status of a proposal, as reported by a member.',
    ...forwarded,
    http: 'GET /api/v1/page/decisions/{proposal_id}',
    answer: PROPOSALS.get_proposal.answer,
  },
  explain_page_proposal: {
    summary: "Returns a member's explanation of why a proposal is not decided.",
    ...forwarded,
    http: 'GET /api/v1/page/why/{proposal_id}',
    answer: PROPOSALS.explain_proposal.answer,
  },
  get_page_state: {
    summary:
      "Returns one result page each of keys, locks and leases from a member's local state, without ordering a request.",
    role: 'reader',
    http: 'GET /api/v1/page/state',
    request: fields({
      prefix: prefix.describe('Lists only keys and locks with this prefix.'),
      keys_after: key.optional(),
      locks_after: key.optional(),
      leases_after: revision.optional(),
    }),
    answer: STATE.get_state_usage.answer.omit({ namespaces: true }).extend({
      keys: STATE.list_keys.answer.extend({ entries: z.array(shownEntry) }),
      locks: STATE.list_locks.answer.describe('The locks, each with its first holders and waiters.'),
      leases: STATE.list_leases.answer,
      names,
    }),
    errors: ['NOT_SUPPORTED', 'NO_MEMBER'],
  },
  get_page_key: {
    summary: "Returns a key's entry with its whole value from a member's local state, or null if the key is absent.",
    ...browsed,
    http: 'GET /api/v1/page/key',
    request: fields({ key }),
    answer: STATE.get_key.answer.omit({ proof: true }),
  },
  get_page_clients: {
    summary: 'Returns one result page of the admitted clients with their quotas, and the shares of the parties.',
    ...browsed,
    http: 'GET /api/v1/page/clients',
    request: fields({
      search: anyText.default('').describe('A client id, or the beginning of a party, a name or `party/name`.'),
      after: CLIENTS.list_clients.request.shape.after,
    }),
    answer: CLIENTS.get_quotas.answer.extend({ clients: z.array(shownClient), next: text.nullable() }),
  },
  get_page_client: {
    summary: 'Returns one client with its quota, and the namespaces that name it.',
    ...browsed,
    http: 'GET /api/v1/page/client',
    request: fields({ client: anyText.describe('A client id, or `party/name`.') }),
    answer: z.object({ client: shownClient, namespaces: z.array(z.object({ prefix: text, writes: yesNo })) }),
    errors: ['UNKNOWN_CLIENT', ...browsed.errors],
  },
  get_page_apps: {
    summary: "Lists the applications from a member's local state.",
    ...browsed,
    http: 'GET /api/v1/page/apps',
    answer: APPLICATIONS.list_apps.answer,
  },
  get_page_app: {
    summary: "Returns one application from a member's local state.",
    ...browsed,
    http: 'GET /api/v1/page/app',
    request: fields({ app: anyText, code: flag.describe('If true, the response includes the code.') }),
    answer: APPLICATIONS.get_app.answer.extend({ app: shownApp, names }),
    errors: ['UNKNOWN_APP', ...browsed.errors],
  },
  get_page_tickets: {
    summary:
      'Returns one result page each of tickets that await votes and of unsure tickets, plus the budgets and halts.',
    role: 'reader',
    http: 'GET /api/v1/page/tickets',
    request: fields({ party, asked_before: before, unsure_before: before }),
    answer: z.object({
      asked: ticketPage.extend({ tickets: z.array(askedTicket) }),
      unsure: ticketPage.extend({ tickets: z.array(shownTicket) }),
      budgets: z.array(budget).describe('The budgets that are closest to their limits.'),
      budgets_in_all: whole,
      halts: z.array(halt),
      names,
    }),
    errors: ['NOT_SUPPORTED', 'NO_POLICY', 'NO_MEMBER'],
  },
  get_page_ticket: {
    summary: 'Returns one ticket in any state, with its approvers while it awaits votes.',
    role: 'reader',
    http: 'GET /api/v1/page/ticket',
    request: TICKETS.get_ticket.request.pick({ ticket: true }),
    answer: z.object({
      ticket: z.union([askedTicket, shownTicket]),
      names,
      passkey_origins: z.array(z.string()).optional().describe('Where the awaited approvers vote with passkeys.'),
    }),
    errors: ['UNKNOWN_TICKET', 'NOT_SUPPORTED', 'NO_POLICY', 'NO_MEMBER'],
  },
  get_page_arguments: {
    summary: "Returns one part of a ticket's arguments, as reported by a member.",
    role: 'reader',
    http: 'GET /api/v1/page/arguments',
    request: TICKETS.get_arguments.request,
    answer: TICKETS.get_arguments.answer,
    errors: [...TICKETS.get_arguments.errors, 'NO_MEMBER'],
  },
  get_page_changes: {
    summary: 'Returns the operators, their threshold, and one result page of the pending changes.',
    role: 'reader',
    http: 'GET /api/v1/page/changes',
    request: CHANGES.list_changes.request,
    answer: CHANGES.list_changes.answer.extend({ names, checks }),
    errors: ['NOT_SUPPORTED', 'NO_MEMBER'],
  },
  search_page_log: {
    summary: 'Forwards `search_log` to a memory logger.',
    role: 'reader',
    http: 'GET /api/v1/page/log',
    request: LOG.search_log.request.extend({ logger }),
    answer: LOG.search_log.answer.extend({ names }),
    errors: [...LOG.search_log.errors, 'NO_LOGGER'],
  },
  get_page_log_proof: {
    summary: "Returns the proof of an audit log entry, for the members' head of that log if it covers the entry.",
    role: 'reader',
    http: 'GET /api/v1/page/log/proof',
    request: fields({ index: integer(0), logger }),
    answer: z.object({
      proof: LOG.prove_log_entry.answer,
      witnessed: LOG.get_log_status.answer.shape.witnessed.describe('The head of this log, as a member reports it.'),
      names,
    }),
    errors: [...LOG.prove_log_entry.errors, 'NO_LOGGER'],
  },
  get_page_evidence: {
    summary: 'Returns one piece of evidence, as stored by a member.',
    role: 'reader',
    http: 'GET /api/v1/page/evidence/{id}',
    request: EVIDENCE.get_evidence.request,
    answer: EVIDENCE.get_evidence.answer,
    errors: [...EVIDENCE.get_evidence.errors, 'NO_MEMBER'],
  },
  submit_page_vote: {
    summary: 'Submits ticket votes that were signed in the browser. Works like `submit_state`.',
    role: 'proposer',
    http: 'POST /api/v1/page/vote',
    request: STATE.submit_state.request,
    answer: STATE.submit_state.answer,
    errors: [...STATE.submit_state.errors, 'NO_MEMBER'],
    idempotent: true,
    waits: true,
  },
  press_page_button: {
    summary: 'Performs one action on a local swarm, such as killing a member or starting an attack.',
    ...read,
    role: 'proposer',
    gatewaySigns: true,
    http: 'POST /api/v1/local',
    document: order,
    answer: z.unknown(),
    errors: ['NOT_LOCAL', 'FOREIGN_PAGE', 'ORDER_REFUSED', 'NO_CONTROL', 'NO_MEMBER'],
  },
});
