import { z } from 'zod';
import { base64url } from '../answer-fields';
import { topic } from '../operation';
import { fields, integer } from '../request-fields';

export const MIGRATION = topic('The swarm', ['member'], {
  approve_migration: {
    summary:
      "Returns this member's approvals of the upgrades that migrate a swarm from an old protocol. Members call this on each other.",
    since: '0.7.0',
    role: 'reader',
    // The broker's permissions of every release cover this endpoint.
    verb: 'cluster.epochs',
    selectedBy: 'migrate_to',
    internal: true,
    priority: 'urgent',
    request: fields({ migrate_to: integer(1).describe('The protocol to which the caller migrates.') }),
    example: { migrate_to: 6 },
    answer: z.object({
      signatures: z.array(base64url).describe('Specification, 7.15. Empty if this member has nothing to approve.'),
    }),
    errors: ['NOT_SUPPORTED'],
  },
});
