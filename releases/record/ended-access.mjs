import { join } from 'node:path';
import { enrolApprover } from './passkey.mjs';
import { KEEP_MS, writeExpected } from './released-code.mjs';

/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

/**
 * Admits the restricted client `courier`, which writes a key and executes a delivery that `bob` has approved. Then
 * replaces the client's key by that in `clients/courier-new`, and removes Bob. The policy `deliveries` still lists him,
 * beside the operator. Writes `ended-access.json`, with what his device stores and the ticket.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordEndedAccess(code, swarm) {
  const { folder } = swarm;
  /** @param {string[]} args */
  const client = (...args) => code.run('client', ...args, '--dir', folder);
  client('grant', 'courier', '--role', 'restricted', '--out', join(folder, 'clients/courier'));
  const bob = await enrolApprover(code, swarm, 'bob', 'removed');
  const keyFiles = ['operator.json', 'clients/courier/key.json'];
  const clients = await Promise.all(keyFiles.map((keyFile) => code.connect(swarm, keyFile)));
  const [operator, courier] = clients;
  try {
    const { id } = courier.tickets;
    await courier.state.put(`~${id}/route`, 'north');
    const roles = { requesters: [id], approvers: [{ id: bob.id }, { id: operator.tickets.id }], executors: [id] };
    await operator.tickets.setPolicy({ name: 'deliveries', kinds: ['delivery'], ...roles, rule: 1, keep_ms: KEEP_MS });
    const ticket = await courier.tickets.request({ kind: 'delivery', key: 'parcel-1', arguments: { parcel: 1 } });
    await bob.approve(ticket);
    await code.finish(courier, 'delivery', ticket.id, { parcel: 1 });
    writeExpected(join(folder, 'ended-access.json'), { ...bob.device, ticket: await operator.tickets.get(ticket.id) });
  } finally {
    await Promise.all(clients.map((each) => each.close()));
  }
  client('replace-key', 'courier', '--out', join(folder, 'clients/courier-new'));
  client('remove-person', 'bob');
}
