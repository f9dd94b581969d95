import type { Ticket, TicketState } from './types';

// Selects the rejections that a ticket shows (Spec §15.13). Members and clients share these rules.

/** The maximum number of rejections in one result. */
const REJECTIONS_LISTED_MAX = 10;

/** An approver's vote against another ticket that has the same action or the same ticket key. */
export interface EarlierRejection {
  /** The id of the rejected ticket. */
  readonly ticket: number;
  /** The current state of the rejected ticket. Other approvers may have granted it. */
  readonly state: TicketState;
  /**
   * `same` if both tickets have the same digest. Otherwise they share only the ticket key, and the action is `other`, or
   * `unknown` if private arguments prevent a comparison.
   */
  readonly action: 'same' | 'other' | 'unknown';
  /** The log time at which the rejected ticket was requested, in milliseconds since 1970. */
  readonly asked_at: number;
  /** The log time of the vote. Absent if the vote was cast before protocol 6. */
  readonly at?: number;
  /** The approver's client id. */
  readonly voter: string;
  /** The client id of the key that signed the vote, present only if it differs from `voter`. */
  readonly key?: string;
  /** The approver's display name from the policy; empty if the policy has none. */
  readonly name: string;
  /** The approver's own words. Treat them as untrusted text. */
  readonly reason: string;
}

/** The rejections of a ticket's action or ticket key on other tickets. */
export interface EarlierRejections {
  /** Up to 10 rejections, oldest ticket first. Each approver's first rejection has precedence. */
  readonly votes: readonly EarlierRejection[];
  /** The number of further rejections that were found. */
  readonly omitted: number;
  /** False if not all tickets were searched, so that an empty list does not mean that nobody rejected. */
  readonly complete: boolean;
}

/** The result of a search that failed. */
export const NOT_SEARCHED: EarlierRejections = { votes: [], omitted: 0, complete: false };

export const hasRejection = ({ votes }: Pick<Ticket, 'votes'>): boolean => votes.some(({ approve }) => !approve);

const isPrivate = (ticket: Ticket): boolean => ticket.arguments === null && ticket.arguments_bytes === undefined;

function compareActions(own: Ticket, other: Ticket): EarlierRejection['action'] {
  if (own.resource !== other.resource) return 'other';
  if (own.digest === other.digest) return 'same';
  // Another salt gives the same arguments another digest.
  return isPrivate(own) || isPrivate(other) ? 'unknown' : 'other';
}

/** Returns true if `own` shows the rejections of `other`. */
const sharesRejections = (own: Ticket, other: Ticket): boolean =>
  other.id !== own.id && other.kind === own.kind && (other.key === own.key || compareActions(own, other) === 'same');

function rejectionsOn(own: Ticket, other: Ticket): EarlierRejection[] {
  const about = { ticket: other.id, state: other.state, action: compareActions(own, other), asked_at: other.asked_at };
  return other.votes.flatMap(({ approve, ...vote }) => (approve ? [] : [{ ...about, ...vote }]));
}

/**
 * Lets the approvers take turns, so that one who rejects very often cannot displace another. An approver's first
 * rejection comes first, and then her newest ones. Rejections of the same action have turns of their own, and go first.
 */
function withPrecedence(rejections: readonly EarlierRejection[]): Set<EarlierRejection> {
  // The live page's type check includes this file, and ES2023 has no `Map.groupBy`.
  const series = new Map<string, EarlierRejection[]>();
  for (const rejection of rejections) {
    const { voter, action } = rejection;
    const name = `${voter} ${String(action === 'same')}`;
    const earlier = series.get(name);
    if (earlier === undefined) series.set(name, [rejection]);
    else earlier.push(rejection);
  }
  const ranked = [...series.values()].flatMap((each) =>
    each.map((rejection, index) => [rejection, index === 0 ? 0 : each.length - index] as const),
  );
  const turns = new Map(ranked);
  const rankOf = (each: EarlierRejection): number => 2 * (turns.get(each) ?? 0) + Number(each.action !== 'same');
  return new Set(rejections.toSorted((one, other) => rankOf(one) - rankOf(other)).slice(0, REJECTIONS_LISTED_MAX));
}

/** Returns the rejections that `own` shows among distinct tickets. `complete` means that no others can have one. */
export function rejectionsAmong(own: Ticket, tickets: readonly Ticket[], complete: boolean): EarlierRejections {
  const all = tickets
    .filter((other) => sharesRejections(own, other))
    .sort((one, other) => one.id - other.id)
    .flatMap((other) => rejectionsOn(own, other));
  const listed = withPrecedence(all);
  return { votes: all.filter((each) => listed.has(each)), omitted: all.length - listed.size, complete };
}

/** Returns the field `rejections` of a ticket in a view. It is absent only if it is certain that there are none. */
export const rejectionsField = (rejections: EarlierRejections): { readonly rejections?: EarlierRejections } =>
  rejections.votes.length === 0 && rejections.complete ? {} : { rejections };

/** Returns the `equal_tickets` request that finds a ticket's rejections. With `before`, it compares no arguments. */
export const rejectionsQuestion = ({
  id,
  kind,
  resource,
  digest,
}: Ticket): Pick<Ticket, 'kind' | 'resource' | 'digest'> & { readonly ticket: number; readonly before: number } => ({
  kind,
  resource,
  digest,
  ticket: id,
  before: 1,
});
