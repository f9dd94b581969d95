import { isFailure, type EarlierRejection, type EarlierRejections, type Ticket } from '@concordat/shared-state';
import { isOpen } from '../tickets';
import type { ClientModel, Findings, Step } from './model';
import { shownTo } from './shown-tickets';
import { isRejected, isShrunk, type Known } from './ticket-memory';

const RULE = 'ticket-rejections';
const LISTED = 10;

/** No workload that searches has private arguments. */
function votesAgainst(own: Ticket, other: Ticket): EarlierRejection[] {
  const isSame = other.resource === own.resource && other.digest === own.digest;
  if (other.id === own.id || other.kind !== own.kind || (!isSame && other.key !== own.key)) return [];
  const about = { ticket: other.id, state: other.state, asked_at: other.asked_at };
  return other.votes.flatMap(({ approve, ...vote }) =>
    approve ? [] : [{ ...about, ...vote, action: isSame ? 'same' : 'other' }],
  );
}

/** Deals the places of the list in rounds: first each series' oldest rejection, then its newest remaining one. */
function listed(all: readonly EarlierRejection[]): EarlierRejection[] {
  const series = [...Map.groupBy(all, ({ voter, action }) => `${voter} ${action}`).values()];
  const dealt: EarlierRejection[] = [];
  for (let round = 0; dealt.length < all.length; round++) {
    const next = series.flatMap((each) => (round === 0 ? each.shift() : each.pop()) ?? []);
    for (const action of ['same', 'other'])
      dealt.push(...all.filter((each) => each.action === action && next.includes(each)));
  }
  return all.filter((each) => dealt.indexOf(each) < LISTED);
}

/** Checks the rejections on the last page of a search that names a ticket (Spec §15.13). Returns the expected ones. */
export function checkRejections(
  model: ClientModel,
  findings: Findings,
  { actor, result }: Step<'equal_tickets'>,
  own: Ticket,
): EarlierRejections {
  const related = [...model.memory.all.values()].filter(
    (known) => !isShrunk(known) && isRejected(known.ticket) && votesAgainst(own, known.ticket).length > 0,
  );
  const isReadable = (known: Known): boolean => shownTo(model, actor.id, known, {}).partial === undefined;
  const all = related.filter(isReadable).flatMap(({ ticket }) => votesAgainst(own, ticket));
  const votes = listed(all);
  const expected = { votes, omitted: all.length - votes.length, complete: true };
  const found = isFailure(result) || !('rejections' in result) ? undefined : result.rejections;
  findings.expect(RULE, `the rejections of ticket ${own.id}`, found, expected);

  if (!related.every(isReadable)) findings.reach('rejection_hidden');
  if (votes.some(({ state }) => state === 'lapsed')) findings.reach('lapsed_rejection_found');
  if (votes.some(({ state }) => isOpen(state))) findings.reach('open_rejection_found');
  if (votes.some(({ action }) => action === 'other')) findings.reach('rejection_of_key_found');
  return expected;
}
