import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { bundleSimulator, ROOT } from './bundle.mjs';
import failureModule from './failure.cjs';
import { Workers } from './workers.mjs';

/** @import { Outcome, Patch, SeedSearch, TestKiller, TestResult } from './types' */

const here = (/** @type {string} */ name) => fileURLToPath(new URL(name, import.meta.url));
const escaped = (/** @type {string} */ text) => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
const firstLine = (/** @type {string} */ text) => text.split('\n', 1)[0] ?? '';

/** @type {Workers<Outcome>} */
const simulators = new Workers(here('seeds-worker.mjs'));
/** @type {Workers<{ readonly tests: readonly TestResult[] }>} */
const jests = new Workers(
  resolve(ROOT, 'node_modules/jest/bin/jest.js'),
  '--ci',
  `--config=${here('jest/config.cjs')}`,
);

/** Ends the processes that have run the killers. */
export function endWorkers() {
  simulators.end();
  jests.end();
}

/** @param {string} reason @returns {Outcome} */
const broken = (reason) => ({ verdict: 'broken', seeds: 0, durationMs: 0, reason });

/** Runs seeds in a bundle of the simulator. @param {string} bundle @param {SeedSearch} search */
export async function runSeedsIn(bundle, { options, seeds, rules }) {
  const response = await simulators.run({ bundle, options, seeds, rules });
  return 'fault' in response ? broken(`does not run: ${readable(response.fault)}`) : response;
}

/**
 * Runs simulator seeds against the patched sources.
 *
 * @param {readonly Patch[]} patches
 * @param {SeedSearch} search
 * @param {string} folder the directory for the bundle
 * @returns {Promise<Outcome>}
 */
export async function runSeeds(patches, search, folder) {
  let bundle;
  try {
    bundle = await bundleSimulator(patches, folder);
  } catch (error) {
    return broken(`does not build: ${firstLine(String(error))}`);
  }
  return runSeedsIn(bundle, search);
}

/**
 * Runs the tests of some killers in one spec file against the patched sources. Returns the tests that have run.
 *
 * @param {readonly Patch[]} patches
 * @param {string} file
 * @param {readonly (string | undefined)[]} titles the killers' titles; a killer without one needs the whole file
 * @returns {Promise<{ readonly tests: readonly TestResult[] } | { readonly fault: string }>}
 */
async function runSpec(patches, file, titles) {
  const named = titles.filter((title) => title !== undefined);
  const pattern = named.length < titles.length ? undefined : `(${named.map(escaped).join('|')})$`;
  const response = await jests.run({ patches, path: resolve(ROOT, file), pattern });
  if ('fault' in response) return { fault: `${file} fails outside its tests: ${readable(response.fault)}` };
  const missing = named.find((title) => !response.tests.some((test) => test.title === title));
  if (missing !== undefined)
    return { fault: `${file} has no test "${missing}": update the title in tools/mutants/table` };
  return { tests: response.tests.filter(({ status }) => status !== 'pending') };
}

/**
 * Runs a spec file, or its test with the killer's title, against the patched sources.
 *
 * @param {readonly Patch[]} patches
 * @param {TestKiller} killer
 * @returns {Promise<Outcome>}
 */
export async function runTest(patches, { file, title }) {
  const run = await runSpec(patches, file, [title]);
  if ('fault' in run) return broken(run.fault);
  const durationMs = run.tests.reduce((sum, test) => sum + test.durationMs, 0);
  const failed = run.tests.filter(({ status }) => status === 'failed');
  const killing = failed.find(({ failure }) => failureModule.kindOfFailure(failure) === 'assertion');
  const shown = killing ?? failed.at(-1);
  if (shown === undefined) return { verdict: 'survived', seeds: 1, durationMs, reason: 'no test fails' };
  return { verdict: killing === undefined ? 'broken' : 'killed', seeds: 1, durationMs, reason: failureOf(shown) };
}

/**
 * Runs tests of one spec file against the unpatched sources. Returns a message if one is missing or fails.
 *
 * @param {string} file
 * @param {readonly (string | undefined)[]} titles
 * @returns {Promise<string | undefined>}
 */
export async function failureWithoutMutant(file, titles) {
  const run = await runSpec([], file, titles);
  if ('fault' in run) return run.fault;
  const failed = run.tests.find(({ status }) => status !== 'passed');
  return failed && `${file}: ${failureOf(failed)}`;
}

/** @param {TestResult} test */
const failureOf = ({ title, failure }) => `"${title}": ${readable(failure)}`;

/** Shortens an assertion failure by removing colours, stack frames and empty lines. @param {string} message */
function readable(message) {
  const lines = stripVTControlCharacters(message)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('at '));
  return lines
    .slice(0, 5)
    .join(' ')
    .replace(/^Error: (?=expect\()/, '')
    .slice(0, 300);
}
