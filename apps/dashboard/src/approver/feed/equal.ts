import { supports } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { type Found, readTickets, unless } from './reads';
import type { Session } from './session';

/** Before protocol 5: the number of result pages in which the page looks. Each has up to 200 tickets or 128 KiB. */
export const SEARCH_PAGES_MAX = 5;
/** Such a search can be large, so it is repeated less often than the other reads. */
const SEARCH_EVERY_MS = 30_000;

const WITHOUT_EFFECT: readonly Ticket['state'][] = ['refused', 'revoked', 'lapsed', 'no_effect'];

/** The other tickets of an action that have run or may still run, and the unfinished tickets of similar actions. */
export interface Equal extends Found {
  /** True if members know further tickets of this action. */
  readonly hasMore: boolean;
  /** When the page searched the tickets itself, if it did. */
  readonly searchedAtMs?: number;
}

const NONE: Equal = { tickets: [], isCutOff: false, hasMore: false };

async function askMembers(session: Session, { id, kind, resource, digest }: Ticket): Promise<Equal> {
  const question = { op: 'equal_tickets', kind, resource, digest, ticket: id, by_position: true } as const;
  let page = await session.read(question);
  const tickets = [...page.tickets];
  while (page.next !== null) {
    page = await session.read({ ...question, before: page.next });
    tickets.push(...page.tickets);
  }
  return { tickets, isCutOff: !page.indexed, hasMore: page.more };
}

async function searchRecent(session: Session, { id, kind, digest }: Ticket, last?: Equal): Promise<Equal> {
  const searchedAtMs = performance.now();
  if (last?.searchedAtMs !== undefined && searchedAtMs - last.searchedAtMs < SEARCH_EVERY_MS) return last;
  const { tickets, isCutOff } = await readTickets(session, { kind }, SEARCH_PAGES_MAX);
  const others = tickets.filter((other) => other.id !== id && !WITHOUT_EFFECT.includes(other.state));
  return { tickets: others.filter((other) => other.digest === digest), isCutOff, hasMore: false, searchedAtMs };
}

/** Finds the actions that a waiting ticket may repeat. A dishonest requester omits the remark in the purpose. */
export async function findEqual(session: Session, ticket: Ticket, last?: Equal): Promise<Equal> {
  if (ticket.state !== 'asked') return NONE;
  if (!supports(session.protocol(), 'equalSearch')) return searchRecent(session, ticket, last);
  // An approver that was removed after her vote still sees the ticket, but cannot search.
  return (await unless('NO_POLICY', askMembers(session, ticket))) ?? NONE;
}
