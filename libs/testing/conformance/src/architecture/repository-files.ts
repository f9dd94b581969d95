import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');

/** Reads a file, given its path from the repository's root. */
export const textOf = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** Lists the files below these directories whose path matches. */
export const filesIn = (folders: readonly string[], kind: RegExp): string[] =>
  folders
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
    )
    .filter((path) => kind.test(path) && !path.includes('/node_modules/'));
