// `node payments.mjs FIRST COUNT CENTS` pays numbered invoices as the agent in CONCORDAT_CONTEXT, and prints JSON lines.
import { connect } from '../../../dist/client/index.cjs';

const AT_ONCE = 32;
const [first, count, cents] = process.argv.slice(2).map(Number);
const print = (value) => process.stdout.write(`${JSON.stringify(value)}\n`);
const swarm = await connect();
let next = first;
let paid = 0;

async function pay(invoice) {
  const action = { kind: 'pay', key: `invoice-${invoice}`, arguments: { cents, invoice, to: 'Acme' } };
  const { id, state } = await swarm.tickets.request(action);
  if (state === 'asked') {
    print({ waiting: id });
    await swarm.tickets.awaitApproval(action);
  }
  await swarm.tickets.start(id, { kind: 'pay', arguments: action.arguments, store: 'bank' });
  await swarm.tickets.finish(id, { outcome: 'done' });
  paid++;
}

async function work() {
  while (next < first + count) await pay(next++);
}

await Promise.all(Array.from({ length: AT_ONCE }, work));
await swarm.close();
print({ paid });
