const { randomUUID } = require('node:crypto');
const { readFileSync, writeSync } = require('node:fs');
const { createInterface } = require('node:readline');
const { setTimeout: pause } = require('node:timers/promises');
const { Pool } = require('pg');

// A replica for approval-replicas.spec.ts. Each input line is one call, and the output line `paid` is its effect.
// approval-replica.py is the Python equivalent.
const { client, servers, folder, place } = JSON.parse(process.argv[2]);
const { connect, postgresStore, requireApproval } = require(client);

const print = (event) => writeSync(1, `${JSON.stringify(event)}\n`);

async function payOut({ customer, invoice }) {
  const payment = { action: `${customer}/${invoice}`, receipt: randomUUID() };
  print({ event: 'began', ...payment });
  await pause(40);
  print({ event: 'paid', ...payment });
  await pause(40);
  print({ event: 'ended', ...payment });
  return payment.receipt;
}

async function main() {
  const store = await postgresStore(new Pool({ connectionString: place, max: 2 }));
  const genesis = JSON.parse(readFileSync(`${folder}/genesis.json`, 'utf8'));
  const swarm = await connect({ servers, genesis, keyFile: `${folder}/payer.json` });
  for await (const line of createInterface({ input: process.stdin })) {
    const { action, args, options } = JSON.parse(line);
    const pay = requireApproval(payOut, { ...options, swarm, store, waitMs: 1000 });
    pay(args).then(
      (receipt) => print({ event: 'returned', action, receipt }),
      (error) => print({ event: 'threw', action, code: error.code ?? String(error), ticket: error.ticket?.id }),
    );
  }
  process.exit();
}

void main();
