import { runSeeds, runTest } from './killers.mjs';

/** @import { Outcome, Patch, TestKiller } from './types' */

const FILE = 'libs/core/consensus/src/pbft/agreement.ts';
const FIND = "return reject('future_view',";

/** @param {string} replace @returns {readonly Patch[]} */
const changed = (replace) => [{ file: FILE, find: FIND, replace }];

/** A test that still passes with the harmless patch below. @type {TestKiller} */
const PASSING_TEST = {
  kind: 'test',
  file: 'libs/core/consensus/src/pbft/agreement.spec.ts',
  title: 'persists the proposed batch before sending PREPARE',
};

/**
 * Patches that do not break any protocol rule, each with the verdict that the runner must give. The runner must not
 * report any of them as killed.
 */
const CASES = [
  { name: 'a patch that changes nothing', verdict: 'survived', replace: `${FIND} /* as it is */` },
  { name: 'a source that does not parse', verdict: 'broken', replace: `return return ${FIND}` },
  { name: 'a call to an undefined function', verdict: 'broken', replace: `return unknownToAll('future_view',` },
];
const BY_TEST = [
  { name: 'a patch that changes nothing, by a test', verdict: 'survived', replace: `${FIND} /* as it is */` },
  { name: 'a source that does not parse, by a test', verdict: 'broken', replace: `return return ${FIND}` },
];

/**
 * Simulator runs in which members receive messages for views that they have not entered yet. These runs execute the
 * patched line.
 */
const SEEDS = {
  options: { members: 4, f: 1 },
  seeds: Array.from({ length: 12 }, (_, at) => at + 1),
  rules: ['agreement'],
};

/**
 * Tests the mutant runner itself. Returns a list of problems, which is empty if the runner distinguishes a kill from
 * all other outcomes.
 *
 * @param {() => string} newFolder
 * @returns {Promise<string[]>}
 */
export async function selfCheck(newFolder) {
  /** @type {string[]} */
  const faults = [];
  const expectVerdict = (/** @type {string} */ name, /** @type {string} */ verdict, /** @type {Outcome} */ outcome) => {
    if (outcome.verdict !== verdict)
      faults.push(`the runner reports ${name} as ${outcome.verdict} instead of ${verdict}: ${outcome.reason}`);
  };
  for (const { name, verdict, replace } of CASES)
    expectVerdict(name, verdict, await runSeeds(changed(replace), SEEDS, newFolder()));
  for (const { name, verdict, replace } of BY_TEST)
    expectVerdict(name, verdict, await runTest(changed(replace), PASSING_TEST));
  return faults;
}
