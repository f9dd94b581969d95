// `node payments.mjs FIRST COUNT CENTS [FAULT]` pays numbered invoices as the agent in CONCORDAT_CONTEXT, and prints JSON
// lines. The file `bank` gets the key of each payment. With the fault `lost`, the agent does not get the bank's response,
// and with `crash`, it reports no outcome.
import { appendFileSync } from 'node:fs';
import { connect } from '../../../dist/client/index.cjs';

const AT_ONCE = 32;
const [first, count, cents] = process.argv.slice(2).map(Number);
const fault = process.argv[5];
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
  appendFileSync('bank', `${action.key}\n`);
  if (fault !== undefined) print({ open: id });
  if (fault !== 'crash') await swarm.tickets.finish(id, { outcome: fault === 'lost' ? 'unsure' : 'done' });
  paid++;
}

async function work() {
  while (next < first + count) await pay(next++);
}

await Promise.all(Array.from({ length: AT_ONCE }, work));
await swarm.close();
print({ paid });
