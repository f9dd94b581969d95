import { z } from 'zod';
import { base64url, certified, named, text } from '../answer-fields';
import { NOT_KNOWN } from '../errors';
import { topic } from '../operation';
import { fields, integer, ofProposal } from '../request-fields';

const NO_KEY = ['NO_SWARM_KEY', 'SWARM_KEY_NOT_MADE'] as const;
const what = z.enum(['decision', 'checkpoint'], 'must be decision or checkpoint');

export const SWARM_KEY = topic("The swarm's key", ['member'], {
  get_swarm_key: {
    summary: 'Returns the public swarm key of the current epoch, with its certificate.',
    role: 'reader',
    http: 'GET /api/v1/cluster/key',
    verb: 'cluster.key',
    answer: named('SwarmKey', certified('concordat.swarm-key.v1', '9.9')),
    errors: NO_KEY,
  },
  get_public_shares: {
    summary: "Returns the public key shares that verify each member's partial signatures.",
    role: 'reader',
    http: 'GET /api/v1/cluster/shares',
    verb: 'cluster.shares',
    answer: named('SwarmShares', certified('concordat.swarm-shares.v1', '9.9')),
    errors: NO_KEY,
  },
  get_checkpoint: {
    summary: 'Returns the latest stable checkpoint, with a single signature made with the swarm key.',
    role: 'reader',
    http: 'GET /api/v1/cluster/checkpoint',
    verb: 'cluster.checkpoint',
    answer: named('Checkpoint', certified('concordat.checkpoint.v1', '9.9')),
    errors: [...NO_KEY, 'NO_CHECKPOINT', 'TOO_FEW_PARTS'],
  },
  get_compact_certificate: {
    summary: 'Returns a compact certificate of a decision, with a single signature made with the swarm key.',
    role: 'reader',
    http: 'GET /api/v1/consensus/{proposal_id}/certificate',
    verb: 'certificate',
    request: ofProposal,
    example: { proposal_id: 'node-0:0:1' },
    answer: named('CompactDecision', certified('concordat.compact-decision.v1', '9.9')),
    errors: [...NO_KEY, ...NOT_KNOWN, 'NOT_DECIDED', 'TOO_FEW_PARTS'],
  },
  get_partial_signature: {
    summary: "Returns this member's partial signature on the decision or checkpoint at a sequence.",
    role: 'reader',
    verb: 'cluster.sign',
    request: fields({ epoch: integer(0), sequence: integer(1), what }),
    example: { epoch: 0, sequence: 1, what: 'decision' },
    answer: z.object({ node_id: text, signature: base64url.describe('96 bytes.') }),
    errors: ['UNKNOWN_SEQUENCE', 'SWARM_KEY_NOT_MADE'],
  },
});
