import { type CallOptions, StateError } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { APP_BOUNDS, APP_KEYS, type AppClients, type AppDetails, appPrefix } from '@concordat/shared-state';
import type { Pair } from '../state/import-file';
import { type Deployment } from './app-text';

type Swarm = Pick<StateClient, 'apps' | 'state'>;

/** Returns an application, or undefined if it is not deployed. */
export const existingApp = ({ apps }: Swarm, name: string, options: CallOptions): Promise<AppDetails | undefined> =>
  apps.get(name, options).catch((thrown: unknown) => {
    if (thrown instanceof StateError && thrown.code === 'UNKNOWN_APP') return undefined;
    throw thrown;
  });

/** Deletes the remaining keys of a removed application. Returns true if there were any. */
export async function finishRemoval({ apps, state }: Swarm, name: string, options: CallOptions): Promise<boolean> {
  let hadKeys = false;
  while ((await apps.list(options)).some((app) => app.name === name && app.status === 'removed')) {
    // Every write continues the deletion, and an empty transaction has no other effect.
    await state.txn({}, options);
    hadKeys = true;
  }
  return hadKeys;
}

/** Returns the pairs whose keys belong to no application. */
export async function withoutAppData(swarm: Swarm, pairs: readonly Pair[], options: CallOptions): Promise<Pair[]> {
  const apps = pairs.some(({ key }) => key.startsWith(APP_KEYS)) ? await swarm.apps.list(options) : [];
  return pairs.filter(({ key }) => !apps.some(({ name }) => key.startsWith(appPrefix(name))));
}

/** Gives equal lists one form, so that operators who write them differently approve the same change. */
export const sortedClients = (clients: AppClients): AppClients =>
  clients === 'anybody' ? clients : [...new Set(clients)].sort();

/** Returns the names of the parts of an application that a deployment changes. */
export function changedParts(before: AppDetails, after: Deployment): string[] {
  const differ = (a: AppClients, b: AppClients): boolean => String(sortedClients(a)) !== String(sortedClients(b));
  return Object.entries({
    code: before.code !== after.code,
    callers: differ(before.callers, after.callers),
    readers: differ(before.readers, after.readers ?? []),
    quota: before.quota_bytes !== (after.quota_bytes ?? APP_BOUNDS.defaultQuotaBytes),
    'who may pause': (before.lone_pause ?? false) !== (after.lone_pause ?? false),
    sandbox: after.sandbox !== undefined && after.sandbox !== (before.sandbox ?? 1),
  }).flatMap(([part, isChanged]) => (isChanged ? part : []));
}
