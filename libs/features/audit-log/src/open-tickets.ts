import type { EntrySummary } from './entry-summary';

/** Returns true if an entry says that its ticket runs or is unsure, or that it no longer is. */
export const changesOpenTickets = ({ topic, kind, ticket }: EntrySummary): boolean =>
  topic === 'running' || kind === 'finished' || (topic === 'loss' && ticket !== 0);

/** Returns the last entry of each ticket that is still started or unsure after these entries, by ticket id. */
export function openTicketsAfter<T extends EntrySummary>(summaries: Iterable<T>): ReadonlyMap<number, T> {
  const open = new Map<number, T>();
  for (const summary of summaries)
    if (summary.topic === 'running') open.set(summary.ticket, summary);
    else if (open.size > 0 && changesOpenTickets(summary)) open.delete(summary.ticket);
  return open;
}

/**
 * Returns a log time before which the log has all changes of tickets, apart from its gaps, if it has this entry. The
 * logger writes those changes in order. Only a finished ticket with a key has times that the members have signed.
 */
export const timeProvenBy = ({ kind, key, time, endedAt }: EntrySummary): number =>
  kind === 'finished' && key !== 0 ? Math.max(time, endedAt) : 0;
