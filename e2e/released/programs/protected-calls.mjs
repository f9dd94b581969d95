// Makes calls that the releases' own tests do not cover, and prints the result of each as JSON.
// Usage, beside a local swarm: node protected-calls.mjs CHECKOUT KIND
import { createRequire } from 'node:module';
import { join } from 'node:path';

const [root, kind] = process.argv.slice(2);
const { connect, requireApproval } = createRequire(import.meta.url)(join(root, 'dist/client/index.cjs'));
const context = '.concordat/local';
const operator = await connect({ context, keyFile: `${context}/operator.json` });
const swarm = await connect({ context });
const roles = {
  requesters: [swarm.tickets.id],
  executors: [swarm.tickets.id],
  approvers: [{ id: operator.tickets.id }],
};
await operator.tickets.setPolicy({ name: kind, kinds: [kind], rule: 1, ...roles });

const approve = (ticket) => operator.tickets.vote(ticket, true);
const protect = (effect, key, options) =>
  requireApproval(effect, { swarm, kind, key, store: kind, onWaiting: approve, ...options });

/** Returns what a repeated call receives from the store. */
async function stored(key, value) {
  const call = protect(() => value, key);
  await call();
  return call();
}

class Customer {
  constructor(fields) {
    Object.assign(this, fields);
  }
  describe() {
    return Object.keys(this).join();
  }
}

const CALLS = {
  'a retry with a renewed token': async (key) => {
    const job = (token, options) => protect(() => `paid with ${token}`, key, options)();
    await approve((await job('first', { waitMs: 0, onWaiting: () => undefined }).catch((error) => error)).ticket);
    return [await job('second'), await job('third')];
  },
  'two tenants with one key': async (key) => {
    const job = (tenant) => protect(() => `paid for ${tenant}`, key)();
    return [await job('a'), await job('b')];
  },
  'two tenants with their own keys and resources': async (key) => {
    const job = (tenant) => protect(() => `paid for ${tenant}`, `${tenant}/${key}`, { resource: tenant })();
    return [await job('a'), await job('b'), await job('a')];
  },
  'a nested instance with a sessionId': (key) => stored(key, { by: new Customer({ sessionId: 's1' }) }),
  'a nested instance with a passport': (key) => stored(key, { by: new Customer({ passport: 'X1' }) }),
  'a nested instance with a key in a URL': (key) => stored(key, { by: new Customer({ url: '/receipts?key=7' }) }),
  'plain data with a token and headers': (key) => stored(key, { token: 't', status: 200, headers: { page: '2' } }),
  'plain data with a function': (key) => stored(key, { by: { id: 1, cancel: () => 1 } }),
  'an instance with a function in a field': (key) => stored(key, { by: new Customer({ id: 1, fetch: () => 1 }) }),
  'an error with a field': (key) => stored(key, { cause: Object.assign(new Error('late'), { code: 7 }) }),
  'an HTTP response': (key) => stored(key, new Customer({ status: 201, data: 'paid', headers: { page: '2' } })),
};

const results = {};
for (const [name, call] of Object.entries(CALLS))
  results[name] = await call(name.replaceAll(' ', '-')).catch((error) => `throws ${error.code ?? error.name}`);
console.log(JSON.stringify(results));
await Promise.all([swarm.close(), operator.close()]);
