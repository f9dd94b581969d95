import { fail, type Failure } from '../results';
import { approverWithKey, belongsTo } from './approver-keys';
import type { Policies } from './policies';
import type { Approver, Policy, Ticket } from './types';

/**
 * Returns the approver for which a key votes on a ticket, as the ticket's policy version `recorded` lists it (Spec
 * §18.3). The current policy assigns the keys, so a removed key stops voting at once, and its replacement can vote on
 * tickets that already wait.
 */
export function approverOf(
  policies: Pick<Policies, 'of'>,
  recorded: Policy,
  ticket: Ticket,
  key: string,
): Approver | Failure {
  if (key === ticket.requester) return fail('NOT_PERMITTED', 'own_ticket');
  const policy = policies.of(ticket.kind);
  const current = policy && approverWithKey(policy, key);
  const approver = recorded.approvers.find(({ id }) => id === current?.id);
  if (current === undefined || approver === undefined)
    return fail('NOT_PERMITTED', 'not_approver', { caller: key, policy: ticket.policy });
  const isOwn = (id: string): boolean => belongsTo(current, id) || belongsTo(approver, id);
  if (isOwn(ticket.requester)) return fail('NOT_PERMITTED', 'own_ticket');
  // Operators may have merged two approvers, or moved a key, after the key voted.
  const other = ticket.votes.find(
    ({ voter, key: used = voter }) => voter !== approver.id && (isOwn(voter) || isOwn(used)),
  );
  return other === undefined ? approver : fail('HAS_VOTED', 'voted_as_other_approver', { voter: other.voter });
}
