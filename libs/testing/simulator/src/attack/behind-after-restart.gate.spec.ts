import type { EngineName } from '@concordat/protocol';
import { LeftBehind } from './left-behind';

/**
 * Returns a swarm in which member 3 is far behind, and the other members have deleted the decisions that member 3
 * lacks. The other members execute up to the next checkpoint after the stable one, and then member 2 fails permanently.
 * Members 0, 1 and 3 are honest and form a quorum.
 */
function withOneBehind(engine: EngineName, restarted: readonly number[]): LeftBehind {
  const swarm = new LeftBehind(engine);
  const state = () => swarm.node(0).replica.state();
  swarm.crash(3);
  for (let i = 0; i < 100 && state().stable < 4; i++) swarm.sequences(1);
  swarm.untilDecided();
  swarm.run(200);
  const { stable } = state();
  swarm.filter = (_from, _to, message) => message.kind !== 'checkpoint' && message.kind !== 'stable';
  for (let i = 0; i < 20 && state().executed < stable + 4; i++) swarm.sequences(1);
  swarm.untilDecided();
  expect(state().executed).toBeGreaterThanOrEqual(stable + 4);
  expect(state().stable).toBe(stable);
  swarm.pruneAll(0, 1, 2);
  swarm.crash(2);
  for (const index of restarted) swarm.crash(index);
  swarm.filter = () => true;
  for (const index of [...restarted, 3]) swarm.restart(index);
  swarm.run(60_000);
  return swarm;
}

describe.each<EngineName>(['pbft', 'hotstuff'])('a lagging %s member that needs a state transfer', (engine) => {
  it.each([[[]], [[0]], [[0, 1]]])(
    'catches up whether or not peers restarted before their newest checkpoint was stable (restarted peers: %j)',
    (restarted) => {
      const swarm = withOneBehind(engine, restarted);
      const [first, , , last] = swarm.executed();
      expect(last).toBe(first);
      swarm.checkCaughtUp(3);
    },
  );
});

/**
 * In this test, a Byzantine member votes but withholds its CHECKPOINTs, while the other members are restarted one after
 * another. The swarm must still make progress. The attack does not depend on a crash at a particular moment.
 */
it.each<EngineName>(['pbft', 'hotstuff'])(
  '%s makes progress after a rolling restart while a Byzantine member withholds CHECKPOINTs',
  (engine) => {
    const swarm = new LeftBehind(engine);
    const stable = (): number => swarm.node(0).replica.state().stable;
    swarm.crash(3);
    for (let i = 0; i < 100 && stable() < 4; i++) swarm.sequences(1);
    swarm.untilDecided();
    const withheld = new Set(['checkpoint', 'stable', 'snapshot', 'chunk', 'decided', 'viewChange', 'newView']);
    swarm.filter = (from, _to, message) => from !== 2 || !withheld.has(message.kind);
    swarm.run(200);
    const before = stable();
    for (let i = 0; i < 20 && swarm.node(0).replica.state().executed < before + 4; i++) swarm.sequences(1);
    swarm.untilDecided();
    swarm.pruneAll(0, 1);
    for (const index of [0, 1]) {
      swarm.crash(index);
      swarm.restart(index);
      swarm.run(3000);
    }
    swarm.restart(3);
    swarm.run(60_000);
    swarm.sequences(20);
    swarm.run(60_000);
    expect(swarm.node(3).replica.state().executed).toBeGreaterThan(before);
    expect(stable()).toBeGreaterThan(before);
  },
);
