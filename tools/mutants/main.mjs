import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { performance } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import { Baseline } from './baseline.mjs';
import { ROOT } from './bundle.mjs';
import { endWorkers, runSeeds, runTest } from './killers.mjs';
import { KNOWN_SEEDS, seedKillersOf } from './known-seeds.mjs';
import patchModule from './patch.cjs';
import { failureText, killRow } from './report.mjs';
import { selfChecks } from './self-check.mjs';
import { MUTANTS } from './table/index.mjs';

/** @import { Kill, Mutant } from './types' */

/** The number of processes that run concurrently. */
const WORKERS = 2;
const PROGRESS_INTERVAL = 50;

/** @type {Record<string, number>} */
const knownSeeds = JSON.parse(readFileSync(resolve(ROOT, KNOWN_SEEDS), 'utf8'));

/** Returns the seeds to try for a killer, starting with its stored seed. @param {string} key @param {number} max */
const seedsFor = (key, max) => [
  ...(knownSeeds[key] === undefined ? [] : [knownSeeds[key]]),
  ...Array.from({ length: max }, (_, at) => at + 1),
];

/**
 * Calls `run` with each item, `WORKERS` at a time.
 *
 * @template T @param {readonly T[]} items @param {(item: T) => Promise<void>} run
 */
async function inParallel(items, run) {
  const left = [...items];
  const worker = async () => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) await run(next);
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
 * Runs each killer of a mutant.
 *
 * @param {Mutant} mutant
 * @param {() => string} newFolder
 * @returns {Promise<Kill[]>}
 */
async function runKillers(mutant, newFolder) {
  const kills = [];
  for (const killer of mutant.killers) {
    const key = seedKillersOf([mutant]).find((each) => each.killer === killer)?.key;
    const outcome =
      killer.kind === 'seeds'
        ? await runSeeds(mutant.patches, { ...killer, seeds: seedsFor(key ?? '', killer.max) }, newFolder())
        : await runTest(mutant.patches, killer);
    kills.push({ mutant, killer, key, ...outcome });
  }
  return kills;
}

/**
 * Groups the mutants by their spec file. One worker runs a group, so that no other worker waits for the file's baseline.
 *
 * @param {readonly Mutant[]} mutants
 */
function bySpecFile(mutants) {
  /** @type {Map<string, Mutant[]>} */
  const groups = new Map();
  for (const mutant of mutants) {
    const key = mutant.killers.find((killer) => killer.kind === 'test')?.file ?? mutant.name;
    groups.set(key, [...(groups.get(key) ?? []), mutant]);
  }
  return [...groups.values()];
}

/**
 * Runs the mutants. A mutant passes if each of its killers kills it, and passes without it.
 *
 * @param {readonly Mutant[]} mutants
 * @param {object} options
 * @param {() => string} options.newFolder
 * @param {boolean} options.isVerbose whether to print each result instead of the progress
 */
async function runMutants(mutants, { newFolder, isVerbose }) {
  const result = { kills: /** @type {Kill[]} */ ([]), failures: new Set(/** @type {string[]} */ ([])), passed: 0 };
  const check = async (/** @type {() => Promise<string | undefined>} */ selfCheck) => {
    const failure = await selfCheck();
    if (failure !== undefined) result.failures.add(failure);
  };
  await inParallel(selfChecks(newFolder), check);
  if (result.failures.size > 0) return result;

  const baseline = new Baseline(mutants, newFolder());
  const failureOf = async (/** @type {Kill} */ kill) => {
    if (kill.verdict !== 'killed') return failureText(kill);
    const failure = await baseline.failureOf(kill);
    return failure && `without any mutant: ${failure}`;
  };
  let finished = 0;
  await inParallel(bySpecFile(mutants), async (group) => {
    for (const mutant of group) {
      const startedMs = performance.now();
      const kills = await runKillers(mutant, newFolder);
      result.kills.push(...kills);
      let hasPassed = true;
      for (const kill of kills) {
        const failure = await failureOf(kill);
        if (failure !== undefined) result.failures.add(failure);
        hasPassed &&= failure === undefined;
      }
      if (hasPassed) result.passed++;
      if (hasPassed) recordPass(mutant, performance.now() - startedMs);
      if (isVerbose) console.log(kills.map(killRow).join('\n'));
      else if (++finished % PROGRESS_INTERVAL === 0) console.log(`${finished} of ${mutants.length} mutants`);
    }
  });
  return result;
}

/** Appends a line to the file TEST_PROGRESS, so that an interrupted run can continue. @param {Mutant} mutant @param {number} wallMs */
function recordPass({ name }, wallMs) {
  const file = process.env['TEST_PROGRESS'];
  if (file)
    appendFileSync(file, `${JSON.stringify({ name: `mutant ${name}`, wallMs: Math.round(wallMs), cpuMs: 0 })}\n`);
}

/** Saves the seed that killed each mutant. @param {readonly Kill[]} kills */
function learn(kills) {
  for (const { key, verdict, seed } of kills)
    if (verdict === 'killed' && key && seed !== undefined) knownSeeds[key] = seed;
  const entries = seedKillersOf(MUTANTS).map(({ key }) => [key, knownSeeds[key]]);
  writeFileSync(resolve(ROOT, KNOWN_SEEDS), `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}

/** Returns a warning for each mutant that only another seed than its stored one has killed. @param {readonly Kill[]} kills */
const outdatedSeeds = (kills) =>
  kills
    .filter(({ key, verdict, seed }) => verdict === 'killed' && key && seed !== knownSeeds[key])
    .map(
      ({ mutant }) =>
        `warning: a stored seed is out of date: run \`node tools/mutants/main.mjs --learn ${mutant.name}\``,
    );

/** @param {readonly string[]} names */
function select(names) {
  const unknown = names.filter((name) => !MUTANTS.some((mutant) => mutant.name === name));
  if (unknown.length > 0) throw new Error(`no mutant is called ${unknown.join(', ')}`);
  return names.length > 0 ? MUTANTS.filter(({ name }) => names.includes(name)) : MUTANTS;
}

/**
 * `node main.mjs [--learn] [NAME...]` runs all mutants, or the named ones. `--list` prints the rule that each mutant
 * breaks.
 */
async function main() {
  const flag = /** @type {const} */ ({ type: 'boolean' });
  const { values: options, positionals: names } = parseArgs({
    options: { list: flag, learn: flag },
    allowPositionals: true,
  });
  const chosen = select(names);
  if (options.list) {
    for (const { section, name, rule } of chosen) console.log(`${section}\t${name}\t${rule}`);
    return;
  }
  // A mutant must be detected with the seed that the gate uses.
  delete process.env['CONCORDAT_SEED'];
  const report = process.env['TEST_REPORT'];
  const unfit = unappliedPatches(chosen);
  const base = mkdtempSync(join(tmpdir(), 'concordat-mutants-'));
  const newFolder = () => mkdtempSync(join(base, 'bundle-'));
  try {
    const fit = chosen.filter(({ name }) => !unfit.some((text) => text.startsWith(`${name}: `)));
    const run = await runMutants(fit, { newFolder, isVerbose: report === undefined });
    if (options.learn) learn(run.kills);
    const { passed } = run;
    const failures = [...unfit.map((text) => `MUTANT DOES NOT FIT ${text}`), ...run.failures];
    console.log([...outdatedSeeds(run.kills), ...failures, `${passed} of ${chosen.length} mutants killed`].join('\n'));
    if (report !== undefined) writeFileSync(report, JSON.stringify({ passed, failed: failures.length, failures }));
    process.exitCode = failures.length > 0 ? 1 : 0;
  } finally {
    endWorkers();
    rmSync(base, { recursive: true, force: true });
  }
}

await main();
