import { CAPABILITIES_MAX, PROTOCOL_MAX, REASON_LENGTH_MAX } from '@concordat/protocol';
import { z } from 'zod';
import { base64url, digest, named, ratio, specified, text, texts, whole, yesNo } from '../answer-fields';
import { NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import { fields, flag, id, jsonObject, timeout } from '../request-fields';
import { SIGNATURE_HEADER } from '../routes';

const nonce = z.int().min(1).optional();
const ofNode = fields({
  nonce: nonce.describe(
    'A number that must be greater than the last nonce of the same signers, for example the current time in milliseconds. Optional only in local swarms.',
  ),
  node_id: text,
});
const withKey = ofNode.extend({
  epoch: whole,
  stable_sequence: whole,
  public_key: base64url,
  proof_of_possession: base64url,
  bls_key: base64url.optional(),
  bls_possession: base64url.optional(),
});
const f = whole.optional();
const capabilities = z.array(id).max(CAPABILITIES_MAX).optional();
/** A join request without a key, which registers an observer. */
export const observer = fields({ node_id: id, capabilities, initial_reputation: z.number().optional() });
const joining = withKey.extend({ ...observer.shape, f });
const score = ofNode.extend({ behavior_score: ratio, reason: text.max(REASON_LENGTH_MAX) });

const ofProposal = z.object({ proposal_id: text, node_id: text });
const pending = ofProposal.extend({
  status: z.literal('pending'),
  warning: text
    .exactOptional()
    .describe('Set if the swarm tolerates no further failure after the change, or loses its quorum.'),
});
const decided = pending.extend({
  status: z
    .enum(['accepted', 'effective'])
    .describe('`effective` means that the epoch with this change has begun at this member.'),
  sequence: whole,
  effective_epoch: whole,
  first_sequence: whole.describe('The first sequence of `effective_epoch`.'),
});
const cluster = { cluster_size: whole, byzantine_threshold: whole, quorum: whole, current_nodes: texts };
const changed = decided.extend(cluster);
const connection = z.object({
  swarm: text,
  swarm_id: digest,
  subjects: text,
  settings: z
    .record(text, text)
    .describe('The settings that the new node needs, in addition to those that every node needs.'),
  genesis: specified('2.3'),
});
const joined = changed.extend({ connection_params: connection });
const observing = ofProposal.extend({
  ...cluster,
  status: z.literal('observer'),
  next_step: text.describe('How the observer becomes a voting member.'),
  connection_params: connection,
});
const scored = decided.extend({
  new_reputation: ratio,
  is_byzantine: yesNo.describe('Whether the responding member has evidence against `node_id`.'),
});

const wait = z.enum(['decision', 'epoch'], 'must be decision or epoch').default('decision');
const force = flag.describe('Submits the change even if too few members could vote afterwards.');

/**
 * Returns the properties common to all operations that change the member table. These operations respond with 200 if
 * the event named by `wait` (the decision or the new epoch) has happened, and with 202 otherwise.
 */
const change = <D extends z.ZodType, A extends z.ZodType>(name: string, document: D, done: A) =>
  ({
    role: 'proposer',
    query: ['wait', 'timeout_ms', 'force'],
    request: fields({ wait, timeout_ms: timeout, force }),
    document: named(name, document),
    headers: {
      [SIGNATURE_HEADER]:
        'The signatures that approve the change: of an operator, or of a quorum of members (specification, 7.9).',
    },
    answer: named(`${name}Answer`, z.union([done, pending])),
    statuses: [200, 202],
    errors: ['UNAUTHORISED', 'NONCE_USED', 'CHANGE_REFUSED', 'WOULD_LOSE_QUORUM', 'NOT_EXECUTED', ...NOT_ORDERED],
    waits: true,
  }) as const;

const approval = specified('12.4', { key: base64url, signature: base64url }).exactOptional();

export const MEMBERS = topic('Members', ['member'], {
  add_member: {
    summary: 'Adds a node as a member. A node without a key is registered as an observer, which has no vote.',
    http: 'POST /api/v1/cluster/join',
    verb: 'cluster.join',
    ...change('Join', z.union([joining, observer]), z.union([joined, observing])),
    example: { node_id: 'observer-1', capabilities: ['gpu'] },
  },
  remove_member: {
    summary: 'Removes a member from the swarm.',
    http: 'POST /api/v1/cluster/leave',
    verb: 'cluster.leave',
    ...change('Leave', ofNode.extend({ f }), changed),
  },
  rotate_member_key: {
    summary: "Replaces a member's key.",
    http: 'POST /api/v1/cluster/rotate',
    verb: 'cluster.rotate',
    ...change('Rotate', withKey, changed),
  },
  isolate_member: {
    summary: 'Isolates a member that evidence proves Byzantine, so that its signatures no longer count.',
    http: 'POST /api/v1/cluster/isolate',
    verb: 'cluster.isolate',
    ...change('Isolate', ofNode.extend({ proof: base64url }), changed),
  },
  release_member: {
    summary: 'Ends the isolation of a member, so that its votes count again.',
    http: 'POST /api/v1/cluster/release',
    verb: 'cluster.release',
    ...change('Release', ofNode, changed),
  },
  upgrade_member: {
    summary:
      'Records that a member supports a newer protocol. The swarm switches to that protocol once all members support it.',
    http: 'POST /api/v1/cluster/upgrade',
    verb: 'cluster.upgrade',
    ...change('Upgrade', ofNode.extend({ protocol: z.int().min(2).max(PROTOCOL_MAX) }), changed),
  },
  update_reputation: {
    summary: "Submits a behaviour score for a member. The score makes up 30 % of the member's new reputation.",
    http: 'POST /api/v1/reputation/update',
    verb: 'reputation.update',
    ...change('Reputation', score, scored),
  },
  command_member: {
    summary: 'Sends this member a command that a guard or an operator has signed.',
    role: 'anybody',
    http: 'POST /api/v1/control',
    verb: 'control',
    priority: 'urgent',
    request: named('SignedNote', jsonObject.describe('Specification, 12.2 and 12.4.')),
    answer: named(
      'Controlled',
      z.object({
        node_id: text,
        done: text.describe('A human-readable description of what the member did.'),
        approval,
      }),
    ),
    errors: ['UNAUTHORISED', 'REQUEST_REFUSED'],
  },
});
