import { basename, dirname } from 'node:path';
import { keepOutOfGit } from '@concordat/tooling';
import { type Output } from './output';

/** Lists a new private file in the .gitignore of its directory, which is the user's. */
export function ignoreKeyFile(file: string, output: Output): void {
  if (!keepOutOfGit(dirname(file), [basename(file)]))
    output.warning(
      `${file} is private, but cannot be added to the .gitignore next to it: keep it out of git yourself.`,
    );
}
