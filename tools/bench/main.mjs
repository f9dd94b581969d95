import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import {
  ensureBuilt,
  ensureChromium,
  ensureDependencies,
  ensureNatsServer,
  ensurePython,
  ensureNode,
  ROOT,
  SetupError,
  withSetupErrors,
} from '../../scripts/ensure.mjs';
import { BENCHMARKS } from './benchmarks.mjs';

const FOLDER = 'tools/bench';

const usage = () =>
  [
    'Usage: npm run bench -- NAME [ARGUMENTS]',
    '',
    ...Object.entries(BENCHMARKS).flatMap(([name, { about, args }]) => [
      `  ${name.padEnd(14)}${about}`,
      ...(args === undefined ? [] : [`  ${''.padEnd(14)}${args}`]),
    ]),
    '',
    'To measure the throughput and latency of a swarm, run `npx concordat lab bench`.',
  ].join('\n');

/** Runs a Python script with this repository's client, and returns its exit code. */
function runPython(file, args) {
  const PYTHONPATH = [join(ROOT, 'clients/python'), process.env.PYTHONPATH].filter(Boolean).join(delimiter);
  const { status, error } = spawnSync(ensurePython(), [join(ROOT, FOLDER, file), ...args], {
    stdio: 'inherit',
    env: { ...process.env, PYTHONPATH },
  });
  if (error !== undefined) throw new SetupError(`python3 cannot be started: ${error.message}.`);
  return status ?? 1;
}

/** Bundles a module with the current sources of the libraries, and runs its `main`. */
async function runModule({ file, processes, browser }, args) {
  ensureDependencies();
  if (processes) {
    ensureBuilt();
    process.env.NATS_SERVER_BIN = ensureNatsServer();
  }
  if (browser) process.env.CHROMIUM_BIN = ensureChromium();
  // The bundler can be loaded only after the dependencies are installed.
  const { bundled } = await import('../../scripts/bundled.mjs');
  // The helpers of the end-to-end tests locate the repository relative to their own source directory.
  const { main } = await bundled(FOLDER, file, { __dirname: JSON.stringify(join(ROOT, 'e2e/src/testing')) });
  await main(...args);
}

/** `npm run bench -- NAME [ARGUMENTS]` runs one benchmark. Without a name, it lists the benchmarks. */
const [name, ...args] = process.argv.slice(2);
await withSetupErrors(async () => {
  ensureNode();
  if (name === undefined || name === '--help') console.log(usage());
  else if (!Object.hasOwn(BENCHMARKS, name)) throw new SetupError(`there is no benchmark "${name}".\n\n${usage()}`);
  else if (BENCHMARKS[name].file.endsWith('.py')) process.exitCode = runPython(BENCHMARKS[name].file, args);
  else await runModule(BENCHMARKS[name], args);
});
