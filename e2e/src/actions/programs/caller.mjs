// Usage: `node caller.mjs [FRAMEWORK [VARIANT]]`. For each line of standard input, calls a protected function, or runs
// an agent with a protected tool. drivers/library.ts has the types.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { connect, requireApproval } from '@concordat/client';

const [framework, variant] = process.argv.slice(2);
const print = (report) => console.log(JSON.stringify(report));

/** Returns the function that calls the bank. Its name is the default kind. */
function effectOf({ kind, code, bankUrl, token }) {
  const headers = { authorization: `Bearer ${token}` };
  const post = async (body) => (await fetch(bankUrl, { method: 'POST', headers, body })).text();
  const effect = code === 'original' ? ({ value }) => post(value) : ({ value }) => post(value.trim());
  return Object.defineProperty(effect, 'name', { value: kind });
}

function protect(effect, options, repeat) {
  try {
    return requireApproval(effect, { ...options, repeat });
  } catch (error) {
    // Version 0.3.0 has no such option.
    if (repeat || !error.message.startsWith('repeat: unknown option')) throw error;
    return requireApproval(effect, options);
  }
}

async function callFunction(call, options) {
  const pay = protect(effectOf(call), options, call.repeats === true);
  return { text: String(await pay({ value: call.value, ...('cents' in call && { cents: call.cents }) })) };
}

async function runAgent(call, options) {
  const { step } = await import(`./${framework}-agent.mjs`);
  const { z } = await import('zod');
  let { saved } = call;
  let text;
  const agent = {
    variant,
    conversation: call.session,
    schema: z.object({ value: z.string() }),
    options: { ...options, kind: call.kind },
    pay: effectOf(call),
    save: (state) => (saved = state),
    nextCalls(results) {
      [text] = results;
      return results.length > 0 ? [] : [{ id: call.callId, input: { value: call.value } }];
    },
  };
  if (saved === undefined) await step({ ...agent, action: 'start' });
  if (text === undefined) {
    print({ saved });
    await step({ ...agent, action: 'resume', saved });
  }
  return { text, isForModel: true };
}

for await (const line of createInterface({ input: process.stdin })) {
  const call = JSON.parse(line);
  const { swarm, store, key, cost, waitMs, isLocal } = call;
  const genesis = JSON.parse(readFileSync(swarm.genesisFile, 'utf8'));
  const { context, server: servers, keyFile } = swarm;
  const client = isLocal ? undefined : await connect(context ? { context } : { servers, genesis, keyFile });
  const options = { swarm: client ?? swarm.folder, store, cost, waitMs, ...(key && { key, kind: call.kind }) };
  try {
    print(await (framework ? runAgent : callFunction)(call, options));
  } catch (error) {
    print({ code: error.code ?? error.name, text: error.message });
  }
  await client?.close();
}
