import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ANY_NAME, keepOutOfGit } from '@concordat/files';
import { type SignatureScheme } from '@concordat/protocol';
import { createKeyFile, KeyFileError } from './key-file';
import { configFolder, type Environment } from './user-folders';

/**
 * Returns the path of the user's default signing key, or undefined without a home directory. The key is not stored in a
 * cache, because permissions refer to it and it must not be lost.
 */
export function userKeyFile(env: Environment, scheme: SignatureScheme): string | undefined {
  const folder = configFolder(env);
  return folder === undefined ? undefined : join(folder, `client-${scheme}.json`);
}

/** Creates a key file in a directory of Concordat's, and that directory, unless the file exists. */
export function ensureKeyFile(file: string, scheme: SignatureScheme): void {
  keepOutOfGit(dirname(file), [basename(file)], ANY_NAME);
  if (existsSync(file)) return;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  try {
    createKeyFile(file, scheme);
  } catch (thrown) {
    // If two processes start concurrently, one creates the key atomically and both use that key.
    if (!(thrown instanceof KeyFileError && existsSync(file))) throw thrown;
  }
}
