import { GROUPS } from './full-plan.mjs';
import { totalSeconds } from './parts.mjs';

/** @import { Times } from './parts.mjs' */
/** @import { Check, Part } from './types' */

/**
 * Runs two parts at a time, because suites with real processes often leave a core idle. The parts that need an idle
 * machine come first, one after another.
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
  const any = queueOf('any');
  await Promise.all([drain(queueOf('packaging')).then(() => drain(any)), isSerial ? undefined : drain(any)]);
}

/** Returns the expected wall time of the checks in two lanes. @param {readonly Check[]} checks @param {Times} times */
export function expectedSeconds(checks, times) {
  /** @param {string} place */
  const secondsOf = (place) =>
    totalSeconds(
      checks.filter(({ group }) => GROUPS[group] === place),
      times,
    );
  return secondsOf('alone') + Math.max(secondsOf('packaging'), (secondsOf('packaging') + secondsOf('any')) / 2);
}
