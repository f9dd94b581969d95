import type { Approver, Policy } from './types';

// This file imports only types, so that the pages can load it without the rest of the library.

/** Returns the client ids that vote for an approver (Spec §18.3). */
export const keysOf = ({ id, keys }: Approver): readonly string[] => keys ?? [id];

/** Returns the approver for which a client votes under a policy. */
export const approverWithKey = ({ approvers }: Pick<Policy, 'approvers'>, key: string): Approver | undefined =>
  approvers.find((approver) => keysOf(approver).includes(key));

/** Returns true if a client id is the approver's id or one of the approver's keys. */
export const belongsTo = (approver: Approver, id: string): boolean =>
  approver.id === id || keysOf(approver).includes(id);

/** Returns a client id that belongs to two approvers, if there is one. */
export function sharedKey(approvers: readonly Approver[]): string | undefined {
  const seen = new Set<string>();
  for (const approver of approvers)
    for (const id of new Set([approver.id, ...keysOf(approver)])) {
      if (seen.has(id)) return id;
      seen.add(id);
    }
  return undefined;
}
