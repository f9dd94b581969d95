import { GROUPS } from './full-plan.mjs';
import { totalSeconds } from './parts.mjs';

/** @import { Times } from './parts.mjs' */
/** @import { Check, Part } from './types' */

/**
 * Runs the parts that need an idle machine one after another, and then two parts at a time. The parts that mostly wait
 * come last, and three of them run at a time when no other part is left.
 *
 * @param {readonly Part[]} parts
 * @param {(part: Part) => Promise<void>} run
 * @param {boolean} isSerial whether to run only one part at a time
 */
export async function runInLanes(parts, run, isSerial) {
  /** @param {string} place */
  const queueOf = (place) => parts.filter(({ group }) => GROUPS[group] === place);
  /** @param {Part[]} queue */
  async function drain(queue) {
    for (let part = queue.shift(); part !== undefined; part = queue.shift()) await run(part);
  }

  await drain(queueOf('alone'));
  const [packaging, any, waiting] = [queueOf('packaging'), queueOf('any'), queueOf('waiting')];
  if (isSerial) return drain([...packaging, ...any, ...waiting]);
  const lanes = [drain(packaging).then(() => drain(any)), drain(any)];
  await Promise.all([...lanes, Promise.all(lanes)].map((before) => before.then(() => drain(waiting))));
}

/**
 * Returns the expected wall time of the checks.
 *
 * @param {readonly Check[]} checks
 * @param {Times} times measured in a full run, so they include the load of the other lanes
 */
export function expectedSeconds(checks, times) {
  /** @param {string} place */
  const secondsOf = (place) =>
    totalSeconds(
      checks.filter(({ group }) => GROUPS[group] === place),
      times,
    );
  const shared = (secondsOf('packaging') + secondsOf('any')) / 2 + secondsOf('waiting') / 3;
  return secondsOf('alone') + Math.max(secondsOf('packaging'), shared);
}
