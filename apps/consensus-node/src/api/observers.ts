import { type AnswerOf, ApiError, observer as observerBody } from '@concordat/api';
import { utf8Bytes } from '@concordat/protocol';
import { parsed } from '@concordat/service';
import { type MembershipPort, type OrderingPort } from '../member/member-port';
import { clusterFields, connectionParams, notExecuted } from './change-answers';
import { ordered } from './proposed';

/** Returns whether a join request registers an observer. Such a request has no key and no approvals. */
export const isObserver = (body: unknown, header: string | undefined): boolean =>
  header === undefined && observerBody.safeParse(body).success;

/** Explains how an observer gets a vote. */
function nextStep({ genesis }: MembershipPort, node: string): string {
  const steps =
    genesis.local === true
      ? `run \`concordat member add-node --node-id ${node} --detach --swarm ${genesis.swarm}\` on this machine`
      : `create its key and broker credentials, start it with connection_params, and let the operators run \`concordat member join --node-id ${node} --key FILE\``;
  return `${node} is an observer and has no vote, because the request had no key. To make it a voting member, ${steps}.`;
}

/**
 * Records an observer in the log, as a decision of category `configuration`. An observer has no vote and is not added
 * to the member table. Therefore any caller with permission to propose may register one.
 */
export async function registerObserver(
  member: OrderingPort,
  body: unknown,
  timeoutMs: number,
): Promise<AnswerOf<'add_member'>> {
  const observer = parsed(observerBody, body);
  const { node_id: node } = observer;
  if (member.committee.indexOf(node) !== undefined)
    throw new ApiError(409, 'CHANGE_REFUSED', `${node} is already a member`);
  const value = utf8Bytes(JSON.stringify({ observer }));
  const { proposalId, outcome } = await ordered(member, 'configuration', value, timeoutMs);
  if (outcome === undefined) return { status: 'pending', proposal_id: proposalId, node_id: node };
  if (outcome !== 'decided') throw notExecuted(outcome);
  return {
    status: 'observer',
    proposal_id: proposalId,
    node_id: node,
    next_step: nextStep(member, node),
    ...clusterFields(member.committee),
    connection_params: connectionParams(member, node),
  };
}
