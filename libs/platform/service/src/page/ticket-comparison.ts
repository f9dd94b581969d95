import { type AnswerOf } from '@concordat/api';
import {
  type EarlierRejections,
  NOT_SEARCHED,
  rejectionsAmong,
  rejectionsField,
  rejectionsQuestion,
} from '@concordat/shared-state';
import { type PageAnswers } from './page-answers';

type Members = Pick<PageAnswers, 'ofMembers'>;
type Ticket = AnswerOf<'get_ticket'>['ticket'];
type Compared = Pick<AnswerOf<'get_page_tickets'>['asked']['tickets'][number], 'equal' | 'rejections'>;
type Found = AnswerOf<'equal_tickets'>;

/** Returns the fields `equal` and `rejections` of a waiting ticket. Never rejects: the fields show a failure. */
export type Comparison = (ticket: Ticket) => Promise<Compared>;

/** The page does not wait long for a search, because it can show a warning instead. */
const LIMITS = { timeoutMs: 1_000 };

/** Resolves with undefined after a failure. */
async function firstPage(members: Members, { id, kind, resource, digest }: Ticket): Promise<Found | undefined> {
  try {
    return await members.ofMembers('equal_tickets', { kind, resource, digest, ticket: id, by_position: true }, LIMITS);
  } catch {
    return undefined;
  }
}

function equalField(found: Found): Pick<Compared, 'equal'> {
  if (found.tickets.length > 0) return { equal: found.tickets.map(({ id, state }) => ({ id, state })) };
  return found.next === null && found.indexed ? {} : { equal: null };
}

/** Creates the comparison for one response. It reads only one page of each search or list, because the live page polls. */
export function createComparison(members: Members): Comparison {
  const newestByKind = new Map<string, Promise<AnswerOf<'list_tickets'>>>();

  async function rejectionsOf(ticket: Ticket, found: Found): Promise<EarlierRejections> {
    const last =
      found.next === null ? found : await members.ofMembers('equal_tickets', rejectionsQuestion(ticket), LIMITS);
    if (last.rejections !== undefined) return last.rejections;
    // After an upgrade, the members' index of rejections is incomplete until they have read the stored tickets.
    const { kind } = ticket;
    const newest = await newestByKind.getOrInsertComputed(kind, () =>
      members.ofMembers('list_tickets', { kind }, LIMITS),
    );
    return rejectionsAmong(ticket, newest.tickets, newest.next === null);
  }

  return async (ticket) => {
    const found = await firstPage(members, ticket);
    if (found === undefined) return { equal: null, ...rejectionsField(NOT_SEARCHED) };
    const rejections = await rejectionsOf(ticket, found).catch(() => NOT_SEARCHED);
    return { ...equalField(found), ...rejectionsField(rejections) };
  };
}
