// A program written for 0.3.0. It runs in the directory of a grant, and prints a line per round until its input ends.
import { readFileSync } from 'node:fs';
import { connect } from '@concordat/client';

const read = (name) => readFileSync(name, 'utf8');
const swarm = await connect({
  servers: JSON.parse(read('context.json')).servers,
  genesis: JSON.parse(read('genesis.json')),
  token: read('token').trim(),
  ca: read('ca.pem'),
});
const { state } = swarm;
const limits = { timeoutMs: 55_000 };

process.stdin.resume();
do {
  const lock = await state.lock('typescript', { ttlMs: 30_000, ...limits });
  const { entry } = await state.get('typescript', limits);
  const count = Number(entry.value) + 1;
  await state.update('typescript', String(count), entry.revision, limits);
  await lock.release();
  const { code, message } = await state.update('absent', '', 1, limits).catch((error) => error);
  const { value } = await swarm.decide(count, limits);
  console.log(JSON.stringify({ count: value, code, message }));
} while (!process.stdin.readableEnded);
await swarm.close();
