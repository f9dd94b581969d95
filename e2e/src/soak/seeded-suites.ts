import { execFileSync } from 'node:child_process';
import { relative } from 'node:path';

/** Jest's program, relative to the checkout's root. */
export const JEST = 'node_modules/jest/bin/jest.js';

/** A file depends on the seed if it reads the variable, or imports fast-check, which tools/jest/setup.cjs seeds. */
const READS_SEED = "'(CONCORDAT_SEED|fast-check)'";

/** Returns the suites that depend on CONCORDAT_SEED, also through their imports, relative to `root`. */
export function findSeededSuites(root: string): string[] {
  const linesOf = (program: string, args: readonly string[]): string[] =>
    execFileSync(program, args, { cwd: root, encoding: 'utf8' }).trim().split('\n');
  const readers = linesOf('git', ['grep', '--untracked', '-lE', READS_SEED, '--', '*.ts', '*.tsx']);
  const suites = linesOf(process.execPath, [JEST, '--listTests', '--findRelatedTests', ...readers]);
  return suites.map((suite) => relative(root, suite)).sort();
}
