// Usage: `node agent.mjs FRAMEWORK VARIANT`. For each line of standard input, starts or resumes an agent with a scripted
// model, and prints a report. agent-process.ts has the types. Between two lines, the agent's state is only in a file.
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { connect, postgresStore, StateError } from '@concordat/client';
import { z } from 'zod';

const [framework, variant] = process.argv.slice(2);
const { step } = await import(`./${framework}-agent.mjs`);
const swarm = await connect({ ...JSON.parse(readFileSync('swarm.json', 'utf8')), keyFile: 'agent.json' });
const schema = z.object({ invoice: z.number(), cents: z.number().default(1999) });
const defaults = {
  at: z.string().default(() => new Date(performance.timeOrigin + performance.now()).toISOString()),
  reference: z.string().default(randomUUID),
};

async function perform({ kind, turns, isKeyed, callId, user, hasDefaults, hasDefaultKind, store = 'store', ...rest }) {
  const file = `${kind}${user ?? ''}.state`;
  const pool =
    store.startsWith('postgresql:') &&
    new (createRequire(import.meta.url)('./pg.cjs').Pool)({ connectionString: store });
  const unsent = rest.action === 'start' ? [...turns[0]] : [];
  let told;
  await step({
    ...rest,
    variant,
    schema: hasDefaults ? schema.extend(defaults) : schema,
    name: hasDefaultKind ? kind : 'pay',
    context: user && { user, team: rest.team, accessToken: randomUUID(), requestId: randomUUID() },
    options: {
      kind: hasDefaultKind ? undefined : kind,
      swarm,
      store: pool ? await postgresStore(pool) : store,
      waitMs: rest.action === 'approve' ? 0 : undefined,
      cost: ({ cents }) => cents,
      // LangChain passes its config, and a tool with an artifact returns a pair.
      conversation: rest.team && ((given) => (given.context ?? given).team),
      storedResult: rest.storesFirstWord && ((output) => [output].flat()[0].split(' ')[0]),
      key: isKeyed ? ({ invoice }) => `invoice-${invoice}` : undefined,
    },
    saved: existsSync(file) ? readFileSync(file, 'utf8') : undefined,
    save: (text) => writeFileSync(file, text),
    pay(input, { context, experimental_context: given = context }) {
      const { invoice } = input;
      appendFileSync(`${kind}.paid`, `${invoice}\n`);
      if (invoice === 500) throw new Error('the bank did not respond');
      if (hasDefaults) return JSON.stringify(input, Object.keys(input).sort());
      return user ? `paid ${invoice} for ${given.user}` : `paid ${invoice}`;
    },
    /** Returns the model's next tool calls, given the tool results in its prompt. */
    nextCalls(results) {
      if (callId !== undefined) {
        if (unsent.length === 0) told = results.slice(-1);
        return unsent.splice(0).map((input) => ({ id: callId, input }));
      }
      const turn = turns.find((_, at) => turns.slice(0, at).flat().length === results.length);
      if (turn === undefined) told = results;
      return (turn ?? []).map((input, at) => ({ id: `call-${results.length + at}`, input }));
    },
  }).finally(() => pool && pool.end());
  return told ? { told } : { isPaused: true };
}

for await (const line of createInterface({ input: process.stdin })) {
  const report = await perform(JSON.parse(line)).catch((error) => ({
    error: error instanceof StateError ? error.code : error.stack,
  }));
  console.log(JSON.stringify(report));
}
await swarm.close();
