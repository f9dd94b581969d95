import { writeFileSync } from 'node:fs';
import { systemCode } from '@concordat/files';
import { messageOf, usageError } from './errors';

/** Converts an error of the file system into a CliError that names `subject`. */
export function writing<T>(subject: string, act: () => T): T {
  try {
    return act();
  } catch (thrown) {
    throw usageError(`${subject} cannot be written (${systemCode(thrown) ?? messageOf(thrown)}).`, { cause: thrown });
  }
}

/** Writes an output file in place, because the user may name a pipe or a link. Throws a CliError on failure. */
export const writeOut = (file: string, content: string | Uint8Array): void =>
  writing(file, () => writeFileSync(file, content));
