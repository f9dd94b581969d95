import type { ClientStatus, Policy, Ticket } from '@concordat/shared-state';
import { amountText, ruleFor } from '@concordat/shared-state/cost-terms';
import type { ClientNames } from '@concordat/shared-state/display-names';
import { numberWord, sentence } from '../../model/format';
import { ownerText } from '../../model/state-text';

export type Tone = 'good' | 'care' | 'bad' | 'plain';

interface Status {
  readonly text: string;
  readonly tone: Tone;
}

const STATUS: Readonly<Record<Ticket['state'], Status>> = {
  asked: { text: 'Waiting for approval', tone: 'care' },
  granted: { text: 'Approved, not started yet', tone: 'good' },
  started: { text: 'Being carried out', tone: 'good' },
  unsure: { text: 'Started, but the result is unknown', tone: 'care' },
  done: { text: 'Carried out', tone: 'good' },
  failed: { text: 'Failed, possibly after having an effect', tone: 'bad' },
  no_effect: { text: 'Ended without any effect', tone: 'plain' },
  refused: { text: 'Rejected', tone: 'bad' },
  revoked: { text: 'Cancelled', tone: 'plain' },
  lapsed: { text: 'Expired before it was carried out', tone: 'plain' },
};

export const statusOf = ({ state, votes }: Ticket): Status =>
  state === 'refused' && votes.at(-1)?.approve === true
    ? { text: 'Stopped: too little budget was left', tone: 'bad' }
    : STATUS[state];

/** `replaced` means that the requester got a new key after its request. */
export type RequesterStatus = ClientStatus | 'replaced';

export const REQUESTER_WARNINGS: Readonly<Record<Exclude<RequesterStatus, 'active'>, string>> = {
  revoked: 'This requester’s access was revoked',
  expired: 'This requester’s access has expired',
  departed: 'This requester’s organisation has left',
  replaced: 'This requester’s key was replaced',
};

export function waitingText(count: number, isCutOff: boolean): string {
  if (count === 0) return 'Waiting for you';
  return `${isCutOff ? 'At least ' : ''}${count} ${count === 1 ? 'request is' : 'requests are'} waiting for you`;
}

/** Groups the digits with spaces, because a comma is the decimal separator in many countries. */
export const moneyText = (cost: number, unit: Policy['unit']): string =>
  amountText(cost, unit).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, '\u202f'));

/** Returns a ticket's amount, or undefined if it has none. */
export function amountOf(
  { cost_max: cost, cost_from: source }: Ticket,
  unit: Policy['unit'],
): { readonly text: string; readonly isClaimed: boolean } | undefined {
  const isClaimed = source === undefined;
  if (isClaimed && cost === 0) return undefined;
  return { text: `${isClaimed ? 'Up to ' : ''}${moneyText(cost, unit)}`, isClaimed };
}

/** Says how many approvals a ticket of this cost needs. */
export function neededText(policy: Policy, cost: number): string {
  const rule = ruleFor(policy, cost);
  const { approvers, caps } = policy;
  if (rule === 'unanimous') return 'Everybody must approve';
  if (rule !== 0 && (caps.length > 0 || approvers.some(({ weight = 1 }) => weight !== 1))) {
    const shares = { majority: 'more than half of all points', two_thirds: 'two thirds of all points' };
    const points = typeof rule === 'number' ? pointsText(rule) : shares[rule];
    return `Needs ${points}${caps.length > 0 ? ', with a limit for each group' : ''}`;
  }
  const counts = { majority: Math.floor(approvers.length / 2) + 1, two_thirds: Math.ceil((2 * approvers.length) / 3) };
  const count = typeof rule === 'number' ? rule : counts[rule];
  return sentence(`${numberWord(count)} ${count > 1 ? 'approvals are' : 'approval is'} needed`);
}

export const pointsText = (weight: number): string => `${weight} ${weight === 1 ? 'point' : 'points'}`;

export function clientText(id: string, names: ClientNames): string {
  if (id === '') return 'Somebody unidentified';
  return names[id]?.replace(id, `Key ${ownerText(id)}`) ?? `Unnamed key ${ownerText(id)}`;
}

/** Formats a time in the device's time zone. A countdown would depend on the device's clock. */
export const dateText = (timeMs: number): string =>
  new Date(timeMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
