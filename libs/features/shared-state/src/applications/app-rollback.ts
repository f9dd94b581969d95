import { fail, isFailure, type Failure } from '../results';
import type { AppRecord, AppRegistry } from './app-registry';
import type { RollbackApp } from './types';

/** Keeps the version that a deployment replaces, unless the deployment changes only terms (Spec §19.7). */
export function keepPrevious(apps: AppRegistry, next: AppRecord): void {
  const current = apps.get(next.name);
  if (current === undefined || (current.sha256 === next.sha256 && current.sandbox === next.sandbox)) return;
  const { version, sha256, code, calls, queries, sandbox } = current;
  apps.previous.set(next.name, { version, sha256, code, calls, queries, ...(sandbox !== undefined && { sandbox }) });
}

/** Returns an application's previous version with its current terms. */
export function previousOf(apps: AppRegistry, { sandbox: _, ...app }: AppRecord): AppRecord | Failure {
  const previous = apps.previous.get(app.name);
  if (previous === undefined) return fail('CONFLICT', 'no_previous_version', { app: app.name });
  return { ...app, ...previous };
}

/** Returns the record that a rollback would store. */
export function checkRollback(
  apps: AppRegistry,
  app: AppRecord,
  { version, sha256 }: RollbackApp,
): AppRecord | Failure {
  const previous = previousOf(apps, app);
  if (isFailure(previous)) return previous;
  if (previous.version !== version || previous.sha256 !== sha256)
    return fail('CONFLICT', 'previous_version_differs', {
      app: app.name,
      version: previous.version,
      sha256: previous.sha256,
    });
  return { ...previous, version: app.version + 1 };
}
