import type { EngineName } from '@concordat/protocol';
import { is, LeftBehind } from './left-behind';

it.each<EngineName>(['pbft', 'hotstuff'])(
  'a %s member that catches up reports a checkpoint as stable only after storing its state',
  (engine) => {
    const swarm = new LeftBehind(engine);
    swarm.crash(3);
    swarm.sequences(14);
    swarm.untilDecided();
    const node = swarm.node(3);
    node.effects.length = 0;
    swarm.restart(3);
    swarm.run(1000);
    let state = 0;
    const bare: string[] = [];
    for (const effect of node.effects) {
      if (effect.kind === 'persist' && effect.record.kind === 'state') state = effect.record.sequence;
      if (effect.kind === 'stable' && effect.sequence > state)
        bare.push(`stable ${String(effect.sequence)} with the state after ${String(state)}`);
    }
    expect(node.effects.map(({ kind }) => kind)).toContain('stable');
    expect(bare).toEqual([]);
  },
);

it('a pbft member keeps a bounded pool while its state transfer stalls', () => {
  const swarm = LeftBehind.member3('pbft', false);
  swarm.sequences(20);
  swarm.untilDecided();
  swarm.pruneAll(0, 1, 2);
  // The lagging member gets no state, and learns of requests only from proposals.
  swarm.filter = (_, to, message) => to !== 3 || !(is('chunk', message) || is('requests', message));
  swarm.restart(3);
  swarm.sequences(120);
  swarm.run(1000);
  const { executed, stable, poolEnvelopes } = swarm.node(3).replica.state();
  const { windowSize } = swarm.committee.table;
  expect(stable - executed).toBeGreaterThan(8 * windowSize);
  expect(poolEnvelopes).toBeLessThanOrEqual(3 * windowSize);
  swarm.filter = () => true;
  swarm.run(3000);
  swarm.checkCaughtUp(3);
});
