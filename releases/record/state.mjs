import { join } from 'node:path';
import { KEEP_MS, writeExpected } from './released-code.mjs';

/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

const KEYS = { 'config/model': 'large', 'config/Grüße': '你好 🐝', 'config/empty': '' };

/**
 * Writes sample data to a release's swarm, using the client of the same release: stored keys, a policy, a budget, two
 * finished tickets and an executor's ticket store. Also writes `state.json`, which lists the data that a later version
 * must be able to read.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordState(code, swarm) {
  const { folder } = swarm;
  const { fileStore, withTicket } = code.client;
  code.run('setup', 'key', join(folder, 'executor-key.json'));
  const operator = await code.connect(swarm, 'operator.json');
  const executor = await code.connect(swarm, 'executor-key.json');
  try {
    await Promise.all(Object.entries(KEYS).map(([key, value]) => operator.state.put(key, value)));
    await operator.tickets.setBudget('all', 1_000);
    await operator.tickets.setPolicy({
      name: 'payments',
      kinds: ['pay'],
      requesters: [executor.tickets.id],
      approvers: [{ id: operator.tickets.id }],
      rule: 1,
      executors: [executor.tickets.id],
      budget: 'all',
      keep_ms: KEEP_MS,
    });
    const request = (invoice) =>
      executor.tickets.request({ kind: 'pay', key: `invoice-${invoice}`, arguments: { invoice }, costMax: 10 });
    const paid = await request(1);
    const rejected = await request(2);
    await operator.tickets.vote(paid, true);
    await operator.tickets.vote(rejected, false, { reason: 'no order' });
    const store = await fileStore(join(folder, 'executor-store'));
    await withTicket(
      executor,
      { kind: 'pay', store, cost: () => 10 },
      ({ invoice }) => `paid ${invoice}`,
    )(paid.id, {
      invoice: 1,
    });
    const expected = {
      entries: (await operator.state.list('config/')).entries,
      tickets: [await operator.tickets.get(paid.id), await operator.tickets.get(rejected.id)],
      receipt: await operator.tickets.receipt(paid.id),
    };
    writeExpected(join(folder, 'state.json'), expected);
  } finally {
    await Promise.all([operator.close(), executor.close()]);
  }
}
