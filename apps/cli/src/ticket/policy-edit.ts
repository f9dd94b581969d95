import { type Approver, type CallOptions, type Policy, StateError, type SwarmTickets } from '@concordat/client';
import { canonicalJson } from '@concordat/protocol';
import { rememberMsOf } from '@concordat/shared-state';
import { usageError } from '@concordat/tooling';
import { editedKeys, type KeyEdit, mergedApprover, ownerOf } from './approver-edit';
import { type CostEdit, withCosts } from './cost-flags';
import { type PeriodFlags, withPeriods } from './period-flags';

interface ListEdit<Item = string> {
  readonly add: readonly Item[];
  readonly remove: readonly string[];
}

/** The changes of `ticket policy update`. Clients are ids, and a requester can also be `anybody`. */
export interface PolicyEdit {
  readonly kinds: ListEdit;
  readonly requesters: ListEdit;
  readonly approvers: ListEdit<Approver>;
  readonly keys?: KeyEdit;
  readonly executors: ListEdit;
  readonly settings: Partial<Policy>;
  readonly costs?: CostEdit;
  readonly periods?: PeriodFlags;
}

/** Each conflict means that another update succeeded, so this many updates can run at the same time. */
const ATTEMPTS_MAX = 16;

function editedList(item: string, list: readonly string[], { add, remove }: ListEdit): string[] {
  // The policy may list the former key of a reused name. Success would then hide that this key is still there.
  const absent = remove.find((each) => !list.includes(each));
  if (absent !== undefined)
    throw new StateError(
      'CONFLICT',
      `nothing was changed, because the policy has no ${item} ${absent}. Its ${item}s are: ${list.join(', ') || 'none'}`,
    );
  const both = remove.find((each) => add.includes(each));
  if (both !== undefined) throw usageError(`the ${item} ${both} cannot be both added and removed.`);
  return [...new Set([...list.filter((each) => !remove.includes(each)), ...add])];
}

function editedRequesters({ requesters }: Policy, edit: ListEdit): Policy['requesters'] {
  const list = editedList('requester', [requesters].flat(), edit);
  if (!list.includes('anybody')) return list;
  if (edit.add.some((each) => each !== 'anybody'))
    throw usageError(
      'the requester "anybody" cannot be combined with others: pass --remove-requester anybody to allow only listed clients.',
    );
  return 'anybody';
}

/** Any key of an approver stands for that approver. An approver that is added again keeps its weight, tags and keys. */
function editedApprovers({ approvers }: Policy, { approvers: { add, remove }, keys }: PolicyEdit): Approver[] {
  const idsOf = (list: readonly Approver[]): string[] => list.map(({ id }) => id);
  const removed = remove.map((client) => ownerOf(approvers, client)?.id ?? client);
  const current = keys === undefined ? approvers : editedKeys(approvers, keys);
  const added = add.map((each) => mergedApprover(current, each));
  return editedList('approver', idsOf(current), { add: idsOf(added), remove: removed }).flatMap(
    (id) => [...added, ...current].find((each) => each.id === id) ?? [],
  );
}

/** A stored policy may imply a `remember_ms` of 0, which a new version must state in order to keep it. */
const restated = (policy: Policy): Policy => (rememberMsOf(policy) === 0 ? { ...policy, remember_ms: 0 } : policy);

const edited = (policy: Policy, edit: PolicyEdit): Policy => ({
  ...withPeriods(withCosts(policy, edit.costs), edit.periods),
  ...edit.settings,
  kinds: editedList('kind', policy.kinds, edit.kinds),
  requesters: editedRequesters(policy, edit.requesters),
  approvers: editedApprovers(policy, edit),
  executors: editedList('executor', policy.executors, edit.executors),
  // Members reject a receipt that is valid for longer than the time to report an outcome.
  receipt_ms: Math.min(policy.receipt_ms, edit.settings.settle_ms ?? Infinity),
});

/**
 * Applies an edit to the newest version of a policy, and resolves with the result. If the policy changes meanwhile, the
 * edit is applied to the new version. An edit without effect writes nothing, so that it starts no pending change.
 * `review` runs before each write, and can reject it.
 */
export async function updatePolicy(
  tickets: Pick<SwarmTickets, 'policy' | 'setPolicy'>,
  name: string,
  edit: PolicyEdit,
  options: CallOptions,
  review?: (before: Policy, after: Policy) => Promise<void>,
): Promise<Policy> {
  let before = await tickets.policy(name, options);
  for (let attempt = 1; ; attempt++) {
    const after = edited(edit.periods?.keep === undefined ? restated(before) : before, edit);
    if (canonicalJson(after) === canonicalJson(restated(before))) return before;
    await review?.(before, after);
    try {
      return await tickets.setPolicy(after, { ...options, ifVersion: before.version, replace: true });
    } catch (thrown) {
      if (!(thrown instanceof StateError) || thrown.code !== 'CONFLICT' || attempt === ATTEMPTS_MAX) throw thrown;
      const newest = await tickets.policy(name, options);
      if (newest.version === before.version) throw thrown;
      before = newest;
    }
  }
}
