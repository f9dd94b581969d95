import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { metric } from '../../../e2e/src/testing/metrics';
import type { Swarm } from '../../../e2e/src/testing/swarm';
import { type ConnectClient, enginesOf, totalOf, withSwarm } from './measured-swarm';

const CALLS = 500;
/** A call with this input takes about 20,000 steps. */
const INPUT = { rounds: 14_000 };
const CODE = `export const calls = {
  work({ rounds }, { store }) {
    for (let round = 0; round < rounds; round++);
    store.put('n', (store.get('n') ?? 0) + 1);
  },
};`;

type Call = (index: number) => Promise<unknown>;

const through =
  (clients: readonly SwarmClient[]): Call =>
  (index) =>
    (clients[index % clients.length] as SwarmClient).app('burst').call('work', INPUT);

const overRest =
  (swarm: Swarm, members: number): Call =>
  async (index) => {
    const response = await fetch(`${swarm.member(index % members).url}/api/v1/apps/call`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ app: 'burst', function: 'work', input: INPUT }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
  };

async function burst(swarm: Swarm, call: Call): Promise<object> {
  const ordered = (): Promise<number> => metric(swarm.member(0), 'consensus_requests_total{outcome="decided"}');
  const before = await ordered();
  const startMs = performance.now();
  const results = await Promise.allSettled(Array.from({ length: CALLS }, (_, index) => call(index)));
  const seconds = Math.round((performance.now() - startMs) / 100) / 10;
  const failures = results.filter((result) => result.status === 'rejected');
  if (failures[0] !== undefined) console.log(String(failures[0].reason));
  return { failed: failures.length, 'ordered per call': ((await ordered()) - before) / CALLS, seconds };
}

async function measure(swarm: Swarm, connectClient: ConnectClient): Promise<void> {
  const operator = await connectClient({ keyFile: join(swarm.folder, 'operator.json') });
  await operator.apps.deploy('burst', CODE, { callers: 'anybody' });
  const clients = await Promise.all(Array.from({ length: 50 }, () => connectClient()));
  console.table({
    '1 client': await burst(swarm, through([operator])),
    '5 clients': await burst(swarm, through(clients.slice(0, 5))),
    '50 clients': await burst(swarm, through(clients)),
    'REST, 1 member': await burst(swarm, overRest(swarm, 1)),
    'REST, 4 members': await burst(swarm, overRest(swarm, 4)),
  });
  console.log('view changes:', await totalOf(swarm.members, 'byzantine_view_changes'));
}

/** Starts 500 calls at once with the default timeout, and counts the failures and the ordered requests. */
export async function main(engines?: string): Promise<void> {
  for (const engine of enginesOf(engines)) {
    console.log(engine);
    await withSwarm({ engine }, measure);
  }
}
