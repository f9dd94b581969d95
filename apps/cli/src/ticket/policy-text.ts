import { type Approver, type Policy } from '@concordat/client';
import { canonicalJson } from '@concordat/protocol';
import { amountText, keysOf, rememberMsOf } from '@concordat/shared-state';
import { type ClientNames, shownKey } from '@concordat/shared-state/display-names';
import { cellText, renderFields } from '@concordat/tooling';
import { durationText } from '../arguments/duration';
import { clientText, clientTexts } from '../clients/shown-names';
import { approverText, visible } from './text';

const requesterTexts = ({ requesters }: Policy, names: ClientNames): string[] =>
  requesters === 'anybody' ? [requesters] : clientTexts(requesters, names);

const nameText = (approver: Approver, names: ClientNames): string =>
  approverText(shownKey(approver, names), names, approver.name);

const weightText = ({ weight = 1, tags }: Approver): string =>
  `weight ${weight}${tags === undefined ? '' : `, ${visible(canonicalJson(tags))}`}`;

function weightedText(approver: Approver, names: ClientNames): string {
  const others = keysOf(approver).filter((key) => key !== shownKey(approver, names));
  const keys = others.length === 0 ? '' : `, other keys: ${clientTexts(others, names).join(', ')}`;
  return `${nameText(approver, names)}, ${weightText(approver)}${keys}`;
}

/** Compares approvers by id, because a key that takes over another id can vote on that approver's waiting tickets. */
function approverDifferences(before: Policy, after: Policy, names: ClientNames): string[] {
  const onlyIn = (one: Policy, other: Policy, verb: string, preposition: string): string[] =>
    one.approvers.flatMap((approver) => {
      const same = other.approvers.find(({ id }) => id === approver.id);
      const whole = `${verb} the approver ${weightedText(approver, names)}`;
      if (same === undefined)
        return keysOf(approver).includes(approver.id) ? whole : `${whole}, voting as ${clientText(approver.id, names)}`;
      const owner = nameText(one === before ? approver : same, names);
      const keys = keysOf(approver).filter((key) => !keysOf(same).includes(key));
      return [
        ...(same.name === approver.name && weightText(same) === weightText(approver) ? [] : [whole]),
        ...clientTexts(keys, names).map((key) => `${verb} the key ${key} ${preposition} the approver ${owner}`),
      ];
    });
  return [...onlyIn(before, after, 'removes', 'from'), ...onlyIn(after, before, 'adds', 'to')];
}

const ruleText = ({ rule }: Pick<Policy, 'rule'>): string =>
  rule === 0 ? 'no approval required' : typeof rule === 'number' ? `approvals with a total weight of ${rule}` : rule;

const tierTexts = ({ tiers = [], unit }: Policy): string[] =>
  tiers.map((tier) => `up to ${amountText(tier.up_to, unit)}: ${ruleText(tier)}`);

/** Describes the rule of each tier, and then the policy's own rule. */
export function ruleTexts(policy: Policy): string[] {
  const highest = policy.tiers?.at(-1)?.up_to;
  const range = highest === undefined ? '' : `above ${amountText(highest, policy.unit)}: `;
  return [...tierTexts(policy), `${range}${ruleText(policy)}`];
}

const unitText = ({ unit }: Policy): string | undefined => unit && `${unit.name} with ${unit.decimals} decimals`;

const keyPeriodMs = (policy: Policy): number => Math.max(rememberMsOf(policy), policy.keep_ms);

const rememberedText = (policy: Policy): string =>
  rememberMsOf(policy) === 0 ? 'only as long as their tickets' : `for ${durationText(keyPeriodMs(policy))}`;

export const policyText = (policy: Policy, names: ClientNames): string =>
  renderFields([
    ['policy', `${policy.name}, version ${policy.version}`],
    ['kinds', policy.kinds],
    ['requesters', requesterTexts(policy, names)],
    ...policy.approvers.map((approver) => ['approver', weightedText(approver, names)] as const),
    ...policy.caps.map(
      ({ tag, percent }) =>
        ['cap', `approvers with the same "${tag}" tag count for at most ${percent} % of the total weight`] as const,
    ),
    ['cost', policy.cost_from && `the argument at ${visible(policy.cost_from)}`],
    ['unit', unitText(policy)],
    ...ruleTexts(policy).map((text) => ['rule', text] as const),
    ['executors', clientTexts(policy.executors, names)],
    ['budget', policy.budget ?? undefined],
    ['concurrent actions', policy.exclusive ? 'one per resource (exclusive)' : 'not limited'],
    ['unused ticket expires', `${durationText(policy.life_ms)} after the request`],
    ['action must begin', `within ${durationText(policy.receipt_ms)} after the executor claims the ticket`],
    [
      'outcome must be reported',
      `within ${durationText(policy.settle_ms)} after the claim, or the ticket is marked "unsure" (outcome unknown)`,
    ],
    [
      'ended tickets are kept for',
      `${durationText(policy.keep_ms)}${policy.shrink_early === true ? ', or until their requester needs the room' : ''}`,
    ],
    ['keys that have run are remembered', rememberedText(policy)],
    ['halts after', policy.halt_after === 0 ? undefined : `${policy.halt_after} failures in a row`],
  ]);

/** Compares the periods in effect, because a shorter `keep_ms` alone can end the memory of keys. */
function periodDifferences(before: Policy, after: Policy): string[] {
  const changed = (what: string, fromMs: number, toMs: number): string[] =>
    fromMs === toMs ? [] : [`changes the time for which ${what} from ${durationText(fromMs)} to ${durationText(toMs)}`];
  return [
    ...changed('ended tickets are kept', before.keep_ms, after.keep_ms),
    ...changed('keys are remembered', keyPeriodMs(before), keyPeriodMs(after)),
  ];
}

/** Describes how a policy changes, with one phrase for each client, kind or setting. */
export function policyDifferences(before: Policy, after: Policy, names: ClientNames): string[] {
  const ofList = (item: string, textsOf: (policy: Policy) => readonly string[]): string[] => {
    const onlyIn = (one: Policy, other: Policy): string[] => {
      const others = new Set(textsOf(other));
      return textsOf(one).filter((text) => !others.has(text));
    };
    return [
      ...onlyIn(before, after).map((text) => `removes the ${item} ${text}`),
      ...onlyIn(after, before).map((text) => `adds the ${item} ${text}`),
    ];
  };
  const { name: _name, version: _version, remember_ms: _remember, ...terms } = { ...after, ...before };
  return (Object.keys(terms) as (keyof typeof terms)[]).flatMap((field) => {
    if (field === 'kinds') return ofList('kind', ({ kinds }) => kinds);
    if (field === 'requesters') return ofList('requester', (policy) => requesterTexts(policy, names));
    if (field === 'executors') return ofList('executor', ({ executors }) => clientTexts(executors, names));
    if (field === 'approvers') return approverDifferences(before, after, names);
    if (field === 'keep_ms') return periodDifferences(before, after);
    if (canonicalJson(before[field] ?? null) === canonicalJson(after[field] ?? null)) return [];
    // Both sides use one unit. Otherwise a new unit could hide that a tier's amount grows.
    if (field === 'tiers') return ofList('tier', ({ tiers = [] }) => tierTexts({ ...after, ...before, tiers }));
    if (field === 'unit') return `changes unit from ${unitText(before) ?? 'none'} to ${unitText(after) ?? 'none'}`;
    return `changes ${field} from ${cellText(before[field] ?? 'none')} to ${cellText(after[field] ?? 'none')}`;
  });
}
