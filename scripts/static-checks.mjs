// `node scripts/static-checks.mjs [lint] [types]` runs these checks on two cores. A failure does not stop the others.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './ensure.mjs';

/** Each pure library is also checked without Node.js or browser types, which ensures that it uses no platform API. */
const PURE_CONFIGS = readdirSync(join(ROOT, 'libs'))
  .flatMap((layer) =>
    readdirSync(join(ROOT, 'libs', layer)).map((name) => join('libs', layer, name, 'tsconfig.lib.json')),
  )
  .filter((path) => existsSync(join(ROOT, path)));

/** A large young generation saves garbage collections, because syntax trees are short-lived. */
const NODE_FLAGS = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--single-threaded-gc'];

/** The commands in node_modules, longest first. */
const CHECKS = {
  lint: [
    ['oxlint/bin/oxlint'],
    ['eslint/bin/eslint.js', '.', '--max-warnings', '0'],
    ['prettier/bin/prettier.cjs', '--check', '--log-level', 'warn', '**/*.{ts,tsx,mjs,cjs,json,md,css,html}'],
  ],
  // All code is one TypeScript program, so that shared files are read only once. The live page needs browser types.
  types: ['tsconfig.check.json', 'apps/dashboard/tsconfig.json', ...PURE_CONFIGS].map((config) => [
    '@typescript/native/bin/tsc',
    // Parallel checkers would each compute the shared types.
    '--singleThreaded',
    '-p',
    config,
  ]),
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CHECKS);
const queue = names.flatMap((name) => {
  if (!Object.hasOwn(CHECKS, name)) throw new Error(`there is no check ${name}: choose lint or types`);
  return CHECKS[name];
});

async function runQueue() {
  // Nx times out if the process of an isolated plugin is slow to start. GOGC makes the native tools collect less often.
  const options = { cwd: ROOT, stdio: 'inherit', env: { ...process.env, NX_ISOLATE_PLUGINS: 'false', GOGC: '400' } };
  while (queue.length > 0) {
    const [script, ...args] = queue.shift();
    const command = [...NODE_FLAGS, join(ROOT, 'node_modules', script), ...args];
    const [code] = await once(spawn(process.execPath, command, options), 'exit');
    if (code !== 0) process.exitCode = 1;
  }
}

await Promise.all([runQueue(), runQueue()]);
