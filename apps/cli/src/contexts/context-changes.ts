import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { Files, withLock } from '@concordat/provisioning';
import { CliError, systemCode, usageError } from '@concordat/tooling';

const existingAncestor = (path: string): string => (existsSync(path) ? path : existingAncestor(dirname(path)));

/** Under `sudo`, runs `work` as the owner of the directory, who could not read a file that root creates. */
function asOwner<T>({ owner }: Files, work: () => T): T {
  if (owner === undefined) return work();
  const ownGroup = process.getegid?.() ?? 0;
  process.setegid?.(owner.gid);
  process.seteuid?.(owner.uid);
  try {
    return work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(ownGroup);
  }
}

/**
 * Runs `work`, which must be synchronous, while no other command changes a context in this directory. Readers need no
 * lock, because each file is replaced atomically. Rejects with a CliError on failure.
 */
export async function changeContexts<T>(folder: string, work: () => T): Promise<T> {
  const files = Files.ownedLike(existingAncestor(folder));
  try {
    return await withLock(files, folder, () => asOwner(files, work));
  } catch (thrown) {
    const code = systemCode(thrown);
    if (thrown instanceof CliError || code === undefined) throw thrown;
    throw usageError(`the contexts in ${folder} cannot be changed (${code}).`, { cause: thrown });
  }
}
