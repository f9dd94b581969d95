import { kindOf } from './specs.mjs';

/** @import { Kind } from './specs.mjs' */
/** @import { Step } from './types' */

const JEST = 'node_modules/jest/bin/jest.js';
/**
 * A large young generation saves garbage collections, because unit tests allocate many short-lived objects. Parallel
 * collection is off, because both cores are busy anyway.
 */
const UNIT_FLAGS = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--single-threaded-gc'];
const END_TO_END = [JEST, '--config=e2e/jest.config.cjs', '--runInBand'];

/** The arguments with which Node.js runs each kind of spec, in the order of a run. @type {Record<Kind, string[]>} */
export const RUNNERS = {
  unit: [...UNIT_FLAGS, JEST],
  schedules: END_TO_END,
  processes: END_TO_END,
  released: ['e2e/released/run.mjs'],
  browser: ['e2e/browser/run.mjs'],
  installed: ['e2e/installed/run.mjs'],
  acceptance: ['e2e/acceptance/run.mjs'],
  platforms: ['e2e/installed/run.mjs'],
  chart: ['k8s/check/run.mjs'],
};

/** Returns a step that counts as one test. @param {string} name @param {readonly string[]} args @returns {Step} */
export const scriptStep = (name, ...args) => ({ name, command: ['node', ...args] });

/** Returns a step that counts its own tests. @param {string} name @param {readonly string[]} args @returns {Step} */
export const reportingStep = (name, ...args) => ({ ...scriptStep(name, ...args), reports: true });

/**
 * Returns the step that runs specs of one kind, without the specs.
 *
 * @param {Kind} kind @param {string} reporter the absolute path of the Jest reporter
 */
export const jestStep = (kind, reporter) =>
  reportingStep(kind, ...RUNNERS[kind], '--ci', `--reporters=${reporter}`, '--runTestsByPath');

/** @param {Step} step @param {readonly string[]} specs @returns {Step} */
export const withSpecs = (step, specs) => ({ ...step, command: [...step.command, ...specs], specs });

/** Returns one step for each kind of the specs. @param {readonly string[]} specs @param {string} reporter */
export const jestSteps = (specs, reporter) =>
  /** @type {Kind[]} */ (Object.keys(RUNNERS)).flatMap((kind) => {
    const ofKind = specs.filter((spec) => kindOf(spec) === kind);
    return ofKind.length === 0 ? [] : withSpecs(jestStep(kind, reporter), ofKind);
  });
