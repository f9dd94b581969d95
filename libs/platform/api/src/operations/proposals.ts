import {
  CLIENT_CATEGORIES,
  eachItem,
  endOfValue,
  JsonText,
  METADATA_BYTES_MAX,
  OUTCOME_NAMES,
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
  openEnum,
  yesNo,
} from '../answer-fields';
import { NOT_KNOWN, NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import {
  asOrdered,
  bytes,
  fields,
  flag,
  hexDigest,
  historyPage,
  id,
  integer,
  limit,
  ofProposal,
  oneOf,
  timeout,
} from '../request-fields';
import { attestation } from './state-fields';

/** The maximum number of requests that may wait for a decision concurrently. Waiting requests use memory but no CPU. */
const WAITING_MAX = 8_192;

const isObject = (input: unknown): boolean =>
  input instanceof JsonText
    ? input.text.startsWith('{')
    : typeof input === 'object' && input !== null && !Array.isArray(input);

const wait = flag.describe('If true, the response is sent only when the request has been executed or has timed out.');
const proposal = fields({
  value: z
    .unknown()
    .transform(asOrdered(VALUE_BYTES_MAX))
    .describe(`The value to order, at most ${VALUE_BYTES_MAX} bytes.`),
  category: oneOf(CLIENT_CATEGORIES).default('general'),
  priority: oneOf(PRIORITIES).default('normal'),
  proposer_id: id
    .optional()
    .describe('A name that the caller chooses for itself, matching `[A-Za-z0-9_-]{1,63}`. It is not authenticated.'),
  require_unanimous: flag.describe(
    'If true, the proposal is ordered only if every member approves it (specification, 9.10).',
  ),
  timeout_ms: timeout.describe(
    'The deadline, in milliseconds from now. A proposal that is not decided by then expires, and is never decided.',
  ),
  metadata: z
    .unknown()
    .meta({
      type: 'object',
      additionalProperties: true,
      description: `Additional data about the proposal, at most ${METADATA_BYTES_MAX} bytes.`,
    })
    .refine(isObject, 'must be a JSON object')
    .transform(asOrdered(METADATA_BYTES_MAX))
    .optional(),
  wait,
});

const progressFields = {
  current_view: whole,
  leader_node: text,
  estimated_time_ms: whole,
  quorum_required: whole.describe(
    'The number of members in a quorum or, if votes are weighted, the minimum weight of a quorum.',
  ),
};
const accepted = z.object({
  proposal_id: text,
  ...progressFields,
  value_compacted: z
    .literal(true)
    .exactOptional()
    .describe("Present if the value's text was too long and was ordered as compact JSON."),
  approved_in: text.exactOptional().describe('The id of the ballot in which all members approved the proposal.'),
});
const decision = {
  proposal_id: text,
  decided_value: value,
  value_encoding: valueEncoding,
  duration_ms: duration.describe(
    'Milliseconds from when this member first saw the proposal to the decision. Null if this member learned of the proposal only when it was decided.',
  ),
  view: whole,
  byzantine_detected: texts.describe(
    'The members against which evidence is stored. Members that are only suspected are not listed.',
  ),
};
const decided = z.object({
  status: z.literal('decided'),
  ...decision,
  votes_received: whole,
  certificate: unchecked(certified('concordat.decision.v1', '9.8')),
});
const undecided = z.object({
  status: z
    .enum(['active', 'approved', 'expired', 'rejected'])
    .describe('Only an `active` proposal can still be decided.'),
  proposal_id: text,
  current_phase: text,
  votes_by_phase: z.record(text, whole),
  view: whole,
  proposer: text,
  reason: text
    .exactOptional()
    .describe('Why the proposal is not decided. Present if it needs unanimous approval, or if a clock was wrong.'),
  missing: texts
    .exactOptional()
    .describe('Only if the proposal needs unanimous approval: the members that have not voted.'),
});

const VALUES_MAX = 100;

/** Splits the JSON text of an array into the texts of its items. Returns any other input unchanged. */
function itemsOf(input: unknown): unknown {
  if (!(input instanceof JsonText) || !input.text.startsWith('[')) return input;
  const items: JsonText[] = [];
  eachItem(input.text, 0, (from) => {
    const end = endOfValue(input.text, from);
    if (items.length <= VALUES_MAX) items.push(new JsonText(input.text.slice(from, end)));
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
    'For each value, the response of `propose` or an error. A certificate without `envelope` shares the envelope of the preceding certificate.',
  );

const submitted = z.object({
  first_proposal_id: text,
  last_proposal_id: text,
  requests: whole,
  ...progressFields,
  status: openEnum(['active', 'decided', 'expired', 'rejected', 'partial']).describe(
    "`partial` means that the envelope's requests have different outcomes.",
  ),
  sequence: whole
    .exactOptional()
    .describe(
      'The sequence of the batch that contains the envelope. This and the following fields are absent while `status` is `active`.',
    ),
  view: whole.exactOptional(),
  duration_ms: duration.exactOptional(),
  outcomes: counts(OUTCOME_NAMES).exactOptional().describe('The number of requests with each outcome.'),
  certificate: unchecked(specified('9.8'))
    .exactOptional()
    .describe(
      'If requested: the certificate (specification, 9.8) without `envelope`, `proposal_id` and `request_index`, which the caller must add.',
    ),
  certified: z
    .array(whole)
    .exactOptional()
    .describe('Only with `certificate`: the indexes of the requests that were decided.'),
  byzantine_detected: texts
    .exactOptional()
    .describe('Only with `certificate`: the members against which evidence is stored.'),
});

const timer = z.object({
  timer: text.describe(
    '`progress` limits how long the leader may take to order the oldest request. `new-view` limits how long the next leader may take to start its view.',
  ),
  started_at: timestamp,
  length_ms: z.number().min(0),
  runs_out_in_ms: z.number(),
  is_own: yesNo.describe('True if the timer is waiting for this proposal, false if it is waiting for another request.'),
});
const why = z.object({
  proposal_id: text,
  status: openEnum(['active', 'decided', 'expired', 'rejected']),
  phase: text,
  view: whole,
  leader: text,
  sequence: whole
    .nullable()
    .describe('The proposed sequence. Null until this member has seen a leader propose the request.'),
  have: z
    .object({ members: texts, weight: whole })
    .describe(
      'The members that have already sent the vote or view-change request that the proposal is waiting for, and their total weight.',
    ),
  need: whole.describe('The weight that a quorum requires.'),
  missing: z.array(z.object({ node_id: text, state: text, why: text })),
  links_down: links,
  timer: timer.nullable().describe('The running view timer. Null if no request is waiting for a leader.'),
  reasons: texts,
  what_would_help: texts,
});

const signed = {
  epoch: added('0.7.0', whole, 'Only in a signed response: the epoch of the signers.'),
  attestations: added('0.7.0', z.array(attestation), 'The signatures of f + 1 members (specification, 14.7).'),
};
const history = z.object({
  total_decisions: whole,
  success_rate: ratio
    .nullable()
    .describe('The fraction of ordered requests that were decided. Null before the first request.'),
  avg_duration_ms: duration,
  decisions_per_view: z
    .record(text, whole)
    .describe('The number of decisions in each of the latest views that had any.'),
  recent_decisions: z.array(z.object({ ...decision, category: text, vote_count: whole, timestamp })),
  next_cursor: text.nullable().describe('Pass this as `cursor` to get older decisions. Null on the last page.'),
  ...signed,
});

const outcome = { proposal_id: text, status: openEnum(['decided', 'expired', 'rejected']), category: text };
const batch = z.object({
  cursor: whole,
  sequence: whole,
  view: whole,
  digest,
  log_time: whole.describe('The log time of the batch, in milliseconds since 1970.'),
  decisions: z.array(z.object({ ...outcome, value, value_encoding: valueEncoding })),
});
const batches = z.object({
  cursor: whole.describe('Pass this as `after` in the next request.'),
  executed: whole.describe('The last sequence that this member has executed.'),
  batches: z.array(batch),
  ...signed,
  bounds: added(
    '0.7.0',
    z.array(z.object({ ...attestation.shape, executed: whole, oldest: whole })),
    'Only with `nonce`: the signed bounds of the logs of 2f + 1 members (specification, 14.7).',
  ),
});

export const PROPOSALS = topic('Proposals', ['member'], {
  propose: {
    summary: 'Proposes a value for the swarm to decide. The member signs the request on behalf of the caller.',
    role: 'proposer',
    gatewaySigns: true,
    http: 'POST /api/v1/propose',
    query: ['wait'],
    verb: 'propose',
    inFlightMax: WAITING_MAX,
    request: named('Proposal', proposal),
    verbatim: ['value', 'metadata'],
    example: { value: { action: 'scale', replicas: 7 }, wait: true },
    answer: named('Proposed', proposed),
    errors: ['NOT_SUPPORTED', 'UNAUTHORISED', 'BALLOT_REFUSED', 'WOULD_LOSE_QUORUM', 'NOT_EXECUTED', ...NOT_ORDERED],
    waits: true,
  },
  propose_many: {
    summary:
      'Proposes up to 100 values in one call. Each value is decided separately. A 4xx status means that no value was accepted.',
    role: 'proposer',
    gatewaySigns: true,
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
    summary:
      'Submits an envelope that the client has signed. Submitting the same envelope again has no further effect.',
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
          "If true, the response contains one certificate for all of the envelope's requests.",
        ),
      }),
    ),
    answer: named('Submitted', submitted),
    errors: ['MALFORMED_ENVELOPE', 'INAUTHENTIC_REQUEST', 'NONCE_USED', 'WOULD_LOSE_QUORUM', ...NOT_ORDERED],
    idempotent: true,
    waits: true,
  },
  get_proposal: {
    summary: 'Returns the status of a proposal and, if it is decided, its certificate.',
    role: 'reader',
    http: 'GET /api/v1/consensus/{proposal_id}',
    verb: 'consensus',
    request: ofProposal,
    example: { proposal_id: 'node-0:0:1' },
    answer: named('Fate', z.union([decided, undecided])),
    errors: NOT_KNOWN,
  },
  explain_proposal: {
    summary: 'Explains why a proposal is not decided, and suggests remedies.',
    role: 'reader',
    http: 'GET /api/v1/why',
    verb: 'why',
    request: ofProposal,
    example: { proposal_id: 'node-0:0:1' },
    answer: named('Why', why),
    errors: NOT_KNOWN,
  },
  get_history: {
    summary: 'Returns the latest decisions, newest first, and statistics over all decisions.',
    role: 'reader',
    http: 'GET /api/v1/history',
    verb: 'history',
    request: fields({
      limit: historyPage.limit.default(10),
      cursor: historyPage.cursor.optional().describe('The `next_cursor` of an earlier response.'),
      scope: historyPage.scope.default('requests').describe('Specification, 13.2.'),
      oldest: historyPage.oldest
        .optional()
        .describe('With `cursor`: the history ends at this sequence, and f + 1 members sign the page. Since 0.7.0.'),
    }),
    example: { limit: 5 },
    answer: named('History', history),
    errors: ['FUTURE_CURSOR', 'BEHIND', 'NOT_ATTESTED'],
  },
  follow_decisions: {
    summary: 'Returns the executed batches after a cursor, in log order.',
    role: 'reader',
    http: 'GET /api/v1/decisions',
    verb: 'decisions',
    inFlightMax: 2_048,
    request: fields({
      after: integer(0)
        .default(0)
        .describe(
          'The cursor of the last batch that the caller has received. To get only `executed`, pass 2^53 - 1 and omit `wait_ms`.',
        ),
      limit: limit(1_000),
      wait_ms: integer(0, 25_000)
        .default(0)
        .describe('How long to wait for a new batch if there is none, in milliseconds.'),
      attest: flag.describe('If true, f + 1 members sign the batches. Since 0.7.0.'),
      nonce: hexDigest.optional().describe('Returns `bounds` instead of batches, signed with this nonce. Since 0.7.0.'),
    }),
    example: { after: 0, wait_ms: 2_000 },
    answer: named('Batches', batches),
    errors: ['DECISIONS_GONE', 'FUTURE_CURSOR', 'NOT_ATTESTED', 'POOL_FULL', 'LEAVING'],
    waits: true,
  },
});
