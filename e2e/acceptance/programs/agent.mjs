// A user's agent, which knows its swarm only from CONCORDAT_CONTEXT. `node agent.mjs TASK ARGUMENT...` prints JSON lines.
import { once } from 'node:events';
import { accessSync, constants, mkdtempSync, readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect, requireApproval } from '@concordat/client';

const print = (value) => process.stdout.write(`${JSON.stringify(value)}\n`);

async function connected(use) {
  const swarm = await connect();
  return use(swarm).finally(() => swarm.close());
}

function writeError(path) {
  try {
    return accessSync(path, constants.W_OK);
  } catch ({ code }) {
    return code;
  }
}

const contextFile = (name) => readFileSync(`/context/${name}`, 'utf8');

async function anonymousStatus({ url, ca }) {
  const { get } = url.startsWith('https:') ? https : http;
  const [response] = await once(get(`${url}/api/v1/cluster/status`, { ca: ca && contextFile(ca) }), 'response');
  return response.resume().statusCode;
}

const TASKS = {
  anonymous: () => Promise.all(JSON.parse(contextFile('context.json')).members.map(anonymousStatus)),
  // Every user may write to /var/tmp, unless the file system is read-only.
  process: async () => ({ isRoot: process.getuid() === 0, writeError: writeError('/var/tmp') }),
  put: (key, value) => connected(({ state }) => state.put(key, value)),
  get: (key) => connected(async ({ state }) => ({ value: (await state.get(key)).entry?.value })),
  call: (app, name, input, idempotencyKey) =>
    connected(async (swarm) => ({ result: await swarm.app(app).call(name, JSON.parse(input), { idempotencyKey }) })),

  async pay(invoice, cents) {
    let runs = 0;
    const transfer = async (payment) => {
      runs++;
      return `paid invoice ${payment.invoice}`;
    };
    const pay = requireApproval(transfer, {
      kind: 'pay',
      key: (payment) => `invoice-${payment.invoice}`,
      cost: (payment) => payment.cents,
      onWaiting: ({ id }) => print({ waiting: id }),
    });
    const result = await pay({ invoice: Number(invoice), cents: Number(cents) }).catch((error) => {
      if (error.code !== 'RESULT_UNAVAILABLE') throw error;
      return error.code;
    });
    return { result, runs };
  },

  /** Pays like a replica that has no stored results. */
  payElsewhere(invoice, cents) {
    process.env.XDG_STATE_HOME = mkdtempSync('/state/replica-');
    return TASKS.pay(invoice, cents);
  },

  compete: (lock, waitMs) =>
    connected(({ state }) => state.withLock(lock, ({ fence }) => ({ fence }), { waitMs: Number(waitMs) })),

  /** Holds a lock until the input ends, and then writes under its fence. */
  hold: (lock, ttlMs) =>
    connected(({ state }) => {
      const work = async ({ fence }) => {
        print({ fence });
        await once(process.stdin.resume(), 'end');
        return state.txn({ if: [{ lock, fence }], then: [{ op: 'put', key: lock, value: 'done' }] });
      };
      return state.withLock(lock, work, { ttlMs: Number(ttlMs) });
    }),
};

const [task, ...args] = process.argv.slice(2);
print(await TASKS[task](...args).catch(({ code, message }) => ({ error: code ?? 'ERROR', message })));
