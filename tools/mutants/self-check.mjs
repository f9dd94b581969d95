import { runSeeds, runTest } from './killers.mjs';

/** @import { Outcome, Patch, TestKiller } from './types' */

/** @param {string} file @param {string} find @returns {(prefix: string) => readonly Patch[]} */
const insertion = (file, find) => (prefix) => [{ file, find, replace: `${prefix} ${find}` }];

const inAgreement = insertion('libs/core/consensus/src/pbft/agreement.ts', "return reject('future_view',");
const inQuorum = insertion('libs/core/protocol/src/epochs/quorum.ts', 'return Math.floor((n + f) / 2) + 1;');

/** @type {TestKiller} */
const SPEC = { kind: 'test', file: 'libs/core/protocol/src/epochs/quorum.spec.ts' };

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
 * Returns the tests of the mutant runner itself: it must distinguish a kill from all other outcomes. Each test returns
 * a message if it fails.
 *
 * @param {() => string} newFolder
 * @returns {(() => Promise<string | undefined>)[]}
 */
export function selfChecks(newFolder) {
  const bySeeds = (/** @type {string} */ prefix) => runSeeds(inAgreement(prefix), SEEDS, newFolder());
  const byTest = (/** @type {string} */ prefix) => runTest(inQuorum(prefix), SPEC);
  /** @type {[name: string, verdict: Outcome['verdict'], run: () => Promise<Outcome>][]} */
  const cases = [
    ['a patch that changes nothing', 'survived', () => bySeeds('')],
    ['a source that does not parse', 'broken', () => bySeeds('return')],
    ['a call to an undefined function', 'broken', () => bySeeds('unknownToAll();')],
    ['a source that does not parse, in a test', 'broken', () => byTest('return')],
    ['a title that does not exist', 'broken', () => runTest(inQuorum(''), { ...SPEC, title: 'no such test' })],
    ['a call to an undefined function, in a test', 'broken', () => byTest('unknownToAll();')],
    ['a wrong result, in a test', 'killed', () => byTest('if (n > 0) return 0;')],
    ['a patch that changes nothing, in a test', 'survived', () => byTest('')],
  ];
  return cases.map(([name, expected, run]) => async () => {
    const { verdict, reason } = await run();
    return verdict === expected
      ? undefined
      : `the runner reports ${name} as ${verdict} instead of ${expected}: ${reason}`;
  });
}
