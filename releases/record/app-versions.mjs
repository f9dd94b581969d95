/** @import { LocalSwarm, ReleasedCode } from './released-code.mjs' */

/**
 * Returns a counter whose results name its version. Only version 2 of the sandbox has `btoa`.
 *
 * @param {number} version
 */
const counter = (version) => `export const calls = {
  add({ by }, { store }) {
    store.put('total', (store.get('total') ?? 0) + by);
    return { version: ${version}, total: store.get('total'), btoa: typeof btoa };
  },
};
`;

/**
 * Deploys the application `counter` in sandbox 1, and adds 1. Then deploys its second version in sandbox 2, and adds 2
 * with the idempotency key `order-1`. Members do not count the longest idle period towards the 24 hours of that key, so
 * it outlasts the time until a test starts the swarm.
 *
 * @param {ReleasedCode} code
 * @param {LocalSwarm} swarm
 */
export async function recordAppVersions(code, swarm) {
  const operator = await code.connect(swarm, 'operator.json');
  try {
    const callers = [operator.tickets.id];
    await operator.apps.deploy('counter', counter(1), { callers, sandbox: 1 });
    await operator.app('counter').call('add', { by: 1 });
    await operator.apps.deploy('counter', counter(2), { callers, sandbox: 2 });
    await operator.app('counter').call('add', { by: 2 }, { idempotencyKey: 'order-1' });
  } finally {
    await operator.close();
  }
}
