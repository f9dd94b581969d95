import { z } from 'zod';
import { base64url, digest, named, specified, whole } from '../answer-fields';
import { topic } from '../operation';
import { fields, integer } from '../request-fields';

export const SNAPSHOTS = topic('The swarm', ['member'], {
  get_snapshot: {
    summary: 'Describes the newest snapshot that this member can supply, and keeps it for a minute. Needs no quorum.',
    role: 'reader',
    http: 'GET /api/v1/cluster/snapshot',
    answer: named(
      'SnapshotOffer',
      z.object({
        swarm_id: digest,
        base: whole.describe('The sequence of the checkpoint, or 0 before the first checkpoint.'),
        sequence: whole.describe('The last sequence in the snapshot.'),
        state_bytes: whole,
        certified: specified('7.12').nullable(),
        incomplete: z
          .boolean()
          .optional()
          .describe('True if the member failed to replay later decisions that it had executed before.'),
      }),
    ),
    errors: ['SNAPSHOT_GONE'],
  },
  list_snapshot_records: {
    summary: 'Returns about 512 KiB of the records of a snapshot that `get_snapshot` has described.',
    role: 'reader',
    http: 'GET /api/v1/cluster/snapshot/records',
    request: fields({
      base: integer(0),
      sequence: integer(0),
      from: integer(0).default(0).describe('The number of records to skip.'),
    }),
    example: { base: 4096, sequence: 4100 },
    answer: named('SnapshotRecords', z.object({ records: z.array(base64url).describe('Specification, 7.12.') })),
    errors: ['SNAPSHOT_GONE'],
  },
});
