import { type AdmittedClient, type Approver, type Policy } from '@concordat/client';
import { fullName, keysOf, suffice, withoutDeviceNumber } from '@concordat/shared-state';
import { displayName } from '@concordat/shared-state/display-names';
import { type ClientRecords } from './policy-reads';

// Finds the policies under which one person, page or party can cast several votes.

const recordsOf = (approver: Approver, records: ClientRecords): AdmittedClient[] =>
  keysOf(approver).flatMap((key) => records.get(key) ?? []);

function areNamesakes(one: AdmittedClient, other: AdmittedClient): boolean {
  const isNumbered = (copy: AdmittedClient, { name }: AdmittedClient): boolean =>
    (copy.person ?? withoutDeviceNumber(copy.name)) === name;
  return one.party === other.party && (one.name === other.name || isNumbered(one, other) || isNumbered(other, one));
}

/** Warns of each new approver that looks like a further or a replacement key of another approver. */
export function namesakeWarnings(before: Policy | undefined, after: Policy, records: ClientRecords): string[] {
  const isNew = ({ id }: Approver): boolean => before?.approvers.some((each) => each.id === id) !== true;
  return after.approvers.flatMap((approver, index) => {
    if (!isNew(approver)) return [];
    const others = after.approvers
      .filter((each, at) => at < index || !isNew(each))
      .flatMap((each) => recordsOf(each, records));
    return recordsOf(approver, records).flatMap((key) => {
      const other = others.find((each) => areNamesakes(key, each));
      if (other === undefined) return [];
      const added = `${fullName(key)}${key.passkey === undefined ? '' : ':CODE'}`;
      return `${fullName(key)} and ${displayName(other)} are separate approvers, each with its own vote. If they are one person, use \`concordat ticket policy update ${after.name} --add-key ${fullName(other)}=${added}\` instead.`;
    });
  });
}

/** Groups the approvers by a property of their passkeys. One passkey is enough to cast an approver's vote. */
function groupsOf(
  { approvers }: Policy,
  records: ClientRecords,
  groupOf: (origin: string, party: string) => string,
): Map<string, string[]> {
  const groups = new Map<string, string[]>();
  for (const approver of approvers)
    for (const { passkey, party, state } of recordsOf(approver, records)) {
      if (passkey === undefined || state !== 'admitted') continue;
      const group = groupOf(passkey.origin, party);
      groups.set(group, [...new Set([...(groups.get(group) ?? []), approver.id])]);
    }
  return groups;
}

/** Describes the rules that these approvers satisfy together, and none of them alone. */
function rulesMetBy(policy: Policy, ids: readonly string[]): string[] {
  const rules = [
    ...(policy.tiers ?? []).map(({ up_to: upTo, rule }) => ({ rule, text: `the rule for costs up to ${upTo}` })),
    { rule: policy.rule, text: "the policy's rule" },
  ];
  return rules
    .filter(({ rule }) => suffice({ ...policy, rule }, ids) && !ids.some((id) => suffice({ ...policy, rule }, [id])))
    .map(({ rule, text }) => `${text} (${rule})`);
}

/** Warns of each origin, and each party, whose passkeys alone satisfy a rule that needs several votes. */
export function originWarnings(policy: Policy, records: ClientRecords): string[] {
  const origins = [...groupsOf(policy, records, (origin) => `at ${origin}`)];
  const parties = [...groupsOf(policy, records, (_, party) => `that ${party} admitted`)].filter(
    ([, ids]) => !origins.some(([, same]) => same.join() === ids.join()),
  );
  return [...origins, ...parties].flatMap(([group, ids]) => {
    const rules = rulesMetBy(policy, ids);
    if (rules.length === 0) return [];
    return `the passkeys ${group} alone can satisfy ${rules.join(' and ')}. The party that serves their page chooses what they sign, so it could obtain all these votes. Invite the approvers at different parties.`;
  });
}
