import { dirname } from 'node:path';
import { GUARD_ROLES, type GuardRole } from '@concordat/guards';
import { equalBytes, toBase64Url, type EpochTable, type TableGuard } from '@concordat/protocol';
import { fetchEpochs, messageOf } from '@concordat/tooling';
import { tableGuardIn } from '../folder/guard-credentials';
import { guardFolderIn } from '../folder/state-folder';
import { LocalOperators, type LocalAccess } from './local-operators';
import { memberApi } from './member-api';

/** Returns true if no table lists the guard's key. A key that only earlier tables list must stay dismissed. */
export const isNewGuard = (guard: TableGuard, tables: readonly Pick<EpochTable, 'guards'>[]): boolean =>
  !tables.some(({ guards = [] }) => guards.some(({ publicKey }) => equalBytes(publicKey, guard.publicKey)));

/**
 * Adds the guards of a local swarm to its member table, so that they keep working when the operators or their threshold
 * change. A guard is missing from the table of a swarm that was founded before protocol 3, and after its damaged key was
 * replaced. Never rejects.
 */
export async function listGuards(
  access: LocalAccess,
  onFailed: (role: GuardRole, reason: string) => void,
): Promise<void> {
  const { state, url, token } = access;
  const epochs = fetchEpochs(memberApi(url, token), state.genesis, { since: 0, maxEpochAge: Infinity });
  const add = async (role: GuardRole): Promise<void> => {
    const { all, newest } = await epochs;
    const guard = tableGuardIn(guardFolderIn(dirname(state.genesisFile), role), role, newest.table.signatureScheme);
    const tables = all.map(({ table }) => table);
    if (!isNewGuard(guard, tables)) return;
    const { nodeId, publicKey, until } = guard;
    const operators = new LocalOperators(access, newest.table);
    await operators.approve({ kind: 'appoint', node_id: nodeId, role, public_key: toBase64Url(publicKey), until });
  };
  await Promise.all(GUARD_ROLES.map((role) => add(role).catch((thrown: unknown) => onFailed(role, messageOf(thrown)))));
}
