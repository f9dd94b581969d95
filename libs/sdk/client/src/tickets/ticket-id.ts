import { checkSurplus } from '../options/check-options';
import { invalid } from '../state/state-error';

/** A ticket's id as a number, or as decimal text, which is how it arrives from a URL, a command line or a model. */
export type TicketId = number | string;

/** Returns a ticket id as a number. Throws a StateError for text that is not a decimal number. */
export function ticketIdOf(id: TicketId): number {
  if (typeof id !== 'string') return id;
  if (/^\d+$/.test(id.trim())) return Number(id);
  throw invalid('ticket', `must be a ticket id such as 17, not ${JSON.stringify(id.slice(0, 40))}`);
}

/** Returns the link that opens a ticket on the live page at `pageUrl`, which is usually a member's address. */
export const ticketLink = (pageUrl: string, id: TicketId, ...surplus: []): string => {
  checkSurplus('ticketLink', surplus);
  return `${pageUrl.replace(/\/*(#.*)?$/, '')}/#ticket=${ticketIdOf(id)}`;
};
