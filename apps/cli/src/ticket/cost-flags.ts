import { type CostTerms, type CostTier, type CostUnit, type Policy, type PolicyTerms } from '@concordat/client';
import { amountText, policyWithDefaults, suffice } from '@concordat/shared-state';
import { usageError } from '@concordat/tooling';
import { type Command, InvalidArgumentError } from 'commander';
import { ruleOf } from './policy-input';
import { cost, withoutUndefined } from './user-input';

/** The flags for a policy's cost terms. The value is false for a flag's `--no-` form. */
export interface CostFlags {
  readonly costFrom?: string | false;
  readonly upTo?: readonly CostTier[] | false;
  readonly unit?: CostUnit | false;
}

/** Changes to cost terms. A field that is present but undefined removes its term. */
export type CostEdit = { readonly [Field in keyof CostTerms]?: CostTerms[Field] | undefined };

export const COST_FLAGS: readonly (keyof CostFlags)[] = ['costFrom', 'upTo', 'unit'];

function withTier(text: string, earlier: CostFlags['upTo']): CostTier[] {
  const [, amount, rule] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (amount === undefined || rule === undefined)
    throw new InvalidArgumentError('It must be an amount and a rule, such as 5000=0 or 100000=majority.');
  const tier = { up_to: cost(amount), rule: ruleOf(rule) };
  const others = earlier === undefined || earlier === false ? [] : earlier;
  if (others.some((other) => other.up_to === tier.up_to))
    throw new InvalidArgumentError(`The amount ${tier.up_to} already has a rule.`);
  return [...others, tier].sort((a, b) => a.up_to - b.up_to);
}

/** The decimals have no default, because `EUR` alone would show 1999 cents as 1999 EUR. */
function unitOf(text: string): CostUnit {
  const [, name, decimals] = /^([^:]+):(\d+)$/.exec(text) ?? [];
  if (name === undefined)
    throw new InvalidArgumentError('It must be a name and a number of decimals, such as EUR:2 or tokens:0.');
  return { name, decimals: Number(decimals) };
}

/** Adds the cost flags of `policy set`. */
export const costOptions = (command: Command): Command =>
  command
    .option('--cost-from <pointer>', "take a ticket's cost from its arguments at this JSON pointer, such as /cents")
    .option(
      '--up-to <amount=rule>',
      'rule for costs up to this amount, such as 5000=0; repeat it to list all tiers; --rule applies to higher costs',
      withTier,
    )
    .option('--unit <name:decimals>', 'unit in which costs are shown; EUR:2 shows 1999 as 19.99 EUR', unitOf);

/** Adds the cost flags of `policy update`. */
export const costUpdateOptions = (command: Command): Command =>
  costOptions(command)
    .option('--no-cost-from', 'let requesters declare the cost, and remove all tiers')
    .option('--no-up-to', 'remove all tiers')
    .option('--no-unit', 'show costs as plain numbers');

export function costEditOf({ costFrom, upTo, unit }: CostFlags): CostEdit {
  if (costFrom === false && Array.isArray(upTo)) throw usageError('--up-to cannot be combined with --no-cost-from.');
  return {
    ...(costFrom === false && { cost_from: undefined, tiers: undefined }),
    ...(typeof costFrom === 'string' && { cost_from: costFrom }),
    ...(upTo !== undefined && { tiers: upTo === false ? undefined : upTo }),
    ...(unit !== undefined && { unit: unit === false ? undefined : unit }),
  };
}

export const withCosts = (policy: Policy, edit: CostEdit = {}): Policy =>
  withoutUndefined({ ...policy, ...edit }) as Policy;

/** Returns a warning if nothing limits the sum of the amounts that pass without a vote. */
function splittingWarnings({ name, tiers = [], budget = null, unit }: PolicyTerms): string[] {
  const free = tiers.filter(({ up_to: upTo, rule }) => rule === 0 && upTo > 0).at(-1);
  if (free === undefined || budget !== null) return [];
  return [
    `the tier up to ${amountText(free.up_to, unit)} needs no vote and the policy has no budget, so an agent can split a large amount into small ones. Create a budget with \`concordat ticket budget set NAME LIMIT --window 24h\`, and run \`concordat ticket policy update ${name} --budget NAME\`.`,
  ];
}

/** Warns of each tier above which fewer approvers suffice, as when `--up-to` is read as a lower bound. */
function inversionWarnings(terms: PolicyTerms): string[] {
  const { approvers, tiers = [], rule: highest, unit } = policyWithDefaults(terms, 0);
  const ids = approvers.map(({ id }) => id);
  // Caps are left out, because members have not validated them yet.
  const isMet = (rule: Policy['rule'], count: number): boolean =>
    suffice({ approvers, caps: [], rule }, ids.slice(0, count));
  return tiers.flatMap(({ up_to: upTo, rule }, index) => {
    const next = tiers[index + 1]?.rule ?? highest;
    if (!ids.some((_, count) => isMet(next, count) && !isMet(rule, count))) return [];
    return `a cost above ${amountText(upTo, unit)} needs fewer approvals (${next}) than a lower one (${rule}). --up-to sets the rule up to an amount, and --rule sets it above the last tier.`;
  });
}

export const tierWarnings = (terms: PolicyTerms): string[] => [
  ...splittingWarnings(terms),
  ...inversionWarnings(terms),
];
