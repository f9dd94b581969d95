import { CliError, EXIT, type ExitCode } from '@concordat/tooling';
import { Option } from 'commander';
import { type Output } from './output';

/** The option of commands whose result can lack a part that the user has asked for. */
export interface PartialOptions {
  readonly allowPartial?: boolean;
}

/** Creates `--allow-partial`. */
export const allowPartialOption = (what = 'accept a result that is incomplete'): Option =>
  new Option('--allow-partial', what);

/**
 * Ends a command that has printed its result. `omissions` are sentences that say what the result lacks (Spec §20.13).
 * Throws a CliError if there are any, unless the user has accepted that.
 */
export function requireWhole(omissions: readonly string[], { allowPartial }: PartialOptions, output: Output): ExitCode {
  if (omissions.length > 0 && allowPartial !== true)
    throw new CliError(EXIT.partial, 'PARTIAL_RESULT', 'the result is incomplete. Pass --allow-partial to accept it.', {
      details: { fields: { omissions }, lines: omissions },
    });
  for (const omission of omissions) output.warning(omission);
  return EXIT.done;
}
