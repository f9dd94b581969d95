// Usage: `node agent.mjs FRAMEWORK VARIANT`. For each line of standard input, starts or resumes an agent with a scripted
// model, and prints a report. agent-process.ts has the types. Between two lines, the agent's state is only in a file.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { connect, StateError } from '@concordat/client';
import { z } from 'zod';

const [framework, variant] = process.argv.slice(2);
const { step } = await import(`./${framework}-agent.mjs`);
const swarm = await connect({ ...JSON.parse(readFileSync('swarm.json', 'utf8')), keyFile: 'agent.json' });
const schema = z.object({ invoice: z.number(), cents: z.number().default(1999) });

async function perform({ kind, turns, isKeyed, ...rest }) {
  const file = `${kind}.state`;
  let told;
  await step({
    ...rest,
    variant,
    schema,
    options: {
      kind,
      swarm,
      store: 'store',
      waitMs: rest.action === 'approve' ? 0 : undefined,
      cost: ({ cents }) => cents,
      key: isKeyed ? ({ invoice }) => `invoice-${invoice}` : undefined,
    },
    saved: existsSync(file) ? readFileSync(file, 'utf8') : undefined,
    save: (text) => writeFileSync(file, text),
    pay({ invoice }) {
      appendFileSync(`${kind}.paid`, `${invoice}\n`);
      if (invoice === 500) throw new Error('the bank did not respond');
      return `paid ${invoice}`;
    },
    /** Returns the model's next tool calls, given the tool results in its prompt. */
    nextCalls(results) {
      const turn = turns.find((_, at) => turns.slice(0, at).flat().length === results.length);
      if (turn === undefined) told = results;
      return (turn ?? []).map((input, at) => ({ id: `call-${results.length + at}`, input }));
    },
  });
  return told ? { told } : { isPaused: true };
}

for await (const line of createInterface({ input: process.stdin })) {
  const report = await perform(JSON.parse(line)).catch((error) => ({
    error: error instanceof StateError ? error.code : error.stack,
  }));
  console.log(JSON.stringify(report));
}
await swarm.close();
