import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import { Cluster } from './cluster';

function swarmOf(protocol = 2): Cluster {
  return new Cluster(4, { committee: testCommittee(4, { protocol }) }).run(20);
}

/** Submits requests to member 0, one at a time. */
function order(swarm: Cluster, count: number): void {
  for (let i = 0; i < count; i++) {
    const expiresAt = swarm.now + swarm.clocksAheadMs + 60_000;
    swarm.submit(0, envelopeOf(`client ${String(swarm.now)}`, { expiresAt }));
    swarm.run(10);
  }
}

describe('a leader that sees its own vote in a certificate but has no local record of that vote', () => {
  it.each([
    [1, 3],
    [1, 20],
    [2, 3],
    [2, 20],
  ])(
    'shuts down if the cause is a restore from an outdated backup (protocol version %i, %i log entries missing)',
    (protocol, later) => {
      const swarm = swarmOf(protocol);
      order(swarm, 6);
      const putBack = swarm.node(0).copyDisk();
      order(swarm, later);
      swarm.crash(0);
      putBack();
      swarm.restart(0);
      order(swarm, 1);
      swarm.run(1000);
      const unknownVote: unknown = expect.stringMatching(/^this member's key has voted for sequence 7, /);
      expect(swarm.node(0)).toMatchObject({ isUp: false, unknownVote });
    },
  );

  it('keeps running if the record is missing only because a stable checkpoint pruned it', () => {
    const swarm = swarmOf();
    order(swarm, 3);
    swarm.filter = (_from, to, { kind }) => to !== 0 || kind !== 'prepare';
    order(swarm, 1);
    expect(swarm.node(0).replica.state()).toMatchObject({ executed: 3, stable: 4 });
    swarm.run(300);
    expect(swarm.node(0).unknownVote).toBeUndefined();
    expect(swarm.node(0).blocks.at(-1)?.certificate).toMatchObject({ sequence: 4, unanimous: true });
  });
});
