import { type Approver, StateError } from '@concordat/client';
import { belongsTo, keysOf } from '@concordat/shared-state';
import { usageError } from '@concordat/tooling';

/** The changes of `--add-key` and `--remove-key`, as client ids. */
export interface KeyEdit {
  readonly add: readonly { readonly approver: string; readonly key: string }[];
  readonly remove: readonly string[];
}

/** Omits `keys` if it is the default, so that a policy without further keys is valid in every protocol. */
export function withKeys({ keys: _, ...approver }: Approver, keys: readonly string[]): Approver {
  return keys.every((key) => key === approver.id) ? approver : { ...approver, keys: [...new Set(keys)] };
}

/** Finds an approver by its id or by one of its keys. */
export const ownerOf = (approvers: readonly Approver[], client: string): Approver | undefined =>
  approvers.find((each) => belongsTo(each, client));

export const unchanged = (reason: string): StateError =>
  new StateError('CONFLICT', `nothing was changed, because ${reason}`);

/** Adds and removes keys. Each approver keeps its id, so its votes stand and its waiting tickets stay valid. */
export function editedKeys(approvers: readonly Approver[], { add, remove }: KeyEdit): Approver[] {
  const listed = approvers.flatMap(keysOf);
  const absent = remove.find((key) => !listed.includes(key));
  if (absent !== undefined) throw unchanged(`no approver of the policy has the key ${absent}`);
  for (const { approver, key } of add) {
    if (ownerOf(approvers, approver) === undefined) throw unchanged(`the policy has no approver ${approver}`);
    if (remove.includes(key)) throw unchanged(`the key ${key} is already in the policy, and is both added and removed`);
  }
  return approvers.map((approver) => {
    const keys = [
      ...keysOf(approver).filter((key) => !remove.includes(key)),
      ...add.filter((each) => each.approver === approver.id).map(({ key }) => key),
    ];
    if (keys.length === 0)
      throw usageError(
        '--remove-key would leave an approver without a key: also pass --add-key, or use --remove-approver. To stop a lost key at once, revoke it.',
      );
    return withKeys(approver, keys);
  });
}

/** Applies `--add-approver` to the approver that already has one of the keys. Its id alone restores no removed key. */
export function mergedApprover(approvers: readonly Approver[], added: Approver): Approver {
  const [known] = [added.id, ...keysOf(added)].flatMap((key) => ownerOf(approvers, key) ?? []);
  if (known === undefined) return added;
  return withKeys({ ...known, ...added, id: known.id }, [...keysOf(known), ...(added.keys ?? [])]);
}

/** Gives each approver of `policy set` the id under which one of its keys votes now, unless another needs that id. */
export function withEarlierIds(given: readonly Approver[], earlier: readonly Approver[]): Approver[] {
  const approvers = [...given];
  for (const [index, approver] of given.entries()) {
    const keys = keysOf(approver);
    const [known] = [approver.id, ...keys].flatMap((key) => ownerOf(earlier, key) ?? []);
    const others = approvers.filter((each) => each !== approver);
    if (known !== undefined && ownerOf(others, known.id) === undefined)
      approvers[index] = withKeys({ ...approver, id: known.id }, keys);
  }
  return approvers;
}
