import { type EarlierRejections, NOT_SEARCHED, type Ticket } from '@concordat/shared-state';
import { type Found, unless } from './reads';
import type { Session } from './session';

/** The other tickets of an action that have run or may still run, and the unfinished tickets of similar actions. */
export interface Equal extends Found {
  /** True if members know further tickets of this action. */
  readonly hasMore: boolean;
  /** The votes against other tickets of the action or key. */
  readonly rejections: EarlierRejections;
}

const NONE: Equal = {
  tickets: [],
  isCutOff: false,
  hasMore: false,
  rejections: { votes: [], omitted: 0, complete: true },
};

async function askMembers(session: Session, ticket: Ticket): Promise<Equal> {
  const { id, kind, resource, digest } = ticket;
  const question = { op: 'equal_tickets', kind, resource, digest, ticket: id, by_position: true } as const;
  let page = await session.read(question);
  const tickets = [...page.tickets];
  while (page.next !== null) {
    page = await session.read({ ...question, before: page.next });
    tickets.push(...page.tickets);
  }
  // Members return no rejections while they index the tickets of a migrated swarm.
  return { tickets, isCutOff: !page.indexed, hasMore: page.more, rejections: page.rejections ?? NOT_SEARCHED };
}

/** Finds the actions that a waiting ticket may repeat, and its earlier rejections. A dishonest requester mentions neither. */
export async function findEqual(session: Session, ticket: Ticket): Promise<Equal> {
  if (ticket.state !== 'asked') return NONE;
  // An approver that was removed after her vote still sees the ticket, but cannot search.
  return (await unless('NO_POLICY', askMembers(session, ticket))) ?? { ...NONE, rejections: NOT_SEARCHED };
}
