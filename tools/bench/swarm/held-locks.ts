import { setTimeout as sleep } from 'node:timers/promises';
import { metric } from '../../../e2e/src/testing/metrics';
import type { Swarm } from '../../../e2e/src/testing/swarm';
import { type ConnectClient, enginesOf, totalOf, withSwarm } from './measured-swarm';
import type { Figures } from './timing';

const CLIENTS = 100;
/** The interval between the renewals of a lock with the default ttl. */
const RENEWAL_MS = 10_000 / 3;

async function measure(swarm: Swarm, connectClient: ConnectClient, holdMs: number): Promise<Figures[]> {
  const urls = swarm.members.map(({ url }) => url);
  const locks = await Promise.all(
    Array.from({ length: CLIENTS }, async (_, index) => {
      await sleep((index * RENEWAL_MS) / CLIENTS);
      const { state } = await connectClient(index % 2 === 0 ? { servers: urls } : {});
      return state.lock(`lock/${index}`);
    }),
  );
  /** Every request that is executed after the locks were acquired counts as an ordered renewal. */
  const hold = async (alive: number): Promise<Figures> => {
    const counts = (): Promise<[number, number]> =>
      Promise.all([
        totalOf(swarm.members.slice(-alive), 'state_keep_alives_total{result="ok"}'),
        metric(swarm.member(3), 'state_requests_total{result="ok"}'),
      ]);
    const before = await counts();
    for (const member of swarm.members.slice(0, -alive)) await member.end('SIGKILL');
    await sleep(holdMs);
    const after = await counts();
    const lost = locks.filter(({ signal }) => signal.aborted).length;
    return { alive, 'keep-alives': after[0] - before[0], ordered: after[1] - before[1], 'lost locks': lost };
  };
  return [await hold(4), await hold(3)];
}

/** Counts the ordered renewals of 100 clients that each hold a lock, before and after the first member is killed. */
export async function main(engines?: string, seconds = '30'): Promise<void> {
  if (!(Number(seconds) > 0)) throw new Error(`the duration is "${seconds}", but must be a number of seconds.`);
  for (const engine of enginesOf(engines)) {
    console.log(engine);
    console.table(await withSwarm({ engine }, (swarm, connect) => measure(swarm, connect, 1000 * Number(seconds))));
  }
}
