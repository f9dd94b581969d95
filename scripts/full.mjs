// `.ci/full` and `.ci/affected`, which passes `--affected`.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join, posix, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { changedFiles } from '../tools/checks/git.mjs';
import { runInLanes } from '../tools/checks/lanes.mjs';
import { timesOf } from '../tools/checks/parts.mjs';
import { minutes, planText } from '../tools/checks/plan-text.mjs';
import { addReports, EMPTY_REPORT, withFailure } from '../tools/checks/report.mjs';
import { logOf, runPart } from '../tools/checks/run-part.mjs';
import { selectChecks } from '../tools/checks/selection.mjs';
import { ROOT, SetupError } from './ensure.mjs';
import { tryLock } from './setup-lock.mjs';
import { readTestPlan, TIMES_FILE } from './test-plan.mjs';
import { chosenSeed, withSetUp, withSummary } from './test-run.mjs';

/** @import { Passes } from '../tools/checks/passes.mjs' */
/** @import { Check, Part, Report, Workspace } from '../tools/checks/types' */

const USAGE = `Usage:
  .ci/affected BASE               runs the checks that the changes since the commit BASE affect
  .ci/affected --files FILE...    runs the checks that changes of these files would affect
  .ci/full [GROUP|PART|SPEC...]   runs all checks, or the named ones
  .ci/full 'mutant NAME'          runs one mutant
  .ci/full --save-times           writes the times of the latest passes to tools/checks/times.json

Options:
  --list     prints the checks and why they are selected, and runs nothing
  --again    also runs the checks that have passed with the same inputs
  --serial   runs one part at a time`;

function readArguments() {
  const flags = ['affected', 'files', 'list', 'again', 'serial', 'save-times', 'help'];
  try {
    const options = Object.fromEntries(flags.map((name) => [name, { type: 'boolean' }]));
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    throw new SetupError(`${error.message}\n${USAGE}`);
  }
}

/** @param {readonly string[]} args @param {boolean} areFiles @param {Workspace} workspace */
function readChanges(args, areFiles, workspace) {
  if (areFiles ? args.length === 0 : args.length !== 1)
    throw new SetupError(`name one base commit, such as origin/main, or pass --files.\n${USAGE}`);
  if (!areFiles) return changedFiles(ROOT, args[0]);
  const files = args.map((file) => posix.normalize(file));
  for (const file of files) if (!workspace.hashes.has(file)) console.log(`${file} does not exist, and counts as new.`);
  return files;
}

/** @param {readonly Part[]} parts @param {readonly string[]} names @returns {Map<Check, string>} */
function selectNamed(parts, names) {
  /** @param {string} name */
  const named = (name) =>
    parts.flatMap((part) => part.checks.filter((check) => [part.group, part.name, check.name].includes(name)));
  const unknown = names.find((name) => named(name).length === 0);
  if (unknown !== undefined)
    throw new SetupError(
      `there is no group, part or check ${unknown}: choose from ${parts.map(({ name }) => name).join(', ')}.`,
    );
  if (names.length === 0)
    return new Map(parts.flatMap(({ checks }) => checks.map((check) => [check, 'the run is full'])));
  return new Map(names.flatMap((name) => named(name).map((check) => [check, `${name} is named`])));
}

/** Keeps other runs out of this checkout, because each replaces the files in dist and the parts' logs. */
function lockCheckout() {
  const lock = join(ROOT, '.concordat', 'checks', 'run.lock');
  if (!tryLock(lock))
    throw new SetupError(
      `process ${readFileSync(lock, 'utf8')} runs checks in this checkout: wait, or delete ${lock}.`,
    );
  process.once('exit', () => rmSync(lock, { force: true }));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(signal, () => {
      console.log('The run was interrupted. Repeat the command to continue it.');
      process.exit(128 + constants.signals[signal]);
    });
}

/** Runs a part, and prints its result. @param {Part} part @param {Passes} passes @param {NodeJS.ProcessEnv} env */
async function runAndPrint(part, passes, env) {
  const log = logOf(ROOT, part);
  console.log(`== ${part.name} starts, with its output in ${relative(ROOT, log)}`);
  const startMs = performance.now();
  const report = await runPart(part, { root: ROOT, env, passes });
  const lines = readFileSync(log, 'utf8').split('\n');
  for (const line of lines) if (report.failed > 0 || line.startsWith('warning: ')) console.log(line);
  const time = minutes((performance.now() - startMs) / 1000);
  console.log(`== ${part.name} ends after ${time}: ${report.passed} passed, ${report.failed} failed`);
  if (report.failed > 0 || part.checks.every((check) => passes.has(check))) return report;
  return withFailure(report, `${part.name}: its inputs were written to during the run, so repeat the command`);
}

/** @param {readonly Part[]} parts @param {Passes} passes @param {boolean} isSerial @returns {Promise<Report>} */
function runParts(parts, passes, isSerial) {
  lockCheckout();
  return withSetUp(async (env) => {
    const reports = [];
    await runInLanes(parts, async (part) => void reports.push(await runAndPrint(part, passes, env)), isSerial);
    return reports.reduce(addReports, EMPTY_REPORT);
  });
}

await withSummary(async () => {
  const { values: options, positionals: args } = readArguments();
  if (options.help) return void console.log(USAGE);
  if (options.files && !options.affected) throw new SetupError(`--files is an option of .ci/affected.\n${USAGE}`);
  const { workspace, checks, parts, times, passes } = await readTestPlan({
    ...process.env,
    CONCORDAT_SEED: chosenSeed(),
  });
  if (options['save-times'])
    return void writeFileSync(TIMES_FILE, `${JSON.stringify(timesOf(checks, passes, times), null, 2)}\n`);

  const reasons = options.affected
    ? selectChecks(checks, readChanges(args, options.files, workspace), workspace)
    : selectNamed(
        parts,
        args.map((name) => posix.normalize(name)),
      );
  const open = new Set([...reasons.keys()].filter((check) => options.again || !passes.has(check)));
  const openParts = parts
    .map((part) => ({ ...part, checks: part.checks.filter((check) => open.has(check)) }))
    .filter((part) => part.checks.length > 0);
  const passed = reasons.size - open.size;
  console.log(planText(openParts, { total: checks.length, passed, reasons, times, namesChecks: options.list }));
  if (options.list) return undefined;
  return open.size === 0 ? EMPTY_REPORT : runParts(openParts, passes, options.serial);
});
