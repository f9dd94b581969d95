import type { SwarmClient } from '@concordat/client';
import { startNatsServer } from '@concordat/nats';
import type { EngineName } from '@concordat/protocol';
import { freePort } from '../../../e2e/src/testing/free-port';
import { natsServerBinary, type Swarm } from '../../../e2e/src/testing/swarm';
import { enginesOf, totalOf, VALUE, withSwarm } from './measured-swarm';
import { type Figures, medianMs, mediansOf } from './timing';

const WARM_UP_ROUNDS = 2;
const ROUNDS = 3;
/** A multiple of the checkpoint interval, so that all rounds contain equally many checkpoints. */
const DECISIONS = 48;
const STATE_CALLS = 16;

/** Returns the members' CPU time, and the number of messages that the broker has delivered, since their start. */
async function usageOf({ members }: Swarm, monitor: string): Promise<{ cpuMs: number; messages: number }> {
  const cpuMs = 1000 * (await totalOf(members, 'process_cpu_seconds_total'));
  const { out_msgs: messages } = (await (await fetch(`http://${monitor}/varz`)).json()) as { out_msgs: number };
  return { cpuMs, messages };
}

async function round(swarm: Swarm, client: SwarmClient, monitor: string): Promise<Figures> {
  const before = await usageOf(swarm, monitor);
  const decisionMs = await medianMs(DECISIONS, () => client.decide(VALUE));
  const after = await usageOf(swarm, monitor);
  const cpuMs = after.cpuMs - before.cpuMs;
  const messages = after.messages - before.messages;
  return {
    'decision, ms': decisionMs,
    'put, ms': await medianMs(STATE_CALLS, (count) => client.state.put(`key${count}`, VALUE)),
    'get, ms': await medianMs(STATE_CALLS, (count) => client.state.get(`key${count}`)),
    'CPU ms/decision': cpuMs / DECISIONS,
    'messages/decision': messages / DECISIONS,
    'CPU µs/message': (1000 * cpuMs) / messages,
  };
}

async function measure(engine: EngineName, nodes: number): Promise<Figures> {
  const monitor = `127.0.0.1:${await freePort()}`;
  const broker = await startNatsServer({ binary: natsServerBinary(), config: `http: "${monitor}"` });
  return withSwarm({ engine, nodes, broker }, async (swarm, connectClient) => {
    const client = await connectClient();
    const rounds: Figures[] = [];
    while (rounds.length < WARM_UP_ROUNDS + ROUNDS) rounds.push(await round(swarm, client, monitor));
    return mediansOf(rounds.slice(WARM_UP_ROUNDS));
  });
}

/**
 * Measures swarms of several sizes with one call at a time. The swarms run one after another, because the heartbeats of
 * one swarm would slow down the others.
 */
export async function main(engines?: string, sizes = '4,7,10,16'): Promise<void> {
  if (!/^\d+(,\d+)*$/.test(sizes)) throw new Error(`"${sizes}" is not a list of sizes. Pass a list such as 4,7.`);
  for (const engine of enginesOf(engines)) {
    console.log(engine);
    const rows: Figures[] = [];
    for (const members of sizes.split(',').map(Number)) rows.push({ members, ...(await measure(engine, members)) });
    console.table(rows);
  }
}
