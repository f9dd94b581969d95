import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { writableUserCache } from '@concordat/tooling';

/**
 * Lets Node.js keep the compiled code of the chunks that this process loads from now on. The code is executed, so it is
 * kept in a directory that no other user can write to, and not in the default one.
 */
export function cacheChunks(): void {
  const folder = writableUserCache(process.env);
  if (folder !== undefined) enableCompileCache(join(folder, 'compiled'));
}
