import { signersOf, type EngineName, type MemberIndex } from '@concordat/protocol';
import { LeftBehind } from './left-behind';

/**
 * Member 2 restarts from an old copy of its data while a request is waiting. The other members time out in a view that
 * member 2 should have led. In HotStuff, member 2 immediately sends its own timeout for that view, and from then on
 * assumes that it may have voted in every earlier view. Member 2 must still fail-stop when it sees a vote of its own
 * that the old copy lacks.
 */
it.each<[EngineName, number]>([
  ['pbft', 2],
  ['pbft', 5],
  ['pbft', 12],
  ['hotstuff', 2],
  ['hotstuff', 5],
  ['hotstuff', 12],
])(
  'a %s member restored from an outdated backup shuts down, even while the cluster is under load (%i log entries missing)',
  (engine, missing) => {
    const swarm = new LeftBehind(engine);
    const node = swarm.node(2);
    swarm.sequences(6);
    swarm.untilDecided();
    const putBack = node.copyDisk();
    swarm.sequences(missing);
    swarm.untilDecided();
    swarm.crash(2);
    putBack();
    swarm.order(1);
    let shown = 0;
    swarm.rewrite = (_from, to, message) => {
      if (to !== 2 || message.kind !== 'decided') return message;
      const { sequence, signatures } = message.certificate;
      const isItsOwn = signersOf(signatures).includes(2 as MemberIndex);
      const isKnown = node.decisions.blocks.has(sequence);
      if (isItsOwn && !isKnown) shown++;
      return message;
    };
    swarm.restart(2);
    swarm.sequences(20);
    swarm.run(1000);
    expect(shown).toBeGreaterThan(1);
    const unknownVote: unknown = expect.stringMatching(/^this member's key has voted for /);
    expect(node).toMatchObject({ unknownVote });
  },
);
