import { READ_BOUNDS } from '@concordat/shared-state';
import { z } from 'zod';
import { base64url, digest, named, specified, text, whole } from '../answer-fields';
import { topic } from '../operation';
import { anyText, fields, hexDigest, integer } from '../request-fields';
import { atRevision, listOf, reader } from './state-fields';

/** Only a first check: the member validates the other fields with `validateRequest`. */
const read: z.ZodType<{ op: string }, { op: string }> = z.looseObject({ op: anyText }, 'must be an object');
const question = fields({
  nonce: hexDigest.describe('32 fresh random bytes, in hexadecimal.'),
  reads: listOf(read, READ_BOUNDS.reads).describe(
    'Requests that read keys, locks, tickets, policies or halts (specification, 14.10).',
  ),
  reader,
});
const example = { nonce: '5f'.repeat(32), reads: [{ op: 'get', key: 'config/model' }] };

const statement = named(
  'ReadStatement',
  z.object({
    node_id: text,
    revision: whole,
    answers: z.array(z.object({ digest, since: whole })),
    signature: base64url.describe('Specification, 14.10.'),
  }),
);

// Both operations share the NATS endpoint of an older operation, because a new endpoint would require operators to add
// permissions at the broker.
export const UNORDERED_READS = topic('Shared state', ['member'], {
  read_state: {
    summary: 'Returns linearizable results of reads, signed by a quorum. Nothing is ordered or stored.',
    role: 'reader',
    restricted: 'filtered',
    http: 'POST /api/v1/state/read/{nonce}',
    verb: 'state.read',
    request: question,
    example,
    answer: atRevision({
      results: z.array(specified('14.3')).describe('The result of each read, without the `revision` of the state.'),
      epoch: whole.describe('The epoch whose members signed the statements.'),
      statements: z.array(statement),
    }),
    errors: ['NO_READ_QUORUM', 'NOT_SUPPORTED', 'NO_QUORUM', 'LEAVING', 'SANDBOX_FAILED'],
    idempotent: true,
  },
  attest_reads: {
    summary: "Returns this member's signed digests of the results of reads. Members call this on each other.",
    role: 'reader',
    http: 'POST /api/v1/state/attest/{epoch}',
    verb: 'state.attest',
    internal: true,
    priority: 'peer',
    request: fields({ epoch: integer(0), questions: listOf(question, READ_BOUNDS.questions) }),
    example: { epoch: 0, questions: [example] },
    answer: statement,
    errors: ['BEHIND', 'NOT_SUPPORTED', 'SANDBOX_FAILED'],
    idempotent: true,
  },
});
