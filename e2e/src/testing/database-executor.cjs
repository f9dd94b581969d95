const { existsSync, readFileSync } = require('node:fs');
const { createInterface } = require('node:readline');
const { setTimeout: pause } = require('node:timers/promises');

// A ticket executor for ticket-databases.spec.ts. Each input line is a JSON request to execute one ticket, and each
// output line is a response. database-executor.py is the Python equivalent.
const { client, servers, folder, driver, place } = JSON.parse(process.argv[2]);
const { connect, fileStore, withTicket, postgresStore, sqliteStore } = require(client);

const print = (answer) => console.log(JSON.stringify(answer));

function openStore() {
  if (driver === 'files') return fileStore(place);
  if (driver === 'node:sqlite') return sqliteStore(new (require('node:sqlite').DatabaseSync)(place));
  const max = driver === 'pg pool of one' ? 1 : undefined;
  return postgresStore(new (require('pg').Pool)({ connectionString: place, max }).on('error', () => undefined));
}

async function run(transaction, statements, via) {
  if (via === 'another connection') {
    const other = new (require('pg').Client)(place).on('error', () => undefined);
    await other.connect();
    return run(other, statements).finally(() => other.end());
  }
  if (via === 'savepoint')
    return run(transaction, ['SAVEPOINT own', ...statements]).catch(async (error) => {
      await transaction.query('ROLLBACK TO own');
      throw new Error('wrapped', { cause: error });
    });
  for (const sql of statements) await (transaction.query ? transaction.query(sql) : transaction.exec(sql));
}

async function main() {
  const genesis = JSON.parse(readFileSync(`${folder}/genesis.json`, 'utf8'));
  const swarm = await connect({ servers, genesis, keyFile: `${folder}/payer.json` });
  const opened = await openStore();
  print({ ready: true });
  for await (const line of createInterface({ input: process.stdin })) {
    const { ticket, invoice, statements, hangs, hangsUntil = '', via, withoutTransaction, waitMs } = JSON.parse(line);
    const store = withoutTransaction ? opened.withoutTransaction : opened;
    const pay = withTicket(swarm, { kind: 'transfer', store }, async (_, { transaction }) => {
      await run(transaction, statements, via);
      if (hangs) print({ ticket, hanging: true });
      while (hangs && !existsSync(hangsUntil)) await pause(50);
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
