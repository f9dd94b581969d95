import { z } from 'zod';
import { base64url, digest, named, openEnum, specified, text, whole } from '../answer-fields';
import { topic } from '../operation';
import { fields, hexDigest } from '../request-fields';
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

/** The operators' pending changes. Approvals and withdrawals are signed, so they use `submit_state` (specification, 16.3). */
export const CHANGES = topic('Operators', ['member'], {
  list_changes: {
    since: '0.3.0',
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
});
