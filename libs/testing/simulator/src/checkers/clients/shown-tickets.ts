import type { Ticket } from '@concordat/shared-state';
import type { ClientModel } from './model';
import { actsUnder } from './terms';
import { isShrunk, type Known } from './ticket-memory';

/** The fields of a request that match a ticket. A partial ticket repeats only those. */
export type Presented = Partial<Pick<Ticket, 'key' | 'resource' | 'digest'>>;

const BLANK = {
  ...{ key: '', resource: '', requester: '', purpose: '', policy: '', reason: '', digest: '0'.repeat(64) },
  ...{ cost_max: 0, policy_version: 0, asked_at: 0, expires_at: 0, exclusive: false, votes: [], waiting_for: [] },
  ...{ arguments: null, budget: null, executor: null, store: null, fence: null, started_at: null, use_by: null },
  ...{ settle_by: null, cost: null, result: null, ended_by: null },
} as const;

/** Returns true if a whole ticket is in the scope of a restricted client (Spec §17.7). */
export function takesPart(model: ClientModel, id: string, ticket: Ticket): boolean {
  const policies = [model.policies.get(ticket.policy)?.[ticket.policy_version - 1], model.policyOf(ticket.kind)];
  const involved = [ticket.requester, ticket.executor, ...ticket.votes.map(({ voter }) => voter)];
  return involved.includes(id) || policies.every((policy) => actsUnder(id, policy));
}

function isHidden(model: ClientModel, id: string, known: Known): boolean {
  if (!model.isRestricted(id)) return false;
  if (!isShrunk(known)) return !takesPart(model, id, known.ticket);
  const approvers = model.policyOf(known.ticket.kind)?.approvers ?? [];
  return known.account !== id && !approvers.some((approver) => approver.id === id);
}

/** Returns a ticket as the client with this id must get it, after it has presented a key or an action (Spec §15.12). */
export function shownTo(model: ClientModel, id: string, known: Known, presented: Presented): Ticket {
  const { ticket, account } = known;
  const partial = {
    ...BLANK,
    ...presented,
    id: ticket.id,
    revision: ticket.id,
    state: ticket.state,
    kind: ticket.kind,
  };
  if (isHidden(model, id, known)) return { ...partial, partial: 'hidden' };
  if (!isShrunk(known)) return ticket;
  // The index of actions does not lead to the caller's id, which is in the record of the key.
  const caller = presented.key === undefined ? undefined : /#([0-9a-f]{16})\]$/.exec(ticket.purpose)?.[1];
  return {
    ...partial,
    partial: 'shrunk',
    requester: model.clients.has(account) ? account : '',
    purpose: caller === undefined ? '' : `[caller #${caller}]`,
    started_at: ticket.started_at,
  };
}
