import { runAll } from './run-all.mjs';

// Nx times out if the process of an isolated plugin is slow to start.
process.env.NX_ISOLATE_PLUGINS = 'false';

/** `npm run lint` runs ESLint and checks the formatting. */
await runAll([
  ['eslint/bin/eslint.js', ['.', '--max-warnings', '0']],
  ['prettier/bin/prettier.cjs', ['--check', '--log-level', 'warn', '**/*.{ts,tsx,mjs,cjs,json,md,css,html}']],
]);
