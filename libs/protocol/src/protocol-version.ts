import type { EpochTable } from './epoch-table';

/**
 * Newest rules that this build knows (Spec §7.10); it knows all older ones as well. A release that judges, executes or signs anything
 * in another way has the next number, and does so only in epochs that follow it.
 */
export const PROTOCOL_VERSION = 2;

/** The rules of an epoch: the newest that the software of all its members knows. */
export const protocolOf = ({ members }: Pick<EpochTable, 'members'>): number =>
  Math.min(...members.map(({ protocol }) => protocol));

/** Whether the PREPAREs of all members decide in an epoch (Spec §3.7). */
export const hasFastPath = (table: Pick<EpochTable, 'engine' | 'certificateForm' | 'members'>): boolean =>
  table.engine === 'pbft' && table.certificateForm === 'signature-list' && protocolOf(table) >= 2;

/** Why this build can take no part in an epoch, and judge nothing of it; undefined when it can. */
export function unknownRules(table: Pick<EpochTable, 'epoch' | 'members'>): string | undefined {
  const protocol = protocolOf(table);
  if (protocol <= PROTOCOL_VERSION) return undefined;
  const known = `this version knows protocol ${String(PROTOCOL_VERSION)} at most`;
  return `epoch ${String(table.epoch)} follows protocol ${String(protocol)}, and ${known}: use a newer one`;
}

/** Whether an epoch has keys, leases and locks (Spec §14). Members of protocol 1 cannot even read a request about them. */
export const hasSharedState = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 2;
