import type { EngineName } from '@concordat/protocol';
import { LeftBehind } from './left-behind';

/**
 * Returns a swarm in which one member's disk is restored from a copy, although the member has helped to decide `later`
 * more sequences since the copy was made.
 */
function onOldCopy(engine: EngineName, later: number, arePruned = false): LeftBehind {
  const swarm = new LeftBehind(engine);
  swarm.sequences(6);
  swarm.untilDecided();
  const putBack = swarm.node(2).copyDisk();
  swarm.sequences(later);
  swarm.untilDecided();
  swarm.crash(2);
  putBack();
  if (arePruned) swarm.pruneAll(0, 1, 3);
  swarm.restart(2);
  swarm.run(1000);
  swarm.checkPromises();
  expect(swarm.nodes.flatMap(({ accused }) => accused)).toEqual([]);
  return swarm;
}

describe.each<EngineName>(['pbft', 'hotstuff'])('a %s member restored from an outdated backup', (engine) => {
  it.each([3, 20])('shuts down when the backup lacks the last %i log entries', (later) => {
    const unknownVote: unknown = expect.stringMatching(
      /^this member's key has voted for (the state after )?sequence \d+, but its data directory has no record of that vote: /,
    );
    expect(onOldCopy(engine, later).node(2)).toMatchObject({ isUp: false, unknownVote });
  });

  it('does not equivocate when the backup lacks only the last log entry', () => {
    onOldCopy(engine, 1);
  });

  it('shuts down when a state transfer reveals a checkpoint that it signed but has no record of', () => {
    const unknownVote: unknown = expect.stringMatching(
      /^this member's key has voted for the state after sequence \d+, /,
    );
    expect(onOldCopy(engine, 20, true).node(2)).toMatchObject({ isUp: false, unknownVote });
  });
});

it.each<EngineName>(['pbft', 'hotstuff'])(
  'a lagging %s member with intact data catches up, instead of shutting down as if restored from an outdated backup',
  (engine) => {
    for (const away of [1, 3, 20]) {
      const swarm = new LeftBehind(engine);
      swarm.sequences(6);
      swarm.crash(2);
      swarm.sequences(away);
      swarm.restart(2);
      swarm.run(1000);
      expect(swarm.node(2).unknownVote).toBeUndefined();
      swarm.checkCaughtUp(2);
    }
  },
);
