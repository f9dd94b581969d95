const { readFileSync } = require('node:fs');
const { createInterface } = require('node:readline');

// A ticket executor for ticket-databases.gate.spec.ts. Each input line is a JSON request to execute one ticket, and each
// output line is a response. database-executor.py is the Python equivalent.
const { client, servers, folder, driver, place } = JSON.parse(process.argv[2]);
const { connect, fileStore, guarded, postgresStore, sqliteStore } = require(client);

const print = (answer) => console.log(JSON.stringify(answer));

function openStore() {
  if (driver === 'files') return fileStore(place);
  if (driver === 'node:sqlite') return sqliteStore(new (require('node:sqlite').DatabaseSync)(place));
  return postgresStore(new (require('pg').Pool)({ connectionString: place }).on('error', () => undefined));
}

async function main() {
  const genesis = JSON.parse(readFileSync(`${folder}/genesis.json`, 'utf8'));
  const swarm = await connect({ servers, genesis, keyFile: `${folder}/payer.json` });
  const store = await openStore();
  print({ ready: true });
  for await (const line of createInterface({ input: process.stdin })) {
    const { ticket, invoice, statements, hangs, waitMs } = JSON.parse(line);
    const pay = guarded(swarm, { kind: 'transfer', store }, async (_, { transaction }) => {
      for (const sql of statements) await (transaction.query ? transaction.query(sql) : transaction.exec(sql));
      if (hangs) await new Promise(() => print({ ticket, hanging: true }));
      return invoice;
    });
    pay(ticket, { invoice }, { waitMs }).then(
      ({ result, repeated }) => print({ ticket, result, repeated }),
      (error) => print({ ticket, code: error.code ?? String(error) }),
    );
  }
  process.exit();
}

void main();
