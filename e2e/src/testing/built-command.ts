import { mkdirSync, writeFileSync } from 'node:fs';
import type { EmptyFolder } from '../../installed/empty-folder';
import { CLI } from './command-line';
import { GENEROUS_TIMEOUTS } from './timeouts';

/** Makes `concordat` run the current build in a folder's shell, without installing the packages. */
export function useBuiltCommand(shell: EmptyFolder): void {
  Object.assign(shell.env, GENEROUS_TIMEOUTS);
  mkdirSync(shell.file('bin'));
  writeFileSync(shell.file('bin/concordat'), `#!/bin/sh\nexec node '${CLI}' "$@"\n`, { mode: 0o755 });
}
