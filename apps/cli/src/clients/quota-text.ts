import { type AccessRules, type QuotaReport } from '@concordat/client';
import { POOL, type Resource, SHARE_NAMES } from '@concordat/shared-state';
import { renderFields, renderTable } from '@concordat/tooling';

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

export const sharesText = (quotas: readonly QuotaReport[]): string =>
  renderTable(
    ['share', ...SHARE_NAMES],
    quotas.map((report) => [report.holder, ...SHARE_NAMES.map((resource) => useText(report, resource))]),
  );
