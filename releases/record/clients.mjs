import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { KEEP_MS, writeExpected } from './released-code.mjs';

/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

const GRANTS = {
  planner: [],
  payer: ['--role', 'restricted', '--quota', 'keys=2'],
  former: [],
};

/**
 * Admits three clients, and revokes `former`. The restricted `payer` uses one of the two keys of its quota. Deploys the
 * task board for `planner` and `payer`, and writes its tasks to `application.json`.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordClients(code, swarm) {
  const { folder } = swarm;
  for (const [name, limits] of Object.entries(GRANTS))
    code.run('client', 'grant', name, '--dir', folder, '--out', join(folder, 'clients', name), ...limits);
  code.run('party', 'revoke', 'former', '--dir', folder);
  const keyFiles = ['operator.json', 'clients/planner/key.json', 'clients/payer/key.json'];
  const clients = await Promise.all(keyFiles.map((keyFile) => code.connect(swarm, keyFile)));
  const [operator, planner, payer] = clients;
  try {
    await payer.state.put(`~${payer.tickets.id}/first`, 'recorded');
    const source = readFileSync(join(code.checkout, 'docs/examples/task-board.mjs'), 'utf8');
    await operator.apps.deploy('board', source, { callers: [planner.tickets.id, payer.tickets.id] });
    const board = planner.app('board');
    await board.call('post', { title: 'Übersetzung', claim_ms: KEEP_MS });
    await payer.app('board').call('claim', { id: 1 });
    writeExpected(join(folder, 'application.json'), await board.query('tasks', {}));
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
}
