import { z } from 'zod';
import {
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
  openEnum,
  yesNo,
} from '../answer-fields';
import { topic } from '../operation';
import { anyText, bytes, fields, hexDigest, id, integer, limit } from '../request-fields';
import { ticketForecast } from './clients';
import { attestation, WAITING_MAX } from './state-fields';

const PROBLEM_CODES = [
  'execution_failed',
  'migrating',
  'states_differ',
  'checkpoint_blocked',
  'byzantine_member',
  'genesis_mismatch',
  'no_peer_responds',
  'reconnect_failed',
  'certificate_expired',
  'certificate_expiring',
  'disk_nearly_full',
  'disk_limit_exceeded',
  'tokens_file_invalid',
  'client_change_failed',
  'slow_progress',
  'log_time_ahead',
  'share_nearly_full',
  'quota_nearly_full',
  'client_expiring',
  'policy_unsatisfiable',
  'limit_exceeds_memory',
  'log_not_written',
  'log_damaged',
] as const;
/** The kinds of problem that a process reports. */
export type ProblemCode = (typeof PROBLEM_CODES)[number];

const common = {
  status: openEnum(['healthy', 'degraded', 'partitioned', 'halted']).describe('The status of the responding member.'),
  current_view: whole,
  total_nodes: whole,
  byzantine_threshold: whole.describe('f, the number of Byzantine members that the swarm tolerates.'),
  epoch: whole,
  operator_threshold: whole
    .exactOptional()
    .describe('The number of operators that must approve a change. Only in the status.'),
  epoch_ends_at: whole
    .nullable()
    .describe('The last sequence of the current epoch. Null until a membership change is decided.'),
  problems: z
    .array(z.object({ code: openEnum(PROBLEM_CODES), message: text }))
    .describe('The conditions that stop the responding member or its peers from working, or soon will.'),
};
const member = {
  node_id: text,
  is_leader: yesNo,
  isolated: yesNo.describe('True if the swarm has isolated the member as Byzantine. Its signatures then do not count.'),
  not_voting_because: text.nullable().describe('Why the member does not vote. Null if it votes.'),
};

const health = z.object({
  ...common,
  ...member,
  swarm_id: digest.describe("The hash of this member's genesis."),
  current_phase: text,
  leader_node: text,
  byzantine_nodes: texts,
  out_of_reach: texts.describe('The members with which this member cannot exchange messages.'),
  votes: yesNo.describe('False if the member table does not list this node with its key, or marks it as isolated.'),
  reputation_score: ratio.nullable().describe("This member's reputation. Null if the node is not a member."),
  broker_problem: text
    .nullable()
    .describe('Why the member lacks required subscriptions at the broker. Null if it has all of them.'),
  total_decisions: whole,
  consensus_history_size: whole.describe('The number of decisions that this member can look up.'),
  protocol: whole.describe("The newest protocol that this member's software supports."),
  public_keys: z.array(base64url).describe('The signing keys that this node can use: its own, and the next one.'),
  release: text.describe("The version of this member's software."),
  clock: whole.describe("The system clock of the member's machine, in milliseconds since 1970."),
  time: whole.describe(
    'The current time from which this member computes request deadlines: the later of its clock and log time, in milliseconds since 1970 (specification, 6.3).',
  ),
  time_decided_in: text.nullable().describe('The id of a decided proposal whose certificate proves the log time.'),
  oldest_waiting_ms: whole.describe('How long the oldest request has waited at this member. 0 if none waits.'),
  clients: whole.describe('The number of records in the client table.'),
  clients_max: whole.describe(
    'The capacity of the client table. When the table is full, new clients are rejected and `status` is `degraded`.',
  ),
});

const nodeStatus = z.object({
  ...member,
  state: openEnum(['healthy', 'behind', 'wrong-clock', 'unreachable', 'byzantine']),
  reputation_score: ratio.describe('The reputation in the member table of the current epoch.'),
  weight: whole.describe("The weight of the member's vote. 0 while the member is isolated."),
  total_decisions: whole
    .nullable()
    .describe("The member's number of decisions. Null if the member is unreachable or far behind."),
  protocol: whole.describe(
    'The newest protocol that the member supports, according to the member table. The swarm uses the lowest value among its members.',
  ),
});
const nextEpoch = z.object({
  epoch: whole,
  first_sequence: whole,
  total_nodes: whole,
  byzantine_threshold: whole,
  nodes: texts,
  table: base64url.describe('The encoded member table, in base64url (specification, 2.4).'),
});
const group = z.object({ members: texts, weight: whole, quorum: yesNo });
const disk = z.object({
  used_bytes: whole.describe('The size of the data directory.'),
  limit_bytes: whole.nullable().describe('The size limit of the data directory. Null if there is none.'),
  limit_age_ms: whole.nullable().describe('The age at which decisions are deleted. Null if there is none.'),
  limit_sequences: whole.nullable().describe('The number of sequences to keep. Null if there is no such limit.'),
  free_bytes: whole.nullable().describe('The free space on the disk. Null if it is unknown.'),
  reserve_bytes: whole.describe('The free space below which the member rejects new writes.'),
  accepts_writes: yesNo,
  bytes_per_day: whole.describe('The rate of new decisions and index entries in the last day, or since the start.'),
  days_left: z
    .number()
    .min(0)
    .nullable()
    .describe(
      'The time until the member rejects new writes at that rate. Null if a limit or a rate of 0 prevents that.',
    ),
});
const memory = z.object({
  limit_bytes: whole.describe("The memory limit of the member's control group, or the memory of its machine."),
  state_bytes_max: whole.describe("The largest shared state that fits into that memory, and into the member's heap."),
});
const ticketRoom = ticketForecast.extend({
  holder: text.nullable().describe('A client as `party/name`, a party, `~pool`, or null for the limit of the state.'),
});
const clusterStatus = z.object({
  ...common,
  healthy_nodes: whole,
  byzantine_nodes: whole,
  quorum: whole,
  can_tolerate_more_failures: yesNo,
  consensus_possible: yesNo,
  connectivity: z.object({
    groups: z.array(group).describe("Groups of members that can reach each other. This member's group is first."),
    links_down: links.describe('Directed links on which no message has arrived for a long time.'),
    one_way: links.describe('The links in `links_down` whose opposite direction works.'),
  }),
  node_statuses: z.array(nodeStatus),
  observers: z
    .array(z.object({ node_id: text, capabilities: texts, proposal_id: text }))
    .exactOptional()
    .describe(
      'The 32 nodes that last joined without a key. They have no vote, and no other field counts them. Absent for a restricted client.',
    ),
  current_leader: text,
  view_changes_count: whole.describe(
    'The number of view changes in this epoch. With HotStuff, the number of failed views, without the planned ends of terms.',
  ),
  swarm: text,
  swarm_id: digest,
  next_epoch: nextEpoch.nullable().describe('The next epoch, with the membership changes decided so far.'),
  executed_sequence: whole,
  stable_sequence: whole.describe('The sequence of the last stable checkpoint.'),
  fast_path_share: z
    .number()
    .nullable()
    .describe(
      "The fraction of this member's last 100 sequences that were decided on the fast path. Null before the first sequence, and in an epoch without the fast path.",
    ),
  disk: disk.describe('The disk use of the responding member.'),
  memory: memory.describe('The memory of the responding member.'),
  ticket_room: ticketRoom
    .nullable()
    .exactOptional()
    .describe(
      'The limit, share or quota that tickets fill first. Null if no ticket has run. Absent for a restricted client.',
    ),
  oldest_waiting: text.nullable().describe('The id of the proposal that has waited longest at this member.'),
});

const checkpoint = specified('7.7', { sequence: whole, state_digest: digest });

/**
 * A member's PREPARE or COMMIT. Each field is a field of the signed message (Spec, Appendix A.1). Any other field, such
 * as a weight, is ignored.
 */
const vote = z.object({
  voter: id,
  phase: z.enum(['prepare', 'commit'], 'must be prepare or commit'),
  epoch: integer(0),
  view: integer(0),
  sequence: integer(0),
  digest: anyText.regex(/^[0-9a-f]{64}$/, 'must be a digest in lower-case hexadecimal'),
  signature: bytes(),
  share: bytes()
    .optional()
    .describe("The member's signature share. Only in swarms whose certificates use aggregate signatures."),
});

export const SWARM = topic('The swarm', ['member'], {
  get_health: {
    summary:
      'Returns the health of this member. While the member is partitioned or halted, the HTTP status is 503, with the same fields.',
    role: 'anybody',
    http: 'GET /api/v1/health',
    verb: 'health',
    priority: 'urgent',
    answer: named('Health', health),
    statuses: [200, 503],
  },
  get_cluster_status: {
    summary: 'Returns the status of the swarm and of each member, as seen by this member.',
    role: 'reader',
    restricted: 'open',
    http: 'GET /api/v1/cluster/status',
    verb: 'cluster.status',
    answer: named('ClusterStatus', clusterStatus),
  },
  get_certified_state: {
    summary: 'Returns the latest checkpoint that a quorum certified, with the signatures.',
    role: 'reader',
    http: 'GET /api/v1/cluster/certified',
    answer: named('CertifiedState', z.object({ epoch: whole, checkpoint })),
    errors: ['NO_CHECKPOINT'],
  },
  relay_vote: {
    summary:
      "Relays a member's signed consensus message (PREPARE or COMMIT) to the other members. This is not a vote on a ticket (use `submit_state`) or in a ballot (use `cast_vote`).",
    role: 'anybody',
    http: 'POST /api/v1/vote',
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
    summary: 'Returns the epoch chain after a given epoch: each later member table, with its proof.',
    role: 'reader',
    restricted: 'open',
    http: 'GET /api/v1/cluster/epochs',
    verb: 'cluster.epochs',
    // This limit also applies to `confirm_epoch`, which uses the same NATS endpoint. The limit is high because
    // `confirm_epoch` requests stay open while members wait for each other's signatures.
    inFlightMax: WAITING_MAX,
    // The page size is small because one member table with 100 members, plus its proof, takes about 40 kB.
    request: fields({ after: integer(0).default(0), limit: limit(16) }),
    example: { after: 0 },
    answer: named('EpochChain', certified('concordat.epochs.v1', '7.7')),
  },
});

export const EPOCH_CONFIRMATION = topic('The swarm', ['member'], {
  confirm_epoch: {
    summary: "Returns the signatures of a quorum on the current epoch and the caller's nonce. No request is ordered.",
    role: 'reader',
    restricted: 'open',
    http: 'GET /api/v1/cluster/epochs/confirm/{nonce}',
    // This operation shares the NATS endpoint of `list_epochs`, because a new endpoint would require operators to add
    // permissions at the broker.
    verb: 'cluster.epochs',
    priority: 'urgent',
    request: fields({
      nonce: hexDigest.describe('32 fresh random bytes, in hexadecimal.'),
      epoch: integer(0)
        .optional()
        .describe(
          "Requests only this member's signature, for the given epoch. Members use this field when they call each other.",
        ),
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
