import { keysOf, type Policy, unusableKeys } from '@concordat/shared-state';
import { SwarmClients } from '../clients/swarm-clients';
import type { CallOptions } from '../state/types';
import type { TicketParts } from './ticket-parts';

/** How often a waiting call reads its approvers' records. No watch reports that a key has expired. */
export const KEY_CHECK_MS = 5_000;

/** What the records of a policy's approvers show. */
export interface ApproverKeys {
  /** The ids of the keys that cannot vote. */
  readonly unusable: readonly string[];
  /** False if no party has admitted any of the keys, so that none can be revoked or expire. */
  readonly canChange: boolean;
}

export type KeyLookup = (policy: Policy | undefined, options: CallOptions) => Promise<ApproverKeys>;

/** Implements KeyLookup. A failed lookup must not end a wait, so it counts all keys as usable until the next one. */
export async function lookUpKeys(
  parts: TicketParts,
  policy: Policy | undefined,
  options: CallOptions,
): Promise<ApproverKeys> {
  if (policy === undefined) return { unusable: [], canChange: false };
  const clients = new SwarmClients(parts);
  try {
    const records = (await clients.getMany(policy.approvers.flatMap(keysOf), options)).filter((each) => each !== null);
    const nowMs = (parts.channel.members.link.runtime ?? Date).now();
    return { unusable: unusableKeys(records, nowMs, clients.parties), canChange: records.length > 0 };
  } catch {
    options.signal?.throwIfAborted();
    return { unusable: [], canChange: true };
  }
}
