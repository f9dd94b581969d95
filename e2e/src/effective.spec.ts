import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';
import { settledSequence } from './testing/swarm-checks';

const CHANGES = 7;

describe('an idle swarm of four members', () => {
  let swarm: Swarm;

  beforeAll(async () => {
    swarm = await Swarm.start();
  });
  afterAll(() => swarm.stop());

  it('starts a new epoch at every member after each reconfiguration, and records in a metric how long the epoch change took', async () => {
    const changes = new Changes(swarm);
    for (let epoch = 1; epoch <= CHANGES; epoch++) {
      await settledSequence(swarm);
      const wish = { kind: 'reputation', node_id: 'node-1', behavior_score: epoch % 2, reason: 'test' } as const;
      expect(await changes.ask(swarm.member(0), wish)).toMatchObject({ status: 200, body: { effective_epoch: epoch } });
      for (const member of swarm.members)
        await until(
          `${member.name} is in epoch ${String(epoch)}`,
          async () => (await metric(member, 'consensus_epoch_change_seconds_count')) === epoch,
        );
    }
    for (const member of swarm.members)
      expect(await metric(member, 'consensus_epoch_change_seconds_sum')).toBeGreaterThan(0);
  });
});
