import { amountText } from '@concordat/shared-state/cost-terms';
import { type ClientNames, shownKey, withLabel } from '@concordat/shared-state/display-names';
import type { AskedTicket, Budget, Halt, Ticket } from './answers';
import { ownerText, type Share, shareOf, timeText, visible } from './state-text';
import { grouped } from './format';

/** Formats a cost. The plain number stays visible, because a vote covers that number and not the unit. */
export const costText = (cost: number, { unit }: Ticket): string =>
  unit === undefined ? grouped(cost) : `${visible(amountText(cost, unit))} (${grouped(cost)})`;

/** Describes the cost that a vote on a ticket approves. */
export const approvedCostText = (ticket: Ticket): string =>
  ticket.cost_from === undefined
    ? `at most ${costText(ticket.cost_max, ticket)}`
    : `${costText(ticket.cost_max, ticket)}, the argument at ${visible(ticket.cost_from)}`;

/** Formats a client, with the label that a policy gives it. */
export function partyText(id: string, label: string, ownId: string | undefined, names?: ClientNames): string {
  const you = label === '' ? ' (you)' : ', you';
  return visible(withLabel(`${ownerText(id, names)}${id === ownId ? you : ''}`, label));
}

/**
 * Returns true if the ticket is waiting for this client's vote and the policy still lists the client as an approver.
 */
export const mayVote = ({ awaited }: Pick<AskedTicket, 'awaited'>, ownId: string | undefined): boolean =>
  awaited.some(({ id, keys = [id], may_vote: isNamed }) => isNamed && keys.some((key) => key === ownId));

export const awaitedText = (
  { awaited }: Pick<AskedTicket, 'awaited'>,
  ownId: string | undefined,
  names?: ClientNames,
): string =>
  awaited
    .map(({ id, keys = [id], name, may_vote: isNamed }) => {
      const key = keys.find((each) => each === ownId) ?? shownKey({ id, keys }, names);
      return `${partyText(key, name, ownId, names)}${isNamed ? '' : ' (no longer an approver)'}`;
    })
    .join(', ');

const SHARES = { majority: 'a majority', two_thirds: 'two thirds', unanimous: 'all' } as const;

export const ruleText = (rule: AskedTicket['rule']): string =>
  typeof rule === 'number' ? `approvals with a total weight of ${rule}` : `${SHARES[rule]} of its approvers`;

export const leftText = (expiresAt: number, now: number): string =>
  expiresAt > now ? `${timeText(expiresAt - now)} left` : 'expired';

export function budgetShare(
  { name, limit, spent, reserved, window_ms: windowMs, window_start: start }: Budget,
  now: number,
): Share {
  const window = windowMs === 0 ? '' : `; resets in ${timeText(Math.max(0, start + windowMs - now))}`;
  const detail = `${grouped(spent)} spent and ${grouped(reserved)} reserved of ${grouped(limit)}${window}`;
  return { ...shareOf(visible(name), spent + reserved, limit, grouped, 'spent'), detail };
}

export function haltText({ scope, name, by, revision }: Halt, names?: ClientNames): string {
  const what = scope === 'all' ? 'Every ticket' : `The ${scope} ${scope === 'agent' ? (names?.[name] ?? name) : name}`;
  const automatic = scope === 'all' ? 'the succession' : 'its policy';
  return visible(`${what} is halted by ${by === '' ? automatic : ownerText(by, names)}, since revision ${revision}`);
}

/** Describes a ticket after members have counted the user's vote. */
export function countedText({ id, state, reason }: Pick<Ticket, 'id' | 'state' | 'reason'>): string {
  const now = state === 'asked' ? 'is waiting for more votes' : `is ${state}${reason === '' ? '' : `: ${reason}`}`;
  return visible(`Your vote is counted. Ticket ${id} ${now}.`);
}

const STATE_TITLES: Readonly<Record<string, string>> = {
  asked: 'Waiting for a vote',
  granted: 'Granted: the action has not started',
  started: 'Started: the action is running',
  unsure: 'Unsure: the action may or may not have happened',
  done: 'Done',
  failed: 'Failed',
  no_effect: 'Ended without effect',
  refused: 'Refused',
  revoked: 'Revoked',
  lapsed: 'Lapsed: the ticket expired before its action started',
};

/** Returns the heading for a ticket in this state. */
export const stateTitle = (state: Ticket['state']): string => STATE_TITLES[state] ?? visible(state);
