const { appendFileSync } = require('node:fs');

// A process that `Executors.execute` starts. It makes a payment under one ticket, and blocks at the point `stopAt`, so
// that the parent process can kill it there.
const {
  client,
  servers,
  genesis,
  privateKey,
  store: folder,
  ledger,
  kind,
  ticket,
  payment,
  stopAt,
} = JSON.parse(process.argv[2]);
const { connect, fileStore, withTicket } = require(client);

const reach = (point) => (point === stopAt ? new Promise(() => process.send({ stopped: point })) : undefined);

async function main() {
  const swarm = await connect({ servers, genesis, privateKey: Buffer.from(privateKey, 'hex') });
  const files = await fileStore(folder);
  const store = {
    ...files,
    async once(grant, work) {
      await reach('before the mark');
      const ended = await files.once(grant, work);
      await reach('before the finish');
      return ended;
    },
  };
  const pay = withTicket(swarm, { kind, store, cost: ({ amount }) => amount }, async ({ invoice }) => {
    await reach('before the effect');
    appendFileSync(ledger, `${invoice}\n`);
    await reach('before the result');
    return `paid ${invoice}`;
  });
  await reach('before the start');
  const { result, repeated } = await pay(ticket, payment);
  return { result, repeated };
}

process.once('disconnect', () => process.exit());
main().then(
  (answer) => process.send(answer),
  (error) => process.send({ code: error.code ?? String(error) }),
);
