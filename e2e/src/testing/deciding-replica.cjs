// Decides the values NAME/FIRST to NAME/END - 1 with the context in CONCORDAT_CONTEXT, and prints the last certificate.
// Usage: node deciding-replica.cjs NAME FIRST END
const { connect } = require('../../../dist/client/index.cjs');

async function main() {
  const [name, first, end] = process.argv.slice(2);
  const swarm = await connect();
  let last;
  for (let index = Number(first); index < Number(end); index++)
    last = await swarm.decide(`${name}/${index}`, { metadata: { replica: name } });
  await swarm.close();
  console.log(JSON.stringify(last.certificate));
}

void main();
