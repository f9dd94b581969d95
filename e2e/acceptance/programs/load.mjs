// `node load.mjs CONTEXT` decides values continuously until its standard input ends. It then reads the whole
// log and checks that each value appears exactly once. It prints one JSON line after the first decision, and one with
// the results at the end.
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from '../../../dist/client/index.cjs';

const CALLERS = 4;
/** Limits the rate, because the whole deployment shares this machine's processors. */
const PAUSE_MS = 500;

const swarm = await connect({ context: process.argv[2] });
const decided = new Map();
const found = { decided: 0, slowestMs: 0, lost: 0, twice: 0 };
let isOver = false;
process.stdin.once('end', () => (isOver = true)).resume();

const report = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);

async function call(caller) {
  for (let count = 0; !isOver; count += 1) {
    const began = performance.now();
    const { proposalId, sequence } = await swarm.decide({ caller, count }, { timeoutMs: 60_000 });
    if (decided.size === 0) report({ sequence });
    decided.set(proposalId, { sequence, times: 0 });
    found.slowestMs = Math.max(found.slowestMs, Math.round(performance.now() - began));
    await pause(PAUSE_MS);
  }
}

await Promise.all(Array.from({ length: CALLERS }, (_, caller) => call(caller)));
const last = Math.max(...[...decided.values()].map(({ sequence }) => sequence));
for await (const { sequence, decisions } of swarm.watch({ after: 0 })) {
  for (const { proposal_id: id, status } of decisions)
    if (status === 'decided' && decided.has(id)) decided.get(id).times += 1;
  if (sequence >= last) break;
}
await swarm.close();
found.decided = decided.size;
for (const { times } of decided.values()) {
  if (times === 0) found.lost += 1;
  if (times > 1) found.twice += 1;
}
report(found);
