import type { AskedTicket, Budget, Halt, Ticket } from './answers';
import { ownerText, type Share, shareOf, timeText, visible } from './state-text';
import { grouped } from './format';

/** Formats a client's name from the policy. The start of the client id is added, because names need not be unique. */
export function partyText(id: string, name: string, ownId: string | undefined): string {
  const suffix = [name !== '' && ownerText(id), id === ownId && 'you'].filter((part) => part !== false).join(', ');
  return visible(`${name === '' ? ownerText(id) : name}${suffix === '' ? '' : ` (${suffix})`}`);
}

/**
 * Returns true if the ticket is waiting for this client's vote and the policy still lists the client as an approver.
 */
export const mayVote = ({ awaited }: Pick<AskedTicket, 'awaited'>, ownId: string | undefined): boolean =>
  awaited.some(({ id, may_vote: isNamed }) => isNamed && id === ownId);

export const awaitedText = ({ awaited }: Pick<AskedTicket, 'awaited'>, ownId: string | undefined): string =>
  awaited
    .map(
      ({ id, name, may_vote: isNamed }) => `${partyText(id, name, ownId)}${isNamed ? '' : ' (no longer an approver)'}`,
    )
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

export function haltText({ scope, name, by, revision }: Halt): string {
  const what = scope === 'all' ? 'Everything' : `The ${scope} ${name}`;
  const automatic = scope === 'all' ? 'the succession' : 'its policy';
  return visible(`${what} is halted by ${by === '' ? automatic : ownerText(by)}, since revision ${revision}`);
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
