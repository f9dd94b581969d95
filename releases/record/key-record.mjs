import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '../../tools/testing/until.mjs';
import { KEEP_MS, writeExpected } from './released-code.mjs';

/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

/** Long enough for the executor to see the end of its ticket. */
const WHOLE_MS = 2_000;

/**
 * Runs the transfer `transfer-1`, and waits until its ticket has shrunk to a key record. Writes the partial ticket to
 * `key-record.json`.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordKeyRecord(code, swarm) {
  const operator = await code.connect(swarm, 'operator.json');
  try {
    const { tickets } = operator;
    const roles = { requesters: [tickets.id], approvers: [], executors: [tickets.id] };
    const periods = { keep_ms: WHOLE_MS, remember_ms: KEEP_MS };
    await tickets.setPolicy({ name: 'transfers', kinds: ['transfer'], ...roles, rule: 0, ...periods });
    const { id } = await tickets.request({ kind: 'transfer', key: 'transfer-1', arguments: { cents: 100 } });
    await code.finish(operator, 'transfer', id, { cents: 100 });
    const record = await until('the ticket has shrunk', async () => {
      // Members shrink tickets only before a write, and each write makes the recording larger.
      await pause(WHOLE_MS);
      await operator.state.put('maintenance', '');
      const ticket = await tickets.find('transfer', 'transfer-1');
      return ticket.partial === 'shrunk' && ticket;
    });
    writeExpected(join(swarm.folder, 'key-record.json'), record);
  } finally {
    await operator.close();
  }
}
