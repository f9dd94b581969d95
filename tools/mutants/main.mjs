import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from './bundle.mjs';
import { failuresWithoutMutant, runSeeds, runTest } from './killers.mjs';
import { KNOWN_SEEDS, seedKillersOf } from './known-seeds.mjs';
import { endJest } from './run-jest.mjs';
import patchModule from './patch.cjs';
import { failureText, killRow } from './report.mjs';
import { recentFiles, sampleOf, shardOf } from './sample.mjs';
import { selfCheck } from './self-check.mjs';
import { MUTANTS } from './table/index.mjs';

/** @import { Kill, Mutant } from './types' */

/** The number of processes that run concurrently. */
const WORKERS = 2;
const PROGRESS_INTERVAL = 50;
/** The number of test files in one run without a mutant. All files together can exceed a run's time limit. */
const BASELINE_FILES = 16;

/** @type {Record<string, number>} */
const knownSeeds = JSON.parse(readFileSync(resolve(ROOT, KNOWN_SEEDS), 'utf8'));

/** Returns the seeds to try for a killer, starting with its stored seed. @param {string} key @param {number} max */
const seedsFor = (key, max) => [
  ...(knownSeeds[key] === undefined ? [] : [knownSeeds[key]]),
  ...Array.from({ length: max }, (_, at) => at + 1),
];

/** Returns a function that creates a new subdirectory of `base` on each call. @param {string} base */
function folders(base) {
  let made = 0;
  return () => {
    const folder = join(base, String(made++));
    mkdirSync(folder);
    return folder;
  };
}

/** Runs all tasks, `WORKERS` at a time. @param {readonly (() => Promise<void>)[]} work */
async function inParallel(work) {
  const left = [...work];
  const worker = async () => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) await next();
  };
  await Promise.all(Array.from({ length: WORKERS }, worker));
}

/** Returns an error message for each mutant whose patches no longer apply. @param {readonly Mutant[]} mutants */
function unappliedPatches(mutants) {
  return mutants.flatMap(({ name, patches }) => {
    try {
      for (const file of new Set(patches.map((patch) => patch.file)))
        patchModule.patched(file, readFileSync(resolve(ROOT, file), 'utf8'), patches);
      return [];
    } catch (error) {
      return [`${name}: ${error instanceof Error ? error.message : String(error)}`];
    }
  });
}

/**
 * Runs every killer against its mutant.
 *
 * @param {readonly Mutant[]} mutants
 * @param {() => string} newFolder
 * @param {boolean} isVerbose whether to print each result instead of the progress
 */
async function killAll(mutants, newFolder, isVerbose) {
  /** @type {Kill[]} */
  const kills = [];
  const pairs = mutants.flatMap((mutant) => mutant.killers.map((killer) => ({ mutant, killer })));
  await inParallel(
    pairs.map(({ mutant, killer }) => async () => {
      const key = seedKillersOf([mutant]).find((each) => each.killer === killer)?.key;
      const outcome =
        killer.kind === 'seeds'
          ? await runSeeds(mutant.patches, { ...killer, seeds: seedsFor(key ?? '', killer.max) }, newFolder())
          : await runTest(mutant.patches, killer);
      const kill = { mutant, killer, key, ...outcome };
      kills.push(kill);
      if (isVerbose) console.log(killRow(kill));
      else if (kills.length % PROGRESS_INTERVAL === 0) console.log(`${kills.length} of ${pairs.length} checks`);
    }),
  );
  return kills;
}

/**
 * Checks the runner itself, and that the same tests and seeds pass on the unpatched sources. Returns the problems.
 *
 * @param {readonly Kill[]} kills
 * @param {() => string} newFolder
 */
async function checkBaseline(kills, newFolder) {
  /** @type {string[]} */
  const faults = [];
  const tests = kills.map(({ killer }) => killer).filter((killer) => killer.kind === 'test');
  const files = [...new Set(tests.map(({ file }) => file))];
  const testBaselines = Array.from({ length: Math.ceil(files.length / BASELINE_FILES) }, (_, group) => async () => {
    const some = tests.filter(({ file }) => Math.floor(files.indexOf(file) / BASELINE_FILES) === group);
    for (const text of await failuresWithoutMutant(some)) faults.push(`without any mutant: ${text}`);
  });
  const harness = async () => {
    faults.push(...(await selfCheck(newFolder)));
  };
  const seedBaselines = seedsUsed(kills).map(({ options, seeds }) => async () => {
    const outcome = await runSeeds([], { options: JSON.parse(options), seeds, rules: 'any' }, newFolder());
    if (outcome.verdict !== 'survived')
      faults.push(`without any mutant: options ${options}, seed ${outcome.seed}: ${outcome.reason}`);
  });
  await inParallel([...testBaselines, harness, ...seedBaselines]);
  return faults;
}

/** Returns the seeds that killed a mutant, grouped by simulator options. @param {readonly Kill[]} kills */
function seedsUsed(kills) {
  /** @type {Map<string, Set<number>>} */
  const used = new Map();
  for (const { killer, verdict, seed } of kills) {
    if (killer.kind !== 'seeds' || verdict !== 'killed' || seed === undefined) continue;
    const options = JSON.stringify(killer.options);
    used.set(options, (used.get(options) ?? new Set()).add(seed));
  }
  return [...used].map(([options, seeds]) => ({ options, seeds: [...seeds] }));
}

/** Saves the seed that killed each mutant. @param {readonly Kill[]} kills */
function learn(kills) {
  for (const { key, verdict, seed } of kills)
    if (verdict === 'killed' && key && seed !== undefined) knownSeeds[key] = seed;
  const entries = seedKillersOf(MUTANTS).map(({ key }) => [key, knownSeeds[key]]);
  writeFileSync(resolve(ROOT, KNOWN_SEEDS), `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}

/** Returns a message for each mutant that the gate's stored schedule no longer detects. @param {readonly Kill[]} kills */
const outdatedSeeds = (kills) =>
  kills
    .filter(({ key, verdict, seed }) => verdict === 'killed' && key && seed !== knownSeeds[key])
    .map(({ mutant }) => `a stored seed is out of date: run \`node tools/mutants/main.mjs --learn ${mutant.name}\``);

/** @param {readonly string[]} names @param {{ readonly recent?: boolean, readonly shard?: string }} options */
function select(names, { recent, shard = '1/1' }) {
  const unknown = names.filter((name) => !MUTANTS.some((mutant) => mutant.name === name));
  if (unknown.length > 0) throw new Error(`no mutant is called ${unknown.join(', ')}`);
  if (names.length > 0) return MUTANTS.filter(({ name }) => names.includes(name));
  return recent ? sampleOf(MUTANTS, recentFiles(ROOT)) : shardOf(MUTANTS, shard);
}

/**
 * `node main.mjs [--learn] [--recent | --shard K/N | NAME...]` runs all mutants, those of recently changed files, a
 * part, or the named ones. `--list` prints the rule that each mutant breaks.
 */
async function main() {
  const flag = /** @type {const} */ ({ type: 'boolean' });
  const { values: options, positionals: names } = parseArgs({
    options: { list: flag, learn: flag, recent: flag, shard: { type: 'string' } },
    allowPositionals: true,
  });
  const chosen = select(names, options);
  if (options.list) {
    for (const { section, name, rule } of chosen) console.log(`${section}\t${name}\t${rule}`);
    return;
  }
  // A mutant must be detected with the seed that the gate uses.
  delete process.env['CONCORDAT_SEED'];
  const report = process.env['TEST_REPORT'];
  const unfit = unappliedPatches(chosen);
  const base = mkdtempSync(join(tmpdir(), 'concordat-mutants-'));
  const newFolder = folders(base);
  try {
    const fit = chosen.filter(({ name }) => !unfit.some((text) => text.startsWith(`${name}: `)));
    const kills = await killAll(fit, newFolder, report === undefined);
    if (options.learn) learn(kills);
    const alive = kills.filter(({ verdict }) => verdict !== 'killed');
    const failures = [
      ...unfit.map((text) => `MUTANT DOES NOT FIT ${text}`),
      ...alive.map(failureText),
      // The gate runs its own tests without any mutant, and leaves these checks to the full run.
      ...(options.recent ? [] : [...outdatedSeeds(kills), ...(await checkBaseline(kills, newFolder))]),
    ];
    const passed = fit.length - new Set(alive.map(({ mutant }) => mutant)).size;
    console.log([...failures, `${passed} of ${chosen.length} mutants killed`].join('\n'));
    if (report !== undefined) writeFileSync(report, JSON.stringify({ passed, failed: failures.length, failures }));
    process.exitCode = failures.length > 0 ? 1 : 0;
  } finally {
    endJest();
    rmSync(base, { recursive: true, force: true });
  }
}

await main();
