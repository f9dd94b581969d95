import { type AdmittedClient, type Policy } from '@concordat/client';
import { amountText, fullName, keysOf, possibleVoters, unmetRules, unusableKeys } from '@concordat/shared-state';

/** The parties that are members, as `swarm.clients` reports them after a read. */
interface Members {
  readonly parties: readonly string[] | undefined;
}

/** Returns the ids of the clients that cannot vote, by this machine's clock. */
export const unusableAmong = (records: Iterable<AdmittedClient>, { parties }: Members): string[] =>
  unusableKeys(records, Date.now(), parties);

/** Names the costs that the given tiers cover. The policy's own rule is the tier up to Infinity. */
function costsText({ tiers = [], unit }: Policy, limits: readonly number[]): string {
  if (limits.length > tiers.length) return '';
  const ranges = limits.map((limit) => {
    const below = tiers.filter((tier) => tier.up_to < limit).at(-1);
    const start = below === undefined ? '' : ` above ${amountText(below.up_to, unit)}`;
    return limit === Infinity ? start : `${start} up to ${amountText(limit, unit)}`;
  });
  return ` for costs${ranges.join(' and')}`;
}

/** Returns a warning for each policy of which too few approvers can vote. */
export function unmetRuleWarnings(
  policies: readonly Policy[],
  records: readonly AdmittedClient[],
  members: Members,
): string[] {
  const unusable = unusableAmong(records, members);
  return policies.flatMap((policy) => {
    const { name, approvers } = policy;
    const limits = unmetRules(policy, unusable).map((tier) => tier.up_to);
    const voters = possibleVoters(policy, unusable);
    const lost = approvers.filter(({ id }) => !voters.includes(id)).flatMap(keysOf);
    if (limits.length === 0 || lost.length === 0) return [];
    const names = records.filter(({ id }) => lost.includes(id)).map(fullName);
    return `the policy ${name} can no longer be satisfied${costsText(policy, limits)}: ${voters.length} of its ${approvers.length} approvers can vote, and members refuse the votes of ${names.join(', ')}. Run \`concordat ticket policy update ${name}\` with --add-key, --add-approver or another rule.`;
  });
}
