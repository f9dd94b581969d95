import type { EpochTable } from './epochs/epoch-table';

/**
 * The newest protocol version that this build supports. The build also supports all older versions (Spec §7.10). A
 * release that changes how anything is validated, executed or signed must increase this number. It must apply the
 * change only in epochs that use the new version.
 */
export const PROTOCOL_VERSION = 6;

/** Returns the protocol of an epoch: the newest that all its members support. */
export const protocolOf = ({ members }: Pick<EpochTable, 'members'>): number =>
  Math.min(...members.map(({ protocol }) => protocol));

/** Returns true if an epoch has the fast path (Spec §3.7). */
export const hasFastPath = (table: Pick<EpochTable, 'engine' | 'certificateForm' | 'members'>): boolean =>
  table.engine === 'pbft' && table.certificateForm === 'signature-list' && protocolOf(table) >= 2;

/**
 * Returns an error message if this build does not support an epoch's protocol, and therefore can neither join nor
 * verify that epoch. Returns undefined otherwise.
 */
export function unknownRules(table: Pick<EpochTable, 'epoch' | 'members'>): string | undefined {
  const protocol = protocolOf(table);
  if (protocol <= PROTOCOL_VERSION) return undefined;
  const known = `this release supports only protocols up to ${String(PROTOCOL_VERSION)}`;
  return `epoch ${String(table.epoch)} follows protocol ${String(protocol)}, but ${known}: upgrade to a newer release`;
}

/**
 * Returns true if an epoch supports the shared state: keys, leases and locks (Spec §14). Members that run protocol 1
 * cannot decode requests for the shared state.
 */
export const hasSharedState = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 2;

/** Returns true if one request can create a lease and acquire a lock with it (Spec §14.5). */
export const hasLockRequest = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 3;

/**
 * Returns true if an epoch supports an operator threshold, pending changes, and guards in the member table (Spec §16).
 */
export const hasOperatorThreshold = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 3;

/** Returns true if a STATUS of this epoch may announce the quiet interval (Spec §10.1). */
export const hasQuietMode = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 3;

/** Returns true if members sign a failure's reason and parameters, and no sentence (Spec §14.3). */
export const hasFailureReasons = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 4;

/** Returns true if leases can be renewed without ordering (Spec §14.12). */
export const hasKeepAlive = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 4;

/** Returns true if execution limits the signatures that it verifies (Spec §9.13). */
export const hasSignatureLimits = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 5;

/** Returns true if members remember ticket keys, and find equal actions (Spec §15.11, §15.12). */
export const hasKeyRecords = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 5;

/** Returns true if applications can use version 2 of the sandbox, with its larger code (Spec §19.4). */
export const hasSandboxVersions = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 5;

/** Returns true if the history records each request that changes who may do what (Spec §12.6). */
export const hasAccessHistory = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 5;

/** Returns true if the operators can replace a client's key (Spec §17.10). */
export const hasKeyReplacement = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 5;

/** Returns true if operators can roll back, pause and restore applications (Spec §19.7 to §19.9). */
export const hasAppRepairs = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 5;

/** Returns true if each approval of a change checks the state request in it (Spec §16.4). */
export const hasEarlyRefusals = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 5;

/** Returns true if an epoch has admitted clients, quotas and read permissions (Spec §17). */
export const hasAdmittedClients = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 4;

/** Returns true if a session key can sign proposals on behalf of a client (Spec §9.14). */
export const hasDelegatedProposals = (table: Pick<EpochTable, 'members'>): boolean => protocolOf(table) >= 6;
