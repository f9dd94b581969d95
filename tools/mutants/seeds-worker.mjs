import { createRequire } from 'node:module';
import { performance } from 'node:perf_hooks';

/** @import { Violation } from '../../libs/testing/simulator/src/index' */
/** @import { SeedSearch } from './types' */

/**
 * Returns true if the engine threw an unexpected exception, such as a TypeError. Such an exception does not count as
 * detecting the mutant, whereas an InvariantError does.
 */
const isAccident = (/** @type {Violation} */ { rule, text }) =>
  rule === 'engine-throws' && !text.startsWith('InvariantError');

/** Runs seeds until one of the rules is violated. @param {string} bundle @param {SeedSearch} search */
function run(bundle, { options, seeds, rules }) {
  const { runSchedule } = createRequire(import.meta.url)(bundle);
  let tried = 0;
  for (const seed of seeds) {
    tried++;
    const { violations } = runSchedule(seed, options);
    const accident = violations.find(isAccident);
    if (accident !== undefined)
      return { verdict: 'broken', seeds: tried, seed, reason: `seed ${seed}: ${accident.text}` };
    const kill = violations.find((/** @type {Violation} */ { rule }) => rules === 'any' || rules.includes(rule));
    if (kill !== undefined) {
      return { verdict: 'killed', seeds: tried, seed, reason: `${kill.rule} at member ${kill.member}: ${kill.text}` };
    }
  }
  return { verdict: 'survived', seeds: tried, reason: `${tried} seeds break none of its rules` };
}

// Each message names a bundle of the simulator, and gets an Outcome as its response.
process.on('message', (/** @type {SeedSearch & { readonly bundle: string }} */ request) => {
  const startedMs = performance.now();
  try {
    process.send?.({ ...run(request.bundle, request), durationMs: performance.now() - startedMs });
  } catch (error) {
    process.send?.({ fault: String(error) });
  }
});
