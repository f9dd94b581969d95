import { isAbsolute, join } from 'node:path';
import { normalizeText } from '@concordat/service/given';
import { type Surroundings } from './output/output';

/** Returns the directory of the user's default keys and contexts, or undefined if the user has no home directory. */
export const configFolder = (env: Surroundings['env']): string | undefined =>
  [
    join(normalizeText(env['XDG_CONFIG_HOME'] ?? ''), 'concordat'),
    join(normalizeText(env['HOME'] ?? ''), '.config', 'concordat'),
  ].find((folder) => isAbsolute(folder));
