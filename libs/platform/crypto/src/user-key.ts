import { existsSync, mkdirSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { normalizeText, type SignatureScheme } from '@concordat/protocol';
import { createKeyFile, KeyFileError } from './key-file';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the directory of the user's default keys and contexts, or undefined if the user has no home directory. */
export const configFolder = (env: Environment): string | undefined =>
  [
    join(normalizeText(env['XDG_CONFIG_HOME'] ?? ''), 'concordat'),
    join(normalizeText(env['HOME'] ?? ''), '.config', 'concordat'),
  ].find((folder) => isAbsolute(folder));

/**
 * Returns the path of the user's default signing key, or undefined without a home directory. The key is not stored in a
 * cache, because permissions refer to it and it must not be lost.
 */
export function userKeyFile(env: Environment, scheme: SignatureScheme): string | undefined {
  const folder = configFolder(env);
  return folder === undefined ? undefined : join(folder, `client-${scheme}.json`);
}

/** Creates a key file and its directory, unless the file exists. */
export function ensureKeyFile(file: string, scheme: SignatureScheme): void {
  if (existsSync(file)) return;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  try {
    createKeyFile(file, scheme);
  } catch (thrown) {
    // If two processes start concurrently, one creates the key atomically and both use that key.
    if (!(thrown instanceof KeyFileError && existsSync(file))) throw thrown;
  }
}
