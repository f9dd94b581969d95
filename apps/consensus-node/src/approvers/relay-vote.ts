import { type AnswerOf, type InputOf } from '@concordat/api';
import { nativeHash } from '@concordat/crypto';
import { invariant } from '@concordat/protocol';
import { assertionProblem, FAILURE_MESSAGES, type PasskeyVote, voteChallenge } from '@concordat/shared-state';
import { orderState } from '../api/order-state';
import { forbidden, readLocally } from '../api/scoped-reads';
import { checkedRequest, failed } from '../api/state-refusals';
import { type OrderingPort } from '../member/member-port';
import { invalidPasskey } from './ceremony';

/**
 * Orders a vote of the passkey `id`. Every member verifies it again at this party's expense, so a session alone must not
 * be able to order anything. Rejects with an ApiError.
 */
export async function relayVote(
  member: OrderingPort,
  id: string,
  request: InputOf<'submit_passkey_vote'>,
): Promise<AnswerOf<'submit_passkey_vote'>> {
  const vote = checkedRequest({ ...request, op: 'passkey_vote' }) as PasskeyVote;
  if (vote.voter !== id) throw forbidden(`must set the field voter to its own id ${id}`);
  const { revision } = readLocally(member, id, 'get_ticket', { ticket: vote.ticket });
  const client = member.shared.view.clients.get(id);
  invariant(client?.passkey !== undefined, 'only an admitted passkey has a session');
  if (vote.revision < client.revision) throw failed({ revision, error: 'STALE_APPROVAL', reason: 'assertion_stale' });
  const challenge = voteChallenge(nativeHash, member.swarmId, vote);
  const problem = assertionProblem(nativeHash, { key: client.key, passkey: client.passkey }, challenge, vote.assertion);
  if (problem !== undefined) throw invalidPasskey(FAILURE_MESSAGES.NOT_PERMITTED[problem]);
  return orderState(member, 'passkey_vote', request);
}
