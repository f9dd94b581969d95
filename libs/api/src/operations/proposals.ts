import {
  CLIENT_CATEGORIES,
  eachItem,
  endOfValue,
  JsonText,
  METADATA_BYTES_MAX,
  OUTCOME_NAMES,
  parseCursor,
  PRIORITIES,
  VALUE_BYTES_MAX,
} from '@concordat/protocol';
import { z } from 'zod';
import {
  added,
  certified,
  counts,
  digest,
  duration,
  links,
  named,
  ratio,
  specified,
  text,
  texts,
  timestamp,
  unchecked,
  value,
  valueEncoding,
  whole,
  word,
  yesNo,
} from '../answer-fields';
import { NOT_KNOWN, NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import {
  anyText,
  asOrdered,
  bytes,
  fields,
  flag,
  id,
  integer,
  limit,
  ofProposal,
  oneOf,
  timeout,
} from '../request-fields';

/** Requests that may wait for their decision at one time; they cost memory, not work. */
const WAITING_MAX = 8_192;

const isObject = (given: unknown): boolean =>
  given instanceof JsonText
    ? given.text.startsWith('{')
    : typeof given === 'object' && given !== null && !Array.isArray(given);

const wait = flag.describe('Answer when it is executed, or its time is over.');
const proposal = fields({
  value: z.unknown().transform(asOrdered(VALUE_BYTES_MAX)).describe(`At most ${VALUE_BYTES_MAX} bytes.`),
  category: oneOf(CLIENT_CATEGORIES).default('general'),
  priority: oneOf(PRIORITIES).default('normal'),
  proposer_id: id.optional().describe('What the caller calls itself, `[A-Za-z0-9_-]{1,63}`; it proves nothing.'),
  require_unanimous: flag.describe('Order it only if every member approves it (specification, 9.10).'),
  timeout_ms: timeout.describe('It is decided within this time, or never.'),
  metadata: z
    .unknown()
    .meta({ type: 'object', additionalProperties: true, description: `At most ${METADATA_BYTES_MAX} bytes.` })
    .refine(isObject, 'must be a JSON object')
    .transform(asOrdered(METADATA_BYTES_MAX))
    .optional(),
  wait,
});

const prospects = {
  current_view: whole,
  leader_node: text,
  estimated_time_ms: whole,
  quorum_required: whole.describe('Members in a quorum; their least weight where votes are weighted.'),
};
const accepted = z.object({
  proposal_id: text,
  ...prospects,
  value_compacted: added('0.2.0', z.literal(true), 'Its text was too long, and was ordered as compact JSON.'),
  approved_in: text.exactOptional().describe('Ballot in which all members approved it.'),
});
const decision = {
  proposal_id: text,
  decided_value: value,
  value_encoding: valueEncoding,
  duration_ms: duration.describe("From this member's first sight of it; null when it came with its decision."),
  view: whole,
  byzantine_detected: texts.describe('Members with a proof on record, never suspects.'),
};
const decided = z.object({
  status: z.literal('decided'),
  ...decision,
  votes_received: whole,
  certificate: unchecked(certified('concordat.decision.v1', '9.8')),
});
const undecided = z.object({
  status: z.enum(['active', 'approved', 'expired', 'rejected']).describe('Only `active` may still be decided.'),
  proposal_id: text,
  current_phase: text,
  votes_by_phase: z.record(text, whole),
  view: whole,
  proposer: text,
  reason: text.exactOptional().describe('Why it is not decided: where all must approve, or a clock was wrong.'),
  missing: texts.exactOptional().describe('Where all must approve: members that have not voted.'),
});

const VALUES_MAX = 100;

/** Of a list that came as text, the texts of its items. */
function itemsOf(given: unknown): unknown {
  if (!(given instanceof JsonText) || !given.text.startsWith('[')) return given;
  const items: JsonText[] = [];
  eachItem(given.text, 0, (from) => {
    const end = endOfValue(given.text, from);
    if (items.length <= VALUES_MAX) items.push(new JsonText(given.text.slice(from, end)));
    return end;
  });
  return items;
}

const COUNTED = `must be a list of 1 to ${VALUES_MAX} values`;
const proposals = proposal.omit({ value: true, require_unanimous: true }).extend({
  values: z.preprocess(itemsOf, z.array(proposal.shape.value, COUNTED).min(1, COUNTED).max(VALUES_MAX, COUNTED)),
});
const proposed = z.union([accepted, accepted.extend(decided.shape), accepted.extend(undecided.shape)]);
const results = z
  .array(z.union([...proposed.options, z.object({ error: z.object({ status: whole, code: text, message: text }) })]))
  .describe(
    'For each value what `propose` answers, or its refusal. A certificate without `envelope` has that of the certificate before it.',
  );

const submitted = z.object({
  first_proposal_id: text,
  last_proposal_id: text,
  requests: whole,
  ...prospects,
  status: word(['active', 'decided', 'expired', 'rejected', 'partial']).describe('`partial`: its requests differ.'),
  sequence: whole.exactOptional().describe('This and the following fields: unless it is `active`.'),
  view: whole.exactOptional(),
  duration_ms: duration.exactOptional(),
  outcomes: counts(OUTCOME_NAMES).exactOptional().describe('Requests by what became of them.'),
  certificate: added(
    '0.2.0',
    unchecked(specified('9.8')),
    'If asked for: the certificate (specification, 9.8) without `envelope`, `proposal_id` and `request_index`, which the caller puts back.',
  ),
  certified: added('0.2.0', z.array(whole), 'With `certificate`: indexes of the requests that were decided.'),
  byzantine_detected: added('0.2.0', texts, 'With `certificate`: members with a proof on record.'),
});

const timer = z.object({
  timer: text.describe("`progress`: the leader's time for the oldest request; `new-view`: the next one's to begin."),
  started_at: timestamp,
  length_ms: z.number().min(0),
  runs_out_in_ms: z.number(),
  is_own: yesNo.describe("Whether it is this proposal's own."),
});
const why = z.object({
  proposal_id: text,
  status: word(['active', 'decided', 'expired', 'rejected']),
  phase: text,
  view: whole,
  leader: text,
  sequence: whole.nullable().describe('Null while no leader has proposed it, as far as this member knows.'),
  have: z.object({ members: texts, weight: whole }).describe('Who has done what a quorum must do next.'),
  need: whole.describe('Weight of a quorum.'),
  missing: z.array(z.object({ node_id: text, state: text, why: text })),
  links_down: links,
  timer: timer.nullable().describe('Null while nothing waits for a leader.'),
  reasons: texts,
  what_would_help: texts,
});

const cursor = anyText.refine(
  (given) => parseCursor(given) !== undefined,
  'must be the next_cursor of an earlier answer',
);
const history = z.object({
  total_decisions: whole,
  success_rate: ratio.nullable().describe('Decided requests among all that were ordered; null before the first.'),
  avg_duration_ms: duration,
  decisions_per_view: z.record(text, whole).describe('Of the latest views that decided any.'),
  recent_decisions: z.array(z.object({ ...decision, category: text, vote_count: whole, timestamp })),
  next_cursor: text.nullable().describe('`cursor` of the page of older decisions; null on the last.'),
});

const outcome = { proposal_id: text, status: word(['decided', 'expired', 'rejected']), category: text };
const batch = z.object({
  cursor: whole,
  sequence: whole,
  view: whole,
  digest,
  log_time: whole.describe("Milliseconds since 1970, by the swarm's clock."),
  decisions: z.array(z.object({ ...outcome, value, value_encoding: valueEncoding })),
});
const batches = z.object({
  cursor: whole.describe('`after` of the next request.'),
  executed: whole.describe('The last sequence that this member has executed.'),
  batches: z.array(batch),
});

export const PROPOSALS = topic('Proposals', ['member'], {
  propose: {
    summary: 'Has the swarm decide on a value, which the member signs for the caller.',
    since: '0.1.0',
    role: 'proposer',
    http: 'POST /api/v1/propose',
    query: ['wait'],
    verb: 'propose',
    inFlightMax: WAITING_MAX,
    request: named('Proposal', proposal),
    verbatim: ['value', 'metadata'],
    example: { value: { action: 'scale', replicas: 7 }, wait: true },
    answer: named('Proposed', proposed),
    errors: ['NOT_SUPPORTED', 'UNAUTHORISED', 'BALLOT_REFUSED', 'NOT_EXECUTED', ...NOT_ORDERED],
    waits: true,
  },
  propose_many: {
    summary:
      'Proposes up to 100 values in one call; each is decided by itself. After a status from 400 to 499 none was taken.',
    since: '0.2.0',
    role: 'proposer',
    http: 'POST /api/v1/propose-many',
    query: ['wait'],
    request: proposals,
    verbatim: ['values', 'metadata'],
    example: { values: [1, { action: 'scale' }], wait: true },
    answer: z.object({ results }),
    errors: NOT_ORDERED,
    waits: true,
  },
  submit_envelope: {
    summary: "Takes a client's own signed envelope. Handing it in twice is the same as once.",
    since: '0.1.0',
    role: 'proposer',
    http: 'POST /api/v1/submit',
    query: ['wait', 'certificate'],
    verb: 'submit',
    raw: 'envelope',
    inFlightMax: WAITING_MAX,
    request: named(
      'Envelope',
      fields({
        envelope: bytes().describe('Base64url (specification, 9.2).'),
        wait,
        certificate: flag.describe(
          'Answer with one certificate for all of its requests. Since 0.2.0: an older member refuses it with `INVALID_FIELD`, or ignores it over NATS.',
        ),
      }),
    ),
    answer: named('Submitted', submitted),
    errors: ['MALFORMED_ENVELOPE', 'INAUTHENTIC_REQUEST', 'NONCE_USED', ...NOT_ORDERED],
    idempotent: true,
    waits: true,
  },
  get_proposal: {
    summary: 'What became of a proposal; of a decided one, the certificate.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/consensus/{proposal_id}',
    verb: 'consensus',
    request: ofProposal,
    example: { proposal_id: 'node-0:0:1' },
    answer: named('Fate', z.union([decided, undecided])),
    errors: NOT_KNOWN,
  },
  explain_proposal: {
    summary: 'Why a proposal is not decided, and what would help.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/why',
    verb: 'why',
    request: ofProposal,
    example: { proposal_id: 'node-0:0:1' },
    answer: named('Why', why),
    errors: NOT_KNOWN,
  },
  get_history: {
    summary: 'The latest decisions, newest first, and sums over all decisions.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/history',
    verb: 'history',
    request: fields({
      limit: integer(1, 100).default(10),
      cursor: cursor.optional().describe('`next_cursor` of an earlier answer.'),
      scope: oneOf(['proposals', 'requests', 'all']).default('requests').describe('Specification, 13.2. Since 0.2.0.'),
    }),
    example: { limit: 5 },
    answer: named('History', history),
    errors: ['FUTURE_CURSOR'],
  },
  follow_decisions: {
    summary: 'Executed batches after a cursor, in order.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/decisions',
    verb: 'decisions',
    inFlightMax: 2_048,
    request: fields({
      after: integer(0)
        .default(0)
        .describe(
          'Cursor of the last batch that the caller knows. 2^53 - 1 without `wait_ms` only asks for `executed`.',
        ),
      limit: limit(1_000),
      wait_ms: integer(0, 25_000).default(0).describe('How long to wait while there is none.'),
    }),
    example: { after: 0, wait_ms: 2_000 },
    answer: named('Batches', batches),
    errors: ['DECISIONS_GONE', 'FUTURE_CURSOR', 'POOL_FULL', 'LEAVING'],
    waits: true,
  },
});
