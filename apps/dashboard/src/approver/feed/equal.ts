import { supports } from '@concordat/protocol';
import { type EarlierRejections, NOT_SEARCHED, rejectionsAmong, type Ticket } from '@concordat/shared-state';
import { type Found, readTickets, unless } from './reads';
import type { Session } from './session';

/** The number of result pages in which the page looks if members cannot search. Each has up to 200 tickets or 128 KiB. */
export const SEARCH_PAGES_MAX = 5;
/** Such a search can be large, so it is repeated less often than the other reads. */
const SEARCH_EVERY_MS = 30_000;

const WITHOUT_EFFECT: readonly Ticket['state'][] = ['refused', 'revoked', 'lapsed', 'no_effect'];

/** The other tickets of an action that have run or may still run, and the unfinished tickets of similar actions. */
export interface Equal extends Found {
  /** True if members know further tickets of this action. */
  readonly hasMore: boolean;
  /** The votes against other tickets of the action or key. */
  readonly rejections: EarlierRejections;
  /** When the page searched the tickets itself, if it did. */
  readonly searchedAtMs?: number;
}

const NONE: Equal = {
  tickets: [],
  isCutOff: false,
  hasMore: false,
  rejections: { votes: [], omitted: 0, complete: true },
};

async function askMembers(session: Session, ticket: Ticket, last?: Equal): Promise<Equal> {
  const { id, kind, resource, digest } = ticket;
  const question = { op: 'equal_tickets', kind, resource, digest, ticket: id, by_position: true } as const;
  let page = await session.read(question);
  const tickets = [...page.tickets];
  while (page.next !== null) {
    page = await session.read({ ...question, before: page.next });
    tickets.push(...page.tickets);
  }
  const found = { tickets, isCutOff: !page.indexed, hasMore: page.more };
  if (page.rejections !== undefined) return { ...found, rejections: page.rejections };
  return { ...(await searchRecent(session, ticket, last)), ...found };
}

async function searchRecent(session: Session, ticket: Ticket, last?: Equal): Promise<Equal> {
  const { id, kind, digest } = ticket;
  const searchedAtMs = performance.now();
  if (last?.searchedAtMs !== undefined && searchedAtMs - last.searchedAtMs < SEARCH_EVERY_MS) return last;
  const { tickets, isCutOff } = await readTickets(session, { kind }, SEARCH_PAGES_MAX);
  const others = tickets.filter((other) => other.id !== id && !WITHOUT_EFFECT.includes(other.state));
  const rejections = rejectionsAmong(ticket, tickets, !isCutOff);
  return {
    tickets: others.filter((other) => other.digest === digest),
    isCutOff,
    hasMore: false,
    rejections,
    searchedAtMs,
  };
}

/** Finds the actions that a waiting ticket may repeat, and its earlier rejections. A dishonest requester mentions neither. */
export async function findEqual(session: Session, ticket: Ticket, last?: Equal): Promise<Equal> {
  if (ticket.state !== 'asked') return NONE;
  if (!supports(session.protocol(), 'equalSearch')) return searchRecent(session, ticket, last);
  // An approver that was removed after her vote still sees the ticket, but cannot search.
  return (await unless('NO_POLICY', askMembers(session, ticket, last))) ?? { ...NONE, rejections: NOT_SEARCHED };
}
