import { setTimeout as pause } from 'node:timers/promises';
import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { findAnomaly } from '@concordat/simulator';
import { until } from '@concordat/until';
import { chaosPlan, MEMBER_FAULTS, stepText } from './testing/chaos-plan';
import { ChaosSwarm } from './testing/chaos-swarm';
import { FencedResource } from './testing/fenced-resource';
import { numberFrom } from './testing/number-from';
import { SEED } from './testing/seed';
import { KeyWatcher, outOfOrder, readsOfWatcher, StateLoad } from './testing/state-load';

/** CHAOS_MINUTES sets the duration. */
const DURATION_MS = numberFrom('CHAOS_MINUTES', 1) * 60_000;
const ENGINES = ['pbft', 'hotstuff'] as const;
/** On a slow machine, the run is extended by up to this time, until the counts in `ENOUGH` are reached. */
const OVERTIME_MS = 480_000;
const ENOUGH = { answered: 200, changes: 60, handOvers: 10, staleRefused: 1, kindsOfFaults: MEMBER_FAULTS.length };
/** The test tolerates leases that expire and calls that time out. Both are short, so that faults cause some. */
const TTL_MS = 3_000;
const CALL_MS = 2_000;

describe.each(ENGINES)(`the shared state under random faults (CONCORDAT_SEED=${String(SEED)}, %s)`, (engine) => {
  let chaos: ChaosSwarm;
  let resource: FencedResource;
  let load: StateLoad;
  let watcher: KeyWatcher;
  let overHttp: SwarmClient;
  const clients: SwarmClient[] = [];
  const struck = new Set<string>();

  beforeAll(async () => {
    chaos = await ChaosSwarm.start(engine);
    const { swarm, broker } = chaos;
    const servers = swarm.members.map(({ url }) => url);
    const genesis = genesisToJson(swarm.genesis);
    const client = async (to: readonly string[]): Promise<SwarmClient> => {
      const connected = await connect({ servers: to, genesis });
      clients.push(connected);
      return connected;
    };
    overHttp = await client(servers);
    const others = [await client([...servers].reverse()), await client([broker.url])];
    watcher = new KeyWatcher(await client(servers));
    load = new StateLoad([overHttp, ...others], SEED, CALL_MS);
    resource = new FencedResource({ servers, genesis, ttlMs: TTL_MS });
  });

  afterAll(async () => {
    await Promise.all([resource.stop(), load.stop()]);
    await Promise.all(clients.map((client) => client.close()));
    await chaos.stop();
  });

  const happened = (): Record<keyof typeof ENOUGH, number> => ({
    answered: load.answered,
    changes: watcher.changes.length,
    handOvers: resource.handOvers,
    staleRefused: resource.staleRefused,
    kindsOfFaults: struck.size,
  });
  const tooFew = (): [string, number][] =>
    Object.entries(happened()).filter(([name, count]) => count < ENOUGH[name as keyof typeof ENOUGH]);

  async function strike(): Promise<void> {
    const endMs = performance.now() + DURATION_MS;
    for (const step of chaosPlan(SEED)) {
      if (performance.now() > endMs + (tooFew().length === 0 ? 0 : OVERTIME_MS)) return;
      try {
        const heal = await chaos.inject(step);
        await pause(step.holdMs);
        await heal();
        await chaos.recovered();
      } catch (error) {
        throw new Error(stepText(step), { cause: error });
      }
      for (const { fault } of step.faults) struck.add(fault);
      await pause(step.restMs);
    }
  }

  it(
    'is linearizable, sends a watcher each change once, and fences off paused lock holders',
    async () => {
      await strike();
      expect(watcher.failure).toBeUndefined();
      expect(resource.faults).toEqual([]);
      expect(tooFew()).toEqual([]);
      await Promise.all([resource.stop(), load.stop()]);

      const last = await until('a last write', () => load.conclude(overHttp));
      await until('the watcher at the last write', () => watcher.changes.find(({ revision }) => revision >= last));
      const { history } = load;
      const unknown = history.filter(({ answer }) => answer === 'unknown').length;
      process.stderr.write(
        `state chaos: ${engine}, seed ${String(SEED)}: ${JSON.stringify({ ...happened(), unknown })}\n`,
      );
      expect(findAnomaly(history)).toBeUndefined();
      // Ignore changes after revision `last`. A write that got no response may be executed after that revision, and the
      // watcher may have received only some of that write's changes.
      const changes = watcher.changes.filter(({ revision }) => revision <= last);
      expect(outOfOrder(watcher.changes)).toEqual([]);
      expect(findAnomaly([...history, ...readsOfWatcher(changes, history)])).toBeUndefined();

      await until('the lock of killed holders free', async () => {
        const { held, waiting } = await overHttp.state.holders('resource');
        return held + waiting === 0;
      });
      expect(chaos.swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    },
    DURATION_MS + OVERTIME_MS + 120_000,
  );
});
