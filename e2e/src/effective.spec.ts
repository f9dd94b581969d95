import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';
import { settledSequence } from './testing/swarm-checks';

const EFFECTIVE_MAX_MS = 1_000;
const CHANGES = 7;

describe('an idle swarm of four with default settings', () => {
  let swarm: Swarm;

  beforeAll(async () => {
    swarm = await Swarm.start();
  });
  afterAll(() => swarm.stop());

  it(`applies a member table change within ${String(EFFECTIVE_MAX_MS)} ms of its decision (median)`, async () => {
    const changes = new Changes(swarm);
    const took: number[] = [];
    const busy: number[] = [];
    const sums = (): Promise<number[]> =>
      Promise.all(swarm.members.map((member) => metric(member, 'consensus_epoch_change_seconds_sum')));
    for (let epoch = 1; epoch <= CHANGES; epoch++) {
      await settledSequence(swarm);
      const [slower, before] = [busyness(), await sums()];
      const wish = { kind: 'reputation', node_id: 'node-1', behavior_score: epoch % 2, reason: 'test' } as const;
      expect(await changes.ask(swarm.member(0), wish)).toMatchObject({ status: 200, body: { effective_epoch: epoch } });
      for (const member of swarm.members)
        await until(
          `${member.name} is in epoch ${String(epoch)}`,
          async () => (await metric(member, 'consensus_epoch_change_seconds_count')) === epoch,
        );
      const after = await sums();
      busy.push((slower + busyness()) / 2);
      took.push(1_000 * Math.max(...after.map((sum, index) => sum - (before[index] ?? 0))));
    }
    // Divide each duration by the factor by which other load slows this machine. The test's time limit is then also
    // valid on a busy machine.
    const [median = Infinity] = took
      .map((ms, index) => ms / (busy[index] ?? 1))
      .sort((a, b) => a - b)
      .slice((CHANGES - 1) / 2);
    const shown = busy.map((factor) => Number(factor.toFixed(2)));
    console.log(
      `decided to in force at the slowest member, in ms: ${JSON.stringify(took)}, busyness ${JSON.stringify(shown)}`,
    );
    expect(median).toBeLessThan(EFFECTIVE_MAX_MS);
  });
});
