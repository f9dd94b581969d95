import { z } from 'zod';
import { base64url, certified, named, text } from '../answer-fields';
import { NOT_KNOWN } from '../errors';
import { topic } from '../operation';
import { fields, integer, ofProposal } from '../request-fields';

const NO_KEY = ['NO_SWARM_KEY', 'SWARM_KEY_NOT_MADE'] as const;
const what = z.enum(['decision', 'checkpoint'], 'must be decision or checkpoint');

export const SWARM_KEY = topic("The swarm's key", ['member'], {
  get_swarm_key: {
    summary: 'The key that the members of this epoch share, with its certificate.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/key',
    verb: 'cluster.key',
    answer: named('SwarmKey', certified('concordat.swarm-key.v1', '9.9')),
    errors: NO_KEY,
  },
  get_public_shares: {
    summary: "What each member's part of the swarm's signature is checked with.",
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/shares',
    verb: 'cluster.shares',
    answer: named('SwarmShares', certified('concordat.swarm-shares.v1', '9.9')),
    errors: NO_KEY,
  },
  get_checkpoint: {
    summary: 'The newest stable checkpoint under one signature of the swarm.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/checkpoint',
    verb: 'cluster.checkpoint',
    answer: named('Checkpoint', certified('concordat.checkpoint.v1', '9.9')),
    errors: [...NO_KEY, 'NO_CHECKPOINT', 'TOO_FEW_PARTS'],
  },
  get_compact_certificate: {
    summary: 'The certificate of a decision under one signature of the swarm.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/consensus/{proposal_id}/certificate',
    verb: 'certificate',
    request: ofProposal,
    example: { proposal_id: 'node-0:0:1' },
    answer: named('CompactDecision', certified('concordat.compact-decision.v1', '9.9')),
    errors: [...NO_KEY, ...NOT_KNOWN, 'NOT_DECIDED', 'TOO_FEW_PARTS'],
  },
  get_partial_signature: {
    summary: "This member's part of the swarm's signature under what it knows of a sequence.",
    since: '0.1.0',
    role: 'reader',
    verb: 'cluster.sign',
    request: fields({ epoch: integer(0), sequence: integer(1), what }),
    example: { epoch: 0, sequence: 1, what: 'decision' },
    answer: z.object({ node_id: text, signature: base64url.describe('96 bytes.') }),
    errors: ['UNKNOWN_SEQUENCE', 'SWARM_KEY_NOT_MADE'],
  },
});
