import { z } from 'zod';
import { base64url, digest, named, openEnum, specified, text, texts, whole, yesNo } from '../answer-fields';
import { topic } from '../operation';
import { fields, hexDigest, jsonObject } from '../request-fields';
import { atRevision, more } from './state-fields';

const namedKey = z.object({ name: text.describe("The operator's name, or the member's node id."), key: base64url });
const signer = namedKey.extend({ role: openEnum(['operator', 'member']) });
const threshold = whole.describe('The number of operators that must approve a change.');

const pendingChange = named(
  'PendingChange',
  z.object({
    id: digest,
    change: specified<{ readonly kind: string }>('16.2', { kind: text }),
    threshold,
    approvals: z.array(signer.extend({ expires_at: whole.describe('In milliseconds since 1970.') })),
    missing: z.array(signer).describe('The operators that have not approved, and also the members once a member has.'),
  }),
);

const quorumAfter = z.object({
  voters: texts,
  not_voting: z.array(z.object({ node_id: text, reason: text })),
  weight: whole.describe('The total weight of `voters`.'),
  quorum: whole,
  may_fail: whole.describe('The number of voters that can fail without losing the quorum.'),
});

/** The operators' pending changes. Approvals and withdrawals are signed, so they use `submit_state` (specification, 16.3). */
export const CHANGES = topic('Operators', ['member'], {
  list_changes: {
    role: 'reader',
    summary:
      "Lists the operators, their threshold and the changes that lack approvals, from this member's local state.",
    http: 'GET /api/v1/changes',
    verb: 'state.changes',
    request: fields({ after: hexDigest.optional().describe('The last change id of the previous page.') }),
    example: {},
    answer: atRevision({ threshold, operators: z.array(namedKey), changes: z.array(pendingChange), more }),
    errors: ['NOT_SUPPORTED'],
  },
  check_change: {
    role: 'reader',
    restricted: 'open',
    summary: 'Reports who could vote after a change of the member table, as this member sees it now. Changes nothing.',
    http: 'POST /api/v1/changes/check',
    // A new NATS endpoint would require operators to add permissions at the broker.
    verb: 'state.changes',
    selectedBy: 'change',
    request: fields({ change: jsonObject.describe('Specification, 16.2.') }),
    example: { change: { kind: 'leave', node_id: 'node-3', f: 0 } },
    answer: named(
      'ChangeCheck',
      z.object({
        loses_quorum: yesNo,
        warning: text.nullable().describe('Set if the change loses the quorum, or if no further failure is tolerated.'),
        after: quorumAfter
          .nullable()
          .describe('Null if the change affects no member, or violates the membership rules.'),
      }),
    ),
    idempotent: true,
  },
});
