import { type SwarmClient, type Ticket } from '@concordat/client';
import { clientIdsIn, namesOf } from '@concordat/shared-state/display-names';
import { type Answer } from './answer';
import { ANSWER_BYTES_MAX, sizeOf } from './answer-size';

/** The host's timeout leaves little time after the longest `ticket_wait`. */
const LOOKUP_MS = 1_000;

/** Adds the names of the admitted clients in a result's tickets, unless the lookup fails or the names do not fit. */
export async function withNames(answer: Answer, { clients }: SwarmClient, signal: AbortSignal): Promise<Answer> {
  const tickets = [answer['ticket'] ?? answer['tickets'] ?? []].flat() as Partial<Ticket>[];
  const involved = tickets.map((each) => [each.requester, each.waiting_for, each.votes?.map(({ voter }) => voter)]);
  const ids = clientIdsIn([answer['you'], involved]);
  if (ids.length === 0) return answer;
  const names = namesOf(await clients.getMany(ids, { timeoutMs: LOOKUP_MS, signal }).catch(() => []));
  const named = { ...answer, names };
  return Object.keys(names).length > 0 && sizeOf(named) <= ANSWER_BYTES_MAX ? named : answer;
}
