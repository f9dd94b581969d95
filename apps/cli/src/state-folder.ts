import { isAbsolute, join } from 'node:path';
import { normalizeText } from '@concordat/service/given';
import { type Surroundings } from './output/output';

/** Returns the directory of the user's ticket stores, or undefined if the user has no home directory. */
export const stateFolder = (env: Surroundings['env']): string | undefined =>
  [
    join(normalizeText(env['XDG_STATE_HOME'] ?? ''), 'concordat'),
    join(normalizeText(env['HOME'] ?? ''), '.local', 'state', 'concordat'),
  ].find((folder) => isAbsolute(folder));
