import type { EpochTable } from '@concordat/protocol';
import { POOL, type ClientsView, type Holdings, type QuotaReport } from './types';

/**
 * Returns the shares of the current members and the pool, with their forecasts at the log time `time`. The number of
 * parties that have left has no limit.
 */
export function sharesOfMembers(
  clients: Pick<ClientsView, 'quotas'>,
  { members }: EpochTable,
  time: number,
): QuotaReport[] {
  const holders = new Set<string>([POOL, ...members.map(({ nodeId }) => nodeId)]);
  return clients.quotas(undefined, time).filter(({ holder }) => holders.has(holder));
}

/** Returns the holder of a report, or null if only the limit of the whole state applies to its bytes. */
export const limitingHolder = ({ holder, max }: QuotaReport): string | null =>
  max.bytes === undefined ? null : holder;

/** The fraction of one limit of a share that is used. */
export interface ShareUse {
  readonly holder: string;
  readonly resource: keyof Holdings;
  readonly ratio: number;
}

/** Tickets shrink early only for their own account, so in a party's share they make no room for its other clients. */
const isOneAccount = (holder: string): boolean => holder === POOL || holder.includes('/');

/**
 * Returns the use of each resource, which is 0 without a limit. For a client or the pool, bytes that tickets free by
 * shrinking early count as unused. A limit of 0 counts as 1, to avoid dividing by zero.
 */
export const shareUse = (reports: readonly QuotaReport[]): ShareUse[] =>
  reports.flatMap(({ holder, max, used, forecast }) => {
    const needed = isOneAccount(holder) ? { ...used, bytes: used.bytes - (forecast?.reclaimable_bytes ?? 0) } : used;
    return (Object.keys(needed) as (keyof Holdings)[]).map((resource) => ({
      holder,
      resource,
      ratio: needed[resource] / Math.max(1, max[resource] ?? Infinity),
    }));
  });
