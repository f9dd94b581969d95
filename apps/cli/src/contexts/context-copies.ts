import { basename, dirname } from 'node:path';
import { withPaths } from '@concordat/client/internal';
import { CONTEXT_FILE, readText, type SwarmContext } from '@concordat/tooling';

/** Stores a file next to a context, and returns its path. The default mode is that of a public file. */
export type KeepFile = (name: string, text: string, mode?: number) => string;

const OWNER_ONLY = 0o600;

/** Returns true for a context like that of `client grant`, whose directory can be moved or stored as a Secret. */
export const isPortable = (file: string, { genesis }: SwarmContext): boolean =>
  basename(file) === CONTEXT_FILE && dirname(genesis) === dirname(file);

/** Copies the files that a context names outside `folder`, except for the paths in `kept`. */
export function withCopies(
  context: SwarmContext,
  folder: string,
  kept: readonly (string | undefined)[],
  keep: KeepFile,
): SwarmContext {
  const authorities = [context.ca, context.natsCa, ...(context.members ?? []).map(({ ca }) => ca)];
  let copies = 0;
  return withPaths(context, (path) => {
    if (dirname(path) === folder || kept.includes(path)) return path;
    // Files of different directories can have the same name, and a Secret allows only these characters.
    const name = `${++copies}.${basename(path).replace(/[^\w.-]/g, '_')}`;
    const text = readText(path, 'file');
    return keep(name, text, authorities.includes(path) ? undefined : OWNER_ONLY);
  });
}
