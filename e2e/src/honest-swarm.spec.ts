import { until } from '@concordat/until';
import { GuardedSwarm, isAlarm } from './testing/guarded-swarm';
import { Load } from './testing/load';

/** At this distance, these decisions take longer than the monitor needs to confirm a suspicion. */
const DECISIONS = 12;

it.each(['pbft', 'hotstuff'] as const)(
  'the guards raise no alarm after a reputation update and a join, with 160 ms between members (%s)',
  (engine) =>
    GuardedSwarm.run(engine, 160, async (guarded) => {
      const load = new Load(guarded.swarm.members.slice(1, 3), 1);
      try {
        await guarded.updateReputation();
        await guarded.join();
        const wanted = load.acknowledged.length + DECISIONS;
        await until('decisions in the new epoch', () => load.acknowledged.length >= wanted, 120_000);
      } finally {
        await load.stop();
      }
      expect((await guarded.monitor.get('/health')).body).toMatchObject({ epoch: 2, members: 5 });
      expect((await guarded.events()).filter(isAlarm)).toEqual([]);
    }),
  400_000,
);
