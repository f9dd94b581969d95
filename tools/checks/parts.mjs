import { withSpecs } from './commands.mjs';
import { GROUPS } from './full-plan.mjs';

/** @import { Check, Part, Step } from './types' */

/** The measured seconds of checks. @typedef {Readonly<Record<string, number>>} Times */

/** The longest part, unless a single check is longer or the group is not divided. */
export const PART_SECONDS = 300;
/** The assumed time of a unit suite or a mutant that has no stored time. */
const SHORT_SECONDS = 0.6;
/** The time of a shorter unit suite or mutant is not stored, because there are thousands. */
const STORED_FROM_SECONDS = 5;
/** The assumed time of any other new check. */
const NEW_SECONDS = 30;

/** Returns a check's share of its part's time. Unit suites and mutants run two at a time. @param {Check} check @param {Times} times */
const secondsOf = ({ name, runs }, times) =>
  runs === 'sources' ? (times[name] ?? SHORT_SECONDS) / 2 : (times[name] ?? NEW_SECONDS);

/** @param {readonly Check[]} checks @param {Times} times */
export const totalSeconds = (checks, times) => checks.reduce((sum, check) => sum + secondsOf(check, times), 0);

/**
 * Divides the checks into `count` runs of neighbours with about equal times. Neighbours stay together, because mutants
 * of one spec file share its run without a mutant.
 *
 * @param {readonly Check[]} checks @param {number} count @param {Times} times
 */
function divide(checks, count, times) {
  const share = totalSeconds(checks, times) / count;
  /** @type {Check[][]} */
  const runs = Array.from({ length: count }, () => []);
  let before = 0;
  for (const check of checks) {
    const seconds = secondsOf(check, times);
    runs[Math.floor((before + seconds / 2) / share)]?.push(check);
    before += seconds;
  }
  return runs.filter((run) => run.length > 0);
}

/**
 * Returns the parts of each group. A group that runs alone is not divided, because it would repeat its set-up.
 *
 * @param {readonly Check[]} checks @param {Times} times @returns {Part[]}
 */
export function partsOf(checks, times) {
  return Object.entries(GROUPS).flatMap(([group, place]) => {
    const ofGroup = checks.filter((check) => check.group === group);
    const count = place === 'alone' ? 1 : Math.ceil(totalSeconds(ofGroup, times) / PART_SECONDS);
    const runs = divide(ofGroup, count, times);
    return runs.map((run, index) => ({ name: runs.length > 1 ? `${group}-${index + 1}` : group, group, checks: run }));
  });
}

/**
 * Returns the steps of a part, each with the checks that it runs.
 *
 * @param {Part} part @returns {{ step: Step, checks: Check[] }[]}
 */
export function stepsOf({ name, checks: all }) {
  /** @param {Check} check */
  const commandOf = ({ step }) => step.command.join(' ');
  return [...new Set(all.map(commandOf))].map((command) => {
    const checks = all.filter((check) => commandOf(check) === command);
    const { step } = /** @type {Check} */ (checks[0]);
    const specs = checks.flatMap(({ spec }) => spec ?? []);
    const mutants = checks.flatMap(({ mutant }) => mutant?.name ?? []);
    const named = { ...step, name: `${name}: ${step.name}`, command: [...step.command, ...mutants] };
    return { step: withSpecs(named, specs), checks };
  });
}

/**
 * Returns the times of the latest passes. A check that has not passed in this checkout keeps its stored time.
 *
 * @param {readonly Check[]} checks
 * @param {{ latest: (check: Check) => { wallMs: number } | undefined }} passes
 * @param {Times} stored
 * @returns {Times}
 */
export function timesOf(checks, passes, stored) {
  const entries = checks.flatMap((check) => {
    const pass = passes.latest(check);
    const seconds = pass === undefined ? stored[check.name] : Math.ceil(pass.wallMs / 1000);
    const isShort = check.runs === 'sources' && (seconds ?? 0) < STORED_FROM_SECONDS;
    return seconds === undefined || isShort ? [] : [[check.name, seconds]];
  });
  return Object.fromEntries(entries);
}
