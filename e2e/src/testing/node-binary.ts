import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './swarm';
import { USER_ENVIRONMENT } from './user-environment';

function nodeNamedIn(file: string, pattern: RegExp): string {
  const [, version = ''] = pattern.exec(readFileSync(join(ROOT, file), 'utf8')) ?? [];
  const line = [version, 'node', '-p', 'process.execPath'];
  return execFileSync(join(ROOT, '.ci/with-node'), line, { encoding: 'utf8', env: USER_ENVIRONMENT }).trim();
}

/** Returns the path of the Node.js version of the container images. Downloads it if necessary. */
export const imageNode = (): string => nodeNamedIn('Dockerfile', /^ARG NODE_IMAGE=node:([\d.]+)/m);

/** Returns the path of the Node.js version on which the gate runs the quick tests. Downloads it if necessary. */
export const oldestNode = (): string => nodeNamedIn('.ci/run', /with-node ([\d.]+)/);
