import { z } from 'zod';
import {
  added,
  base64url,
  certified,
  digest,
  links,
  named,
  ratio,
  specified,
  text,
  texts,
  whole,
  word,
  yesNo,
} from '../answer-fields';
import { topic } from '../operation';
import { anyText, bytes, fields, hexDigest, id, integer, limit } from '../request-fields';
import { attestation, WAITING_MAX } from './state-fields';

const common = {
  status: word(['healthy', 'degraded', 'partitioned']).describe('Of the member that answers.'),
  current_view: whole,
  total_nodes: whole,
  byzantine_threshold: whole.describe('f: how many members may be faulty.'),
  epoch: whole,
  epoch_ends_at: whole.nullable().describe('Its last sequence; null while no change of members is decided.'),
};
const member = {
  node_id: text,
  is_leader: yesNo,
  isolated: yesNo.describe('Proven Byzantine by decision: its signatures count for nothing.'),
  not_voting_because: added('0.2.0', text.nullable(), 'Null while it votes.'),
};

const health = z.object({
  ...common,
  ...member,
  current_phase: text,
  leader_node: text,
  byzantine_nodes: texts,
  out_of_reach: texts.describe('Members with which this one exchanges no messages.'),
  votes: yesNo.describe('False where the table does not name it with its key, or isolates it.'),
  reputation_score: ratio.nullable().describe('Null for a node that is no member.'),
  broker_problem: added('0.3.0', text.nullable(), 'Why the member lacks subscriptions that it needs; else null.'),
  total_decisions: whole,
  consensus_history_size: whole.describe('Decisions that this member can tell of.'),
  protocol: whole.describe('The newest protocol that its software knows.'),
  clock: added('0.2.0', whole, 'Milliseconds since 1970, by the clock of its machine.'),
  time: added('0.2.0', whole, 'The time from which deadlines are counted (specification, 6.3).'),
  time_decided_in: added('0.2.0', text.nullable(), 'A decided proposal whose certificate proves log time.'),
  clients: added('0.3.0', whole, 'Records in the client table.'),
  clients_max: added('0.3.0', whole, 'With this many records, new clients are refused and `status` is `degraded`.'),
});

const nodeStatus = z.object({
  ...member,
  state: word(['healthy', 'behind', 'wrong-clock', 'unreachable', 'byzantine']),
  reputation_score: ratio.describe("As the epoch's table has it."),
  weight: whole.describe('Of its vote; 0 while it is isolated.'),
  total_decisions: whole.nullable().describe('Null for a member that is not heard, or is far behind.'),
  protocol: whole.describe('The newest that it knows, by the table. The swarm follows the lowest.'),
});
const nextEpoch = z.object({
  epoch: whole,
  first_sequence: whole,
  total_nodes: whole,
  byzantine_threshold: whole,
  nodes: texts,
  table: base64url.describe('Its bytes in base64url (specification, 2.4).'),
});
const group = z.object({ members: texts, weight: whole, quorum: yesNo });
const clusterStatus = z.object({
  ...common,
  healthy_nodes: whole,
  byzantine_nodes: whole,
  quorum: whole,
  can_tolerate_more_failures: yesNo,
  consensus_possible: yesNo,
  connectivity: z.object({
    groups: z.array(group).describe("Members that reach each other, this member's group first."),
    links_down: links.describe('Ways over which nothing came for long.'),
    one_way: links.describe('Those of them whose other direction works.'),
  }),
  node_statuses: z.array(nodeStatus),
  current_leader: text,
  view_changes_count: whole.describe('In this epoch; with HotStuff, the views without a block.'),
  swarm: text,
  swarm_id: digest,
  next_epoch: nextEpoch.nullable().describe('As decided so far.'),
  executed_sequence: whole,
  stable_sequence: whole.describe('Of the last stable checkpoint.'),
  fast_path_share: z
    .number()
    .nullable()
    .describe('Of the last 100 sequences here, 0 to 1. Null before the first, and in an epoch without the fast path.'),
  oldest_waiting: text.nullable().describe('The proposal that has waited here for longest.'),
});

const checkpoint = specified('7.7', { sequence: whole, state_digest: digest });

/** Each field is one of the signed message (Spec, Appendix A.1). Whatever else stands there, such as a weight, counts for nothing. */
const vote = z.object({
  voter: id,
  phase: z.enum(['prepare', 'commit'], 'must be prepare or commit'),
  epoch: integer(0),
  view: integer(0),
  sequence: integer(0),
  digest: anyText.regex(/^[0-9a-f]{64}$/, 'must be a digest in lower-case hexadecimal'),
  signature: bytes(),
  share: bytes().optional().describe('Where certificates are aggregates.'),
});

export const SWARM = topic('The swarm', ['member'], {
  get_health: {
    summary: 'How this member is. Over HTTP 503 while it is partitioned, with the same fields.',
    since: '0.1.0',
    role: 'anybody',
    http: 'GET /api/v1/health',
    verb: 'health',
    answer: named('Health', health),
    statuses: [200, 503],
  },
  get_cluster_status: {
    summary: 'The swarm as this member sees it.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/status',
    verb: 'cluster.status',
    answer: named('ClusterStatus', clusterStatus),
  },
  get_certified_state: {
    summary: 'The newest state that a quorum certified, with its signatures.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/certified',
    answer: named('CertifiedState', z.object({ epoch: whole, checkpoint })),
    errors: ['NO_CHECKPOINT'],
  },
  relay_vote: {
    summary: "Brings a member's signed vote to the other members.",
    since: '0.1.0',
    role: 'anybody',
    http: 'POST /api/v1/vote',
    ignoresQuery: true,
    verb: 'vote',
    document: named('Vote', vote),
    answer: named('Relayed', z.object({ status: z.literal('relayed'), voter: text, view: whole, sequence: whole })),
    statuses: [202],
    errors: ['MALFORMED_MESSAGE', 'VOTE_UNSIGNED', 'UNKNOWN_VOTER', 'BAD_SIGNATURE', 'VOTE_REFUSED'],
    idempotent: true,
  },
});

export const EPOCHS = topic('The swarm', ['member', 'validator'], {
  list_epochs: {
    summary: 'Changes of members after an epoch, each with its proof.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/epochs',
    verb: 'cluster.epochs',
    // It also bounds `confirm_epoch`, where members wait for each other.
    inFlightMax: WAITING_MAX,
    // A table of a hundred members and its proof have some 40 kB.
    request: fields({ after: integer(0).default(0), limit: limit(16) }),
    example: { after: 0 },
    answer: named('EpochChain', certified('concordat.epochs.v1', '7.7')),
  },
});

export const EPOCH_CONFIRMATION = topic('The swarm', ['member'], {
  confirm_epoch: {
    summary: "Signatures of a quorum over the current epoch and the caller's nonce. Nothing is ordered for it.",
    since: '0.3.0',
    role: 'reader',
    http: 'GET /api/v1/cluster/epochs/confirm/{nonce}',
    // A verb of its own would need new permissions at the broker.
    verb: 'cluster.epochs',
    request: fields({
      nonce: hexDigest.describe('32 fresh random bytes.'),
      epoch: integer(0)
        .optional()
        .describe("Asks only for this member's signature, in that epoch. Members ask each other with it."),
    }),
    example: { nonce: '5f'.repeat(32) },
    answer: named(
      'EpochConfirmation',
      z.object({
        epoch: whole,
        table_hash: digest,
        signatures: z.array(attestation).describe('Specification, 14.9.'),
      }),
    ),
    errors: ['BEHIND', 'NOT_ATTESTED', 'NOT_A_MEMBER', 'POOL_FULL'],
  },
});
