import { invalid } from '../state/state-error';

/** A program of 0.4.0 may pass the options of its deployment to every function, where they need no effect. */
const SHARED_TERMS = ['callers', 'readers', 'quotaBytes'];

/** Throws a StateError for an option that would be ignored. A misspelt `idempotencyKey` would remove a protection. */
export function rejectUnknownOptions(
  options: unknown,
  known: readonly string[],
  tolerated: readonly string[] = [],
): void {
  if (typeof options === 'string') throw invalid('options', `must be an object with any of ${known.join(', ')}`);
  for (const [name, value] of Object.entries(options ?? {}))
    if (value !== undefined && !known.includes(name) && !tolerated.includes(name))
      throw invalid(name, `unknown option; the options are ${known.join(', ')}`);
}

/**
 * Checks the options of a function that has `own` besides those of every call. `apps.get` and `apps.list` do not check
 * theirs, because programs of 0.4.0 pass them wider objects, and they neither write nor run code.
 */
export function checkAppOptions(options: unknown, ...own: readonly string[]): void {
  const areOfDeployment = 'callers' in Object(options);
  rejectUnknownOptions(options, [...own, 'timeoutMs', 'signal'], areOfDeployment ? SHARED_TERMS : []);
}
