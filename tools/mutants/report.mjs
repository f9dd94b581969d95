import { basename } from 'node:path';

/** @import { Kill, Killer } from './types' */

const NAME_WIDTH = 34;
const BY_WIDTH = 78;
const REASON_MAX = 130;

/** @param {string} text @param {number} width */
const cut = (text, width) => (text.length > width ? `${text.slice(0, width - 1)}…` : text);

/** Returns a short description of a killer. @param {Killer} killer */
function killerText(killer) {
  if (killer.kind === 'test')
    return [basename(killer.file), ...(killer.title === undefined ? [] : [killer.title])].join(': ');
  return `seeds of ${JSON.stringify(killer.options)}`;
}

/**
 * Formats a row of the report: mutant, verdict, killer, seeds and time, with the reason on a second line. @param {Kill}
 * kill
 */
export function killRow({ mutant, killer, verdict, seeds, durationMs, reason }) {
  const used = killer.kind === 'seeds' ? `${seeds}/${killer.max} seeds` : '1 run';
  const columns = [
    mutant.name.padEnd(NAME_WIDTH),
    verdict.padEnd(8),
    cut(killerText(killer), BY_WIDTH).padEnd(BY_WIDTH),
    used.padStart(13),
    `${(durationMs / 1000).toFixed(1)} s`.padStart(7),
  ];
  return `${columns.join(' ')}\n${' '.repeat(NAME_WIDTH)} ${cut(reason, REASON_MAX)}`;
}

/** Explains why a mutant was not killed. @param {Kill} kill */
export function failureText({ mutant, killer, verdict, reason }) {
  const what = verdict === 'survived' ? 'MUTANT SURVIVES' : 'MUTANT IS BROKEN';
  return `${what} ${mutant.name} (${mutant.rule}) under ${killerText(killer)}: ${reason}`;
}
