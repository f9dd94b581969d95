import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './swarm';
import { USER_ENVIRONMENT } from './user-environment';

/** Returns the path of this version of Node.js. Downloads it if necessary. */
export function nodeBinary(version: string): string {
  const line = [version, 'node', '-p', 'process.execPath'];
  return execFileSync(join(ROOT, '.ci/with-node'), line, { encoding: 'utf8', env: USER_ENVIRONMENT }).trim();
}
