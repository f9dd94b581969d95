import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { performance } from 'node:perf_hooks';
import { buildableReleases } from '../releases/build.mjs';
import { ROOT, SetupError, ensureBuilt, ensureDependencies, ensureNatsServer, ensureNode } from './ensure.mjs';
import { planTests, QUICK } from '../libs/testing/conformance/test-plan.mjs';
import { runCheck, runCounted, runSpecs, runSpecsBeside } from './test-runs.mjs';

/**
 * Maps each command-line option to the parts of the test suite that it runs. Each entry is `[part]`, or `[part, kind]`
 * to run only one kind of spec from that part.
 */
const PARTS = {
  '': [['quick']],
  '--all': [['quick'], ['longer']],
  '--longer': [['longer']],
  '--quick-e2e': [['quick', 'e2e']],
};

/**
 * A large young generation saves garbage collections, because unit tests allocate many short-lived objects. Parallel
 * collection is off, because both cores are busy anyway.
 */
const UNIT_FLAGS = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--single-threaded-gc'];
const UNITS = { flags: UNIT_FLAGS, args: ['--ignoreProjects', 'e2e', '--maxWorkers', '2'] };

/** How each kind of spec is run. `--forceExit` makes Jest exit even if a failed test left processes or sockets open. */
const SPECS = {
  pure: { ...UNITS, run: runSpecsBeside },
  unit: UNITS,
  e2e: { args: ['--selectProjects', 'e2e', '--runInBand', '--forceExit'] },
  schedules: { args: ['--selectProjects', 'e2e', '--runInBand'], run: runSpecsBeside },
  released: { script: 'e2e/released/run.mjs', isPossible: () => buildableReleases().length > 0 },
  browser: { script: 'e2e/browser/run.mjs' },
  installed: { script: 'e2e/installed/run.mjs' },
  chart: { script: 'k8s/check/run.mjs' },
};

/** The tests that are not Jest specs. */
const OTHERS = {
  quick: [{ name: 'mutants', run: runCounted, script: 'tools/mutants/main.mjs', args: ['--sample'] }],
  longer: [
    { name: 'mutants', run: runCounted, script: 'tools/mutants/main.mjs' },
    { name: 'model', run: runCounted, script: 'tools/model/main.mjs' },
    { name: 'rules and dashboards', run: runCheck, script: 'observability/test.mjs' },
  ],
};

const NOT_OURS = new Set(['node_modules', 'dist', 'coverage']);

/** Yields the path of every spec file, relative to the repository root. */
function* specsBelow(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && !NOT_OURS.has(entry.name) && !entry.name.startsWith('.')) yield* specsBelow(path);
    else if (/\.spec\.tsx?$/.test(entry.name)) yield relative(ROOT, path).split(sep).join('/');
  }
}

/**
 * Returns the test runs of the quick or the longer part, in order. The pure specs and the simulated schedules start
 * first, in the background, so that they can use the idle CPU time of all other runs.
 */
function runsOf(part) {
  const plan = planTests([...specsBelow(ROOT)].sort(), (spec) => readFileSync(join(ROOT, spec), 'utf8'));
  const kinds = Object.entries(plan[part]).filter(([kind]) => SPECS[kind].isPossible?.() ?? true);
  const place = ([kind]) => ({ pure: -2, schedules: -1, e2e: 1 })[kind] ?? 0;
  kinds.sort((a, b) => place(a) - place(b));
  return [...kinds.map(([kind, specs]) => ({ name: kind, run: runSpecs, specs, ...SPECS[kind] })), ...OTHERS[part]];
}

/** Prepares the test prerequisites, runs the parts, and prints the duration of each run. */
async function runParts(parts) {
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const natsServer = ensureNatsServer();
  const total = { passed: 0, failed: 0, skipped: 0 };
  const times = [];
  const counted = [];
  const folder = mkdtempSync(join(tmpdir(), 'concordat-test-'));
  // The tests start the same bundles thousands of times. From Node.js 22 on, cached bytecode saves about a third of each start.
  const shared = { ...process.env, NATS_SERVER_BIN: natsServer, NODE_COMPILE_CACHE: join(folder, 'compile-cache') };
  try {
    for (const [part, only] of parts)
      for (const { name, run, ...options } of runsOf(part)) {
        if (only !== undefined && name !== only) continue;
        const startedMs = performance.now();
        // A mutant is only certain to be killed by the full version of its test.
        const env = { ...shared, [QUICK]: part === 'quick' && name !== 'mutants' ? 'true' : '' };
        const count = (counts) => {
          for (const key of Object.keys(total)) total[key] += counts[key];
          const seconds = Math.round((counts.durationMs ?? performance.now() - startedMs) / 1000);
          times.push(`${part} ${name}: ${counts.passed} passed, ${counts.failed} failed, ${seconds} s`);
        };
        const outcome = run({ ...options, env, report: join(folder, `${part}-${name}.json`) });
        if (outcome instanceof Promise) counted.push(outcome.then(count));
        else count(outcome);
      }
    await Promise.all(counted);
  } finally {
    rmSync(folder, { recursive: true, force: true });
    for (const line of times) console.log(line);
  }
  return total;
}

/**
 * `node scripts/test.mjs [--all | --longer | --quick-e2e]` runs the quick tests by default. `--all` runs everything,
 * `--longer` only the tests that the quick run omits, and `--quick-e2e` only the quick end-to-end tests. The last line
 * of output is `N passed, N failed`.
 */
let total = { passed: 0, failed: 1, skipped: 0 };
try {
  const asked = process.argv.slice(2).join(' ');
  const parts = PARTS[asked];
  if (parts === undefined) throw new SetupError(`unknown option ${asked}: choose --all, --longer or --quick-e2e.`);
  total = await runParts(parts);
} catch (error) {
  console.error(error instanceof SetupError ? `concordat: ${error.message}` : error);
}
if (total.skipped > 0) console.log(`${total.skipped} skipped`);
console.log(`${total.passed} passed, ${total.failed} failed`);
process.exitCode = total.failed > 0 ? 1 : 0;
