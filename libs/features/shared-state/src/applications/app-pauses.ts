import { fail, type Failure } from '../results';
import type { AppParts } from './app-data';

/** Pauses an application's calls (Spec §19.8). An existing pause keeps its operator and its revision. */
export function pause({ store, apps }: AppParts, app: string, by: string): void {
  if (apps.pauses.get(app) === undefined) apps.pauses.set(app, { by, revision: ++store.revision });
}

/** Ends a pause, if there is one. */
export function resume({ store, apps }: AppParts, app: string): void {
  if (apps.pauses.get(app) === undefined) return;
  apps.pauses.delete(app);
  store.revision++;
}

/** Returns a failure if a pause or a restore keeps this kind of function from running. */
export function runRefusal({ apps }: AppParts, app: string, kind: 'calls' | 'queries'): Failure | undefined {
  if (apps.isRestoring(app)) return fail('HALTED', 'app_restoring', { app });
  const paused = kind === 'calls' ? apps.pauses.get(app) : undefined;
  return paused && fail('HALTED', 'app_paused', { app, revision: paused.revision });
}
