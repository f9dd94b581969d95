import { systemCode } from '@concordat/files';
import { CliError, messageOf, usageError } from './errors';

/** Converts an error of the file system into a CliError, whose message is `failure` and the error's code. */
export function fileStep<T>(failure: string, act: () => T): T {
  try {
    return act();
  } catch (thrown) {
    if (thrown instanceof CliError && thrown.code === 'CANNOT_WRITE') throw thrown;
    throw usageError(`${failure} (${systemCode(thrown) ?? messageOf(thrown)}).`, { cause: thrown });
  }
}

export const writing = <T>(subject: string, act: () => T): T => fileStep(`${subject} cannot be written`, act);
