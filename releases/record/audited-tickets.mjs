import { join } from 'node:path';
import { until } from '../../tools/testing/until.mjs';
import { writeExpected } from './released-code.mjs';

/** @import { ReleasedCode } from './released-code.mjs' */

/**
 * Exports the finished tickets of an audit log to `tickets.jsonl`, and writes their list to `tickets.json`.
 *
 * @param {ReleasedCode} code
 * @param {string} folder the directory for both files
 * @param {string} lastKind the kind of the ticket that finished last, which the logger must have logged
 * @param {readonly string[]} options the options that select the swarm, unless the current context does
 */
export async function recordAuditedTickets(code, folder, lastKind, options) {
  /** @param {string[]} args */
  const list = (...args) => code.json('audit', 'log', 'tickets', ...options, ...args).tickets;
  await until(`the log has a finished ticket of the kind ${lastKind}`, () => list('--kind', lastKind).length > 0);
  writeExpected(join(folder, 'tickets.json'), list('--export', join(folder, 'tickets.jsonl')));
}
