import { type AccessRules, type QuotaReport } from '@concordat/client';
import { limitingHolder, POOL, type Resource, SHARE_NAMES } from '@concordat/shared-state';
import { renderFields, renderTable } from '@concordat/tooling';
import { daysText, remedyFor } from './room-text';

const DEFAULT_SHARES: Readonly<Record<AccessRules['default_shares'], string>> = {
  on: 'on',
  off: 'off',
  after_first_client: 'on as soon as a party admits a client',
};

/** Formats the use and the limit of one resource. The use of client-table records is not part of the shared state. */
export function useText({ used, max }: QuotaReport, resource: Resource): string | null {
  const limit = max[resource];
  if (resource === 'records') return limit === undefined ? null : `at most ${limit}`;
  return limit === undefined ? String(used[resource]) : `${used[resource]} of ${limit}`;
}

export const rulesText = (rules: AccessRules): string =>
  renderFields([
    [
      'keys that no party admitted',
      rules.closed ? 'refused: the swarm is closed' : `accepted, within the share ${POOL}`,
    ],
    ['default shares', DEFAULT_SHARES[rules.default_shares]],
    [
      'items of callers without a key',
      rules.owners_by_party === true ? "owned by their member's party" : 'owned by all such callers, at any member',
    ],
  ]);

/** Formats the shares. If tickets have run, it adds how long each share lasts, and how to raise those that do not. */
export function sharesText(quotas: readonly QuotaReport[]): string {
  const hasForecast = quotas.some(({ forecast }) => forecast !== undefined);
  const table = renderTable(
    ['share', ...SHARE_NAMES, ...(hasForecast ? ['ticket days left'] : [])],
    quotas.map((report) => [
      report.holder,
      ...SHARE_NAMES.map((resource) => useText(report, resource)),
      ...(hasForecast ? [report.forecast === undefined ? null : daysText(report.forecast)] : []),
    ]),
  );
  const ending = quotas.filter(({ forecast }) => typeof forecast?.days_left === 'number');
  return [table, ...new Set(ending.map((report) => `For more room: ${remedyFor(limitingHolder(report))}.`))].join('\n');
}
