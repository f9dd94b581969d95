import type { EngineName } from '@concordat/protocol';
import { LeftBehind } from './left-behind';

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
