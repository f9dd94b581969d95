import { type Approver, type Policy, type SwarmTickets, type Ticket, type TicketVote } from '@concordat/client';
import { currentPolicy } from '@concordat/client/internal';
import { amountText, keysOf } from '@concordat/shared-state';
import { markedText, splitTextBlocks } from '@concordat/shared-state/text-blocks';
import { ticketWarnings } from '@concordat/shared-state/warnings';
import { cellText, type ComparedTicket } from '@concordat/tooling';
import { type ClientNames, shownKey, withLabel } from '@concordat/shared-state/display-names';
import { clientText } from '../clients/shown-names';
import { blockLines, fieldLines } from './layout';
import { rejectedText } from './rejection-text';

/**
 * Escapes a requester's text for display to an approver. Invisible or direction-changing characters could otherwise
 * make the arguments look different than they are.
 */
export const visible = (text: string): string => cellText(text);

const stated = (text: string | null): string | undefined => (text === null || text === '' ? undefined : visible(text));
const timeText = (ms: number | null): string | undefined => (ms === null ? undefined : new Date(ms).toISOString());

/** Formats an approver, with the label that its policy gives it. */
export const approverText = (id: string, names: ClientNames, label = ''): string =>
  visible(withLabel(clientText(id, names), label));

/** Describes a ticket's action, such as `deploy of web`. */
export const actionText = ({ kind, resource }: Ticket): string => (resource ? `${kind} of ${visible(resource)}` : kind);

const STATE_PHRASES: Partial<Record<Ticket['state'], string>> = {
  failed: 'has failed',
  lapsed: 'has expired (state: lapsed)',
  no_effect: 'has ended without effect (state: no_effect)',
};

/** Returns the words that follow `ticket 7` in a sentence about its state, such as `is granted` or `has failed`. */
export const statePhrase = (state: Ticket['state']): string => STATE_PHRASES[state] ?? `is ${state}`;

/** Describes a ticket's state, such as `ticket 7 is refused: <reason>`. */
export const stateText = ({ id, state, reason }: Ticket): string =>
  `ticket ${id} ${statePhrase(state)}${reason && `: ${visible(reason)}`}`;

/** Lists the approvers that a ticket is waiting for, with their names from the policy. */
export const awaitedText = ({ waiting_for: ids }: Ticket, names: ClientNames, policy?: Policy): string =>
  ids
    .map((id): Approver => policy?.approvers.find((each) => each.id === id) ?? { id })
    .map((approver) => approverText(shownKey(approver, names), names, approver.name))
    .join(', ');

export const voteText = ({ voter, key = voter, name, approve, reason }: TicketVote, names: ClientNames): string =>
  `${approverText(key, names, name)} ${approve ? 'approves' : 'rejects'}${reason && `: ${visible(reason)}`}`;

/** Describes each earlier rejection of a ticket in one line. The quotes keep a reason from imitating other text. */
export function rejectionLines({ rejections }: ComparedTicket, names: ClientNames): string[] {
  const { votes = [], omitted = 0 } = rejections ?? {};
  const lines = votes.map((each) => {
    const { voter, key = voter, name, reason } = each;
    return `${approverText(key, names, name)} ${rejectedText(each)}${reason && `: ${visible(JSON.stringify(reason))}`}`;
  });
  return omitted === 0 ? lines : [...lines, `${omitted} more, which are not shown`];
}

/**
 * Fetches the ticket's policy, to show its unit and the awaited approvers, with the keys that they have now. Resolves
 * with undefined on failure, and plain numbers and ids are then shown instead.
 */
export async function shownPolicy(
  tickets: SwarmTickets,
  ticket: Ticket,
  timeoutMs: number,
): Promise<Policy | undefined> {
  if (ticket.waiting_for.length === 0 && ticket.cost_max === 0) return undefined;
  const policy = await tickets
    .policy(ticket.policy, { version: ticket.policy_version, timeoutMs })
    .catch(() => undefined);
  if (policy === undefined || ticket.waiting_for.length === 0) return policy;
  const current = await currentPolicy(tickets, ticket, { timeoutMs }).catch(() => undefined);
  const approvers = policy.approvers.map((approver) => ({
    ...approver,
    keys: keysOf(current?.approvers.find(({ id }) => id === approver.id) ?? approver),
  }));
  return { ...policy, approvers };
}

/** Returns a ticket's arguments, or says why the ticket does not contain them. */
export const argumentsSummary = ({ arguments: text, arguments_bytes: bytes }: Ticket, whenPrivate: string): string =>
  text ?? (bytes === undefined ? whenPrivate : `${bytes} bytes, stored separately`);

/** Returns the warnings, earlier rejections and whole purpose of a waiting ticket, for views with one line per ticket. */
export function approverNotes(ticket: ComparedTicket, names: ClientNames): string {
  if (ticket.state !== 'asked') return '';
  const rejections = rejectionLines(ticket, names).map((line) => `Earlier vote: ${line}.`);
  const purpose = ticket.purpose === '' ? [] : [`Purpose: ${visible(ticket.purpose)}`];
  return [...ticketWarnings(ticket), ...rejections, ...purpose].join(' ');
}

interface TicketDisplay {
  readonly names?: ClientNames;
  readonly policy?: Policy | undefined;
  /** Private arguments that were verified against the ticket's digest. */
  readonly checked?: string | undefined;
  readonly link?: string | undefined;
  /** The width of the terminal. */
  readonly columns?: number | undefined;
}

/** The column in which the values of a ticket's fields begin. */
const VALUE_COLUMN = 16;

/** Formats all fields of a ticket, followed by its multi-line texts. */
export function ticketText(ticket: ComparedTicket, more: TicketDisplay = {}): string {
  const { state, budget, votes, requester, purpose } = ticket;
  const { names = {}, checked, link, columns = Infinity } = more;
  const { json, blocks } = splitTextBlocks(ticket.arguments ?? checked ?? '');
  const shown = ticket.arguments === null && checked !== undefined ? `${json} (private)` : json;
  const purposeBlocks = purpose.includes('\n') ? [{ title: 'purpose', text: markedText(purpose) }] : [];
  const unit = more.policy?.unit;
  const source = ticket.cost_from === undefined ? '' : ` (the argument at ${visible(ticket.cost_from)})`;
  const fields: (readonly [name: string, value: unknown])[] = [
    ['ticket', ticket.id],
    ['state', state],
    ['reason', stated(ticket.reason)],
    ['kind', ticket.kind],
    ['resource', stated(ticket.resource)],
    ['arguments', shown || argumentsSummary(ticket, 'private: not in the log')],
    ['digest', ticket.digest],
    ['purpose', purposeBlocks.length === 0 ? stated(purpose) : undefined],
    [
      source === '' ? 'maximum cost' : 'amount',
      `${amountText(ticket.cost_max, unit)}${source}${budget === null ? '' : `, charged to the budget "${budget}"`}`,
    ],
    ...ticketWarnings(ticket).map((warning) => ['warning', warning] as const),
    ...rejectionLines(ticket, names).map((line) => ['earlier vote', line] as const),
    ['cost', ticket.cost === null ? undefined : amountText(ticket.cost, unit)],
    ['ticket key', visible(ticket.key)],
    ['requester', clientText(requester, names)],
    ['policy', `${ticket.policy}, version ${ticket.policy_version}`],
    ['requested at', timeText(ticket.asked_at)],
    ['expires at', state === 'asked' || state === 'granted' ? timeText(ticket.expires_at) : undefined],
    ...votes.map((vote) => ['vote', voteText(vote, names)] as const),
    ['waiting for', awaitedText(ticket, names, more.policy) || undefined],
    ['executor', ticket.executor === null ? undefined : clientText(ticket.executor, names)],
    ['fence', ticket.fence ?? undefined],
    ['started at', timeText(ticket.started_at)],
    ['outcome due by', state === 'started' ? timeText(ticket.settle_by) : undefined],
    ['ended by', stated(ticket.ended_by && clientText(ticket.ended_by, names))],
    ['settled', ticket.settled_early && 'early, before its receipt had expired in log time'],
  ];
  return [
    ...fields.flatMap(([name, value]) => (value === undefined ? [] : fieldLines(name, value, VALUE_COLUMN, columns))),
    // A terminal can open a link only if it is in one piece.
    ...(link === undefined ? [] : [fieldLines('link', link, VALUE_COLUMN, Infinity)]),
    ...[...purposeBlocks, ...blocks].map(({ title, text }) => blockLines(title, text, columns)),
  ].join('\n');
}
