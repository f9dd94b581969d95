import type { EarlierRejection, EarlierRejections } from './rejections';

// The warnings that every view of a ticket shows to approvers. This file imports only types, so that the live page can
// load it without the rest of the library.

interface Costed {
  readonly budget: string | null;
  readonly cost_max: number;
  readonly cost_from?: string;
}

/** An equal ticket that members have found. */
export interface EqualTicket {
  readonly id: number;
  readonly state: string;
}

interface Compared {
  readonly purpose: string;
  /** Newest first. Null if the search failed, and absent if it found nothing or the protocol has none. */
  readonly equal?: readonly EqualTicket[] | null;
  /** Absent only if it is certain that there are none. */
  readonly rejections?: EarlierRejections;
}

/** Names the action of an earlier rejection, for a reader who looks at another ticket. */
export const REJECTED_ACTIONS: Readonly<Record<EarlierRejection['action'], string>> = {
  same: 'this action',
  unknown: 'an action with this ticket key',
  other: 'another action with this ticket key',
};

/** The states of an equal ticket, from the one that matters most to an approver. */
const BY_RISK: readonly string[] = ['unsure', 'started', 'done', 'failed', 'granted', 'asked'];

/** The remark that a client appends to a purpose (docs/actions.md). */
const EQUAL_ACTION = /\[equal action: ticket (\d{1,16}), (asked|granted|started|unsure|done|failed)\]/g;

/** Returns a warning if the ticket passes its budget whatever the action costs. */
export const costWarning = ({ budget, cost_max: costMax, cost_from: pointer }: Costed): string | undefined =>
  budget === null || costMax > 0 || pointer !== undefined
    ? undefined
    : `The declared cost is 0, so the budget "${budget}" does not limit this action.`;

/** The requester's remark counts too, because only the requester knows which arguments describe its surroundings. */
function repeatWarning({ purpose, equal }: Compared): string | undefined {
  const [, id, state] = Array.from(purpose.matchAll(EQUAL_ACTION)).at(-1) ?? [];
  const remarked = state === undefined || equal?.some((each) => String(each.id) === id) ? [] : [{ id, state }];
  const known = [...(equal ?? []), ...remarked].sort((a, b) => BY_RISK.indexOf(a.state) - BY_RISK.indexOf(b.state));
  // A requester can invent a remark, so the members' finding is always named.
  const named = known.filter((_each, at) => at === 0 || (known[0] === remarked[0] && at === 1));
  if (named.length === 0)
    return equal === null ? 'The search for equal actions failed, so this may be a repeat.' : undefined;
  const text = named.map((each) => `ticket ${String(each.id)}, ${each.state}`).join('; ');
  const note = named.some((each) => each.state === 'failed') ? ' A failed action may have had an effect.' : '';
  return `This may repeat an equal action: ${text}.${note}`;
}

function rejectionWarning({ votes, omitted }: EarlierRejections): string | undefined {
  const first = votes.find(({ action }) => action === 'same') ?? votes[0];
  if (first === undefined) return undefined;
  const count = votes.length + omitted;
  const others = count === 1 ? '' : ` There are ${count} earlier rejections in all.`;
  return `An approver rejected ${REJECTED_ACTIONS[first.action]} on ticket ${first.ticket}.${others}`;
}

function rejectionWarnings({ rejections }: Compared): (string | undefined)[] {
  if (rejections === undefined) return [];
  const gap = 'The search for earlier rejections was incomplete, so some may be missing.';
  return [rejectionWarning(rejections), rejections.complete ? undefined : gap];
}

/** Returns a ticket's warnings as sentences. They contain no free text from the requester or an approver. */
export const ticketWarnings = (ticket: Costed & Compared): string[] =>
  [...rejectionWarnings(ticket), costWarning(ticket), repeatWarning(ticket)].filter((warning) => warning !== undefined);
