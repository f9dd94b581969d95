import { invalid } from '../state/state-error';

/** Checks the options of a function that has `own` besides those of every call. */
export type OptionsCheck = (options: unknown, ...own: readonly string[]) => void;

/** Throws a StateError for an option that would be ignored, unless `matters` returns false for its name. */
export function rejectUnknownOptions(
  options: unknown,
  known: readonly string[],
  matters: (name: string) => boolean = () => true,
): void {
  if (typeof options === 'string') throw invalid('options', `must be an object with any of ${known.join(', ')}`);
  for (const [name, value] of Object.entries(options ?? {}))
    if (value !== undefined && !known.includes(name) && matters(name))
      throw invalid(name, `unknown option; the options are ${known.join(', ')}`);
}

export const checkAppOptions: OptionsCheck = (options, ...own) =>
  rejectUnknownOptions(options, [...own, 'timeoutMs', 'signal']);

/**
 * Programs of 0.4.0 may pass objects with other fields to its functions. Only a misspelt `idempotencyKey` is refused,
 * because the call would silently lose its protection.
 */
export const checkReleasedOptions: OptionsCheck = (options, ...own) => {
  if (own.includes('idempotencyKey'))
    rejectUnknownOptions(options, [...own, 'timeoutMs', 'signal'], (name) => /^idem/i.test(name));
};
