import { type AnswerOf, ApiError } from '@concordat/api';
import { type RequestedChange } from '@concordat/consensus';
import {
  Committee,
  type EpochTable,
  genesisToJson,
  REPUTATION_ONE,
  type Sequence,
  subjectsOf,
} from '@concordat/protocol';
import { nativeHash } from '@concordat/crypto';
import { type MembershipPort, type StatusPort } from '../member/member-port';
import { malformedOperation, unauthorised } from './refusals';

/** A membership change that was executed and accepted. */
export interface ExecutedChange {
  readonly proposalId: string;
  readonly sequence: Sequence;
  readonly change: RequestedChange;
  readonly status: 'accepted' | 'effective';
}

/**
 * Returns the member table of the epoch in which a change takes effect. That epoch has already begun, or is the next
 * epoch.
 */
function tableOf(member: StatusPort, { epoch }: RequestedChange): EpochTable {
  const { next } = member.state();
  const table = next?.epoch === epoch ? next : member.epochs.of(epoch)?.table;
  if (table === undefined) throw new RangeError(`epoch ${epoch} is neither a known epoch nor the next one`);
  return table;
}

const decidedFields = ({ proposalId, sequence, change, status }: ExecutedChange) => ({
  status,
  proposal_id: proposalId,
  node_id: change.nodeId,
  sequence,
  effective_epoch: change.epoch,
  first_sequence: change.boundary + 1,
});

/** Builds the response to a membership change, with the members of the epoch in which the change takes effect. */
export const membersAnswer = (member: StatusPort, executed: ExecutedChange) => ({
  ...decidedFields(executed),
  ...clusterFields(new Committee(tableOf(member, executed.change), nativeHash)),
});

/**
 * Builds the response to a join request: the members of the new epoch, and the connection parameters for the new
 * member.
 */
export const joinAnswer = (member: StatusPort, executed: ExecutedChange): AnswerOf<'add_member'> => ({
  ...membersAnswer(member, executed),
  connection_params: connectionParams(member, executed.change.nodeId),
});

/** Builds the response to a reputation update. */
export function reputationAnswer(member: StatusPort, executed: ExecutedChange): AnswerOf<'update_reputation'> {
  const { change } = executed;
  const reputation = tableOf(member, change).members.find(({ nodeId }) => nodeId === change.nodeId)?.reputation ?? 0;
  return {
    ...decidedFields(executed),
    new_reputation: reputation / REPUTATION_ONE,
    is_byzantine: member.swarm().byzantine.some((node) => node === change.nodeId),
  };
}

/** Returns the response fields that describe a committee. */
export const clusterFields = ({ n, f, quorumWeight, table }: Committee) => ({
  cluster_size: n,
  byzantine_threshold: f,
  quorum: quorumWeight,
  current_nodes: table.members.map(({ nodeId }) => nodeId),
});

/** Returns the parameters that a node needs to follow the swarm. */
export function connectionParams({ genesis, swarmId }: MembershipPort, node: string) {
  return {
    swarm: genesis.swarm,
    swarm_id: swarmId,
    subjects: subjectsOf(genesis.swarm).all,
    settings: { NODE_ID: node, JOIN: 'true' },
    genesis: genesisToJson(genesis),
  };
}

const MEMBERS_NAMED_MAX = 10;

/** Extends the reason for a change that names a node without a vote. */
function withMembers(reason: string, node: string, { table }: Committee): string {
  if (reason !== `${node} is not a member`) return reason;
  const names = table.members.map(({ nodeId }) => nodeId);
  const listed = names.length > MEMBERS_NAMED_MAX ? [...names.slice(0, MEMBERS_NAMED_MAX), '...'] : names;
  return `${reason}: use one of ${listed.join(', ')}, or first make it a voting member with \`concordat member join\``;
}

/** Converts a rejected membership change to an ApiError. */
export function refusedChange({ refusal, reason, nodeId }: RequestedChange, committee: Committee): ApiError {
  switch (refusal) {
    case 'unreadable':
      return malformedOperation(reason);
    case 'unauthorised':
      return unauthorised(reason);
    case 'nonce-used':
      return new ApiError(
        409,
        'NONCE_USED',
        `this change, or a later one from the same signers, was already executed: sign it again with a higher nonce (${reason})`,
        [{ field: 'nonce', message: reason }],
      );
    default:
      return new ApiError(409, 'CHANGE_REFUSED', withMembers(reason, nodeId, committee));
  }
}

/** Returns the error for a membership change that was ordered but not executed. */
export const notExecuted = (outcome: string): ApiError =>
  new ApiError(503, 'NOT_EXECUTED', `the change was ordered, but its outcome is ${outcome}: retry it`);
