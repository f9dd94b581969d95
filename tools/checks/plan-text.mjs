import { expectedSeconds } from './lanes.mjs';
import { totalSeconds } from './parts.mjs';

/** @import { Times } from './parts.mjs' */
/** @import { Check, Part } from './types' */

/** @param {number} count @param {string} noun */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** @param {number} seconds */
export const minutes = (seconds) => `${(seconds / 60).toFixed(1)} min`;

/**
 * Returns the lines that say why the checks of a part are selected.
 *
 * @param {readonly Check[]} checks @param {ReadonlyMap<Check, string>} reasons @param {boolean} namesChecks
 */
function reasonLines(checks, reasons, namesChecks) {
  const distinct = new Set(checks.flatMap((check) => reasons.get(check) ?? []));
  return [...distinct].flatMap((reason) => {
    const selected = checks.filter((check) => reasons.get(check) === reason);
    const names = namesChecks ? selected.map(({ name }) => `      ${name}`) : [];
    return [`    ${counted(selected.length, 'check')}: ${reason}`, ...names];
  });
}

/**
 * Returns the text that announces a run.
 *
 * @param {readonly Part[]} parts the parts with the checks that will run
 * @param {object} details
 * @param {number} details.total the number of all checks
 * @param {number} details.passed the number of selected checks that have already passed
 * @param {ReadonlyMap<Check, string>} details.reasons
 * @param {Times} details.times
 * @param {boolean} details.namesChecks
 */
export function planText(parts, { total, passed, reasons, times, namesChecks }) {
  const all = parts.flatMap(({ checks }) => checks);
  return [
    ...parts.flatMap(({ name, checks }) => [
      `${name}: ${counted(checks.length, 'check')}, ${minutes(totalSeconds(checks, times))}`,
      ...reasonLines(checks, reasons, namesChecks),
    ]),
    `${all.length + passed} of ${total} checks are selected, and ${passed} of them have passed with the same inputs.`,
    ...(all.length === 0 ? [] : [`The other ${all.length} take about ${minutes(expectedSeconds(all, times))}.`]),
  ].join('\n');
}
