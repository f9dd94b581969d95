import type { EpochTable } from '@concordat/protocol';
import { POOL, type ClientsView, type Holdings, type QuotaReport } from './types';

/** Returns the shares of the current members and the pool. The number of parties that have left has no limit. */
export function sharesOfMembers(clients: Pick<ClientsView, 'quotas'>, { members }: EpochTable): QuotaReport[] {
  const holders = new Set<string>([POOL, ...members.map(({ nodeId }) => nodeId)]);
  return clients.quotas().filter(({ holder }) => holders.has(holder));
}

/** The fraction of one limit of a share that is used. */
export interface ShareUse {
  readonly holder: string;
  readonly resource: keyof Holdings;
  readonly ratio: number;
}

/** Returns the use of each resource, which is 0 without a limit. A limit of 0 counts as 1, to avoid dividing by zero. */
export const shareUse = (reports: readonly QuotaReport[]): ShareUse[] =>
  reports.flatMap(({ holder, max, used }) =>
    (Object.keys(used) as (keyof Holdings)[]).map((resource) => ({
      holder,
      resource,
      ratio: used[resource] / Math.max(1, max[resource] ?? Infinity),
    })),
  );
