import { access, constants } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { ensureKeyFile, KeyFileError, systemHome } from '@concordat/crypto';
import { errorMessage, type SignatureScheme } from '@concordat/protocol';
import { SwarmError } from '../swarm/errors';
import { fileStore } from '../tickets/file-store';
import type { TicketStore } from '../tickets/ticket-store';

// The user did not choose the locations of these keys and stores, so each error says how to choose another.

export const MOVE_STATE = 'set HOME or XDG_STATE_HOME to a writable directory that survives restarts';

/**
 * Returns the directory of protected functions' keys and stores. On Windows, it is in the user's profile even if HOME is
 * set, as in Python. It must never move, because a store is the only record of the effects that have run.
 */
export function userStateFolder(): string {
  const named = process.env['XDG_STATE_HOME'] ?? '';
  if (isAbsolute(named)) return join(named, 'concordat');
  const home = systemHome();
  if (home === undefined) throw new SwarmError(`there is no home directory for keys and ticket stores: ${MOVE_STATE}`);
  return join(home, '.local', 'state', 'concordat');
}

/** The code alone would mislead: Node.js reports ENOENT if it cannot create directories on a read-only file system. */
function notWritable(what: string, folder: string, remedy: string, cause: unknown): SwarmError {
  const failure = cause instanceof KeyFileError ? (cause.cause ?? cause) : cause;
  const { code = errorMessage(failure) } = failure as NodeJS.ErrnoException;
  const problem = `${what} cannot be kept in ${folder}, because that directory is not writable or cannot be created`;
  return new SwarmError(`${problem} (${code}): ${remedy}`, { cause });
}

/** Creates a key file unless it exists. Throws a SwarmError that ends with `remedy`. */
export function ensureDefaultKey(file: string, scheme: SignatureScheme, remedy: string): void {
  try {
    ensureKeyFile(file, scheme);
  } catch (thrown) {
    throw notWritable('a key', dirname(file), remedy, thrown);
  }
}

/** Opens a store. Rejects with a SwarmError if it is read-only, which would otherwise show only after the approval. */
export async function writableStore(folder: string, remedy: string): Promise<TicketStore> {
  try {
    const store = await fileStore(folder);
    await access(folder, constants.W_OK);
    return store;
  } catch (thrown) {
    throw notWritable('the ticket store', folder, remedy, thrown);
  }
}
