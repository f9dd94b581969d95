import { type CallOptions, type SwarmClient, type Ticket } from '@concordat/client';
import { clientIdsIn, type ClientNames, namesOf, shownKey } from '@concordat/shared-state/display-names';
import { type ComparedTicket } from '@concordat/tooling';
import { type Answer } from './answer';
import { ANSWER_BYTES_MAX, sizeOf } from './answer-size';

/** The host's timeout leaves little time after the longest `ticket_wait`. */
const LOOKUP_MS = 1_000;

/** Returns the names of the awaited approvers whose first key is revoked, taken from the keys that they have now. */
async function replacedNames(
  swarm: SwarmClient,
  tickets: readonly Partial<Ticket>[],
  revoked: readonly string[],
  options: CallOptions,
): Promise<ClientNames> {
  const waiting = tickets.filter((each) => each.waiting_for?.some((id) => revoked.includes(id)));
  if (waiting.length === 0) return {};
  const approvers = (await swarm.tickets.policies(options))
    .filter(({ kinds }) => waiting.some(({ kind = '' }) => kinds.includes(kind)))
    .flatMap((policy) => policy.approvers.filter(({ id }) => revoked.includes(id)));
  const names = namesOf(await swarm.clients.getMany(clientIdsIn(approvers), options));
  return Object.fromEntries(approvers.map((each) => [each.id, names[shownKey(each, names)] ?? each.id]));
}

/** Adds the names of the admitted clients in a result's tickets, unless the lookup fails or the names do not fit. */
export async function withNames(answer: Answer, swarm: SwarmClient, signal: AbortSignal): Promise<Answer> {
  const tickets = [answer['ticket'] ?? answer['tickets'] ?? []].flat() as Partial<ComparedTicket>[];
  const involved = tickets.map((each) => [
    each.requester,
    each.waiting_for,
    each.votes?.map(({ voter, key = voter }) => key),
    each.rejections?.votes.map(({ voter, key = voter }) => key),
  ]);
  const ids = clientIdsIn([answer['you'], involved]);
  if (ids.length === 0) return answer;
  const options = { timeoutMs: LOOKUP_MS, signal };
  const found = await swarm.clients.getMany(ids, options).catch(() => []);
  const revoked = found.flatMap((client) => (client === null || client.state === 'admitted' ? [] : client.id));
  const names = { ...namesOf(found), ...(await replacedNames(swarm, tickets, revoked, options).catch(() => ({}))) };
  const named = { ...answer, names };
  return Object.keys(names).length > 0 && sizeOf(named) <= ANSWER_BYTES_MAX ? named : answer;
}
