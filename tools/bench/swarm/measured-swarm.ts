import { connect, type ConnectOptions, type SwarmClient } from '@concordat/client';
import { type EngineName, genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { metric } from '../../../e2e/src/testing/metrics';
import { type MemberProcess, Swarm, type SwarmOptions } from '../../../e2e/src/testing/swarm';

const ENGINES: readonly EngineName[] = ['pbft', 'hotstuff'];

/** The value that the benchmarks write. */
export const VALUE = 'x'.repeat(100);

/** Connects a client that signs its requests and verifies the responses. The default server is the broker. */
export type ConnectClient = (options?: Partial<ConnectOptions>) => Promise<SwarmClient>;

/** Returns the engines that a command-line argument selects. */
export function enginesOf(argument = 'both'): readonly EngineName[] {
  const engines = ENGINES.filter((engine) => argument === 'both' || argument === engine);
  if (engines.length === 0) throw new Error(`there is no engine "${argument}". Pass ${ENGINES.join(', ')} or both.`);
  return engines;
}

/** Runs a measurement on a new swarm, and then stops the swarm and its clients. */
export async function withSwarm<T>(
  options: SwarmOptions,
  measure: (swarm: Swarm, connectClient: ConnectClient) => Promise<T>,
): Promise<T> {
  const swarm = await Swarm.start({ timeouts: 'production', ...options });
  const clients: SwarmClient[] = [];
  try {
    return await measure(swarm, async (more) => {
      const client = await connect({ servers: swarm.nats.url, genesis: genesisToJson(swarm.genesis), ...more });
      clients.push(client);
      return client;
    });
  } finally {
    await Promise.all(clients.map((client) => client.close())).finally(() => swarm.stop());
  }
}

/** Waits until all members report the same value, and returns that value. */
export const agreed = <T>(members: readonly MemberProcess[], read: (member: MemberProcess) => Promise<T>): Promise<T> =>
  until('agreement of all members', async () => {
    const values = await Promise.all(members.map(read));
    return new Set(values).size === 1 ? values[0] : undefined;
  });

/** Returns the sum of a metric series over the members. */
export async function totalOf(members: readonly MemberProcess[], series: string): Promise<number> {
  const values = await Promise.all(members.map((member) => metric(member, series)));
  return values.reduce((sum, value) => sum + value, 0);
}
