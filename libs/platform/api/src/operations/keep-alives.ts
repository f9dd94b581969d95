import { BOUNDS, ROUND_BOUNDS } from '@concordat/shared-state';
import { z } from 'zod';
import { base64url, digest, named, text, whole } from '../answer-fields';
import { topic } from '../operation';
import { anyText, fields, hexDigest, integer } from '../request-fields';
import { listOf } from './state-fields';

const encoded = anyText.regex(/^[\w-]{1,1024}$/, 'must be base64url text of at most 1,024 characters');
const keepAlive = fields({
  counter: integer(1).describe('Greater than in every earlier keep-alive for these leases.'),
  leases: listOf(integer(1), BOUNDS.leasesAtOnce).describe('Leases that were created with `unordered`.'),
  expires_at: integer(0).describe('The deadline of this keep-alive, in milliseconds since 1970.'),
  key: encoded.describe('The public key that signed the envelopes that created the leases.'),
  signature: encoded.describe('Specification, 14.12.'),
});
const example = {
  counter: 1,
  leases: [1],
  expires_at: 1_800_000_000_000,
  key: 'A'.repeat(43),
  signature: 'A'.repeat(86),
};

const acknowledgement = named(
  'Acknowledgement',
  z.object({ node_id: text, digests: z.array(digest), signature: base64url.describe('Specification, 14.12.') }),
);

// Like the unordered reads, both operations share older NATS endpoints, so the broker needs no new permissions.
export const KEEP_ALIVES = topic('Shared state', ['member'], {
  keep_alive: {
    summary: 'Renews leases with the acknowledgements of a quorum. Nothing is ordered or stored.',
    role: 'proposer',
    restricted: 'open',
    http: 'POST /api/v1/state/renew/{counter}',
    verb: 'state.renew',
    priority: 'urgent',
    request: keepAlive,
    example,
    answer: z.object({
      epoch: whole.describe('The epoch whose members signed the acknowledgements.'),
      acknowledgements: z.array(acknowledgement),
    }),
    errors: ['INVALID_FIELD', 'NO_RENEWAL_QUORUM', 'NOT_SUPPORTED', 'NO_QUORUM', 'LEAVING'],
    idempotent: true,
  },
  attest_renewals: {
    summary: "Returns this member's signed acknowledgement of keep-alives. Members call this on each other.",
    role: 'reader',
    http: 'POST /api/v1/state/attest/renewals/{table_hash}',
    verb: 'state.attest',
    internal: true,
    priority: 'urgent',
    request: fields({ table_hash: hexDigest, keep_alives: listOf(keepAlive, ROUND_BOUNDS.keepAlives) }),
    example: { table_hash: '5f'.repeat(32), keep_alives: [example] },
    answer: acknowledgement,
    errors: ['INVALID_FIELD', 'BEHIND'],
    idempotent: true,
  },
});
