import { Driver, envelopeOf } from '@concordat/consensus/testing';
import { createBatch, portableHash, type Millis, type Sequence, type View } from '@concordat/protocol';
import { Cluster } from './cluster';

describe('PBFT under load and attack', () => {
  const config = { batchSize: 1, pipelineDepth: 1 };

  /**
   * Returns a swarm with 150 waiting envelopes, in which deciding one sequence takes about 9 ms. If `lose` is true, one
   * REQUESTS message does not reach the leader.
   */
  function backlog(lose: boolean): Cluster {
    const swarm = new Cluster(4, { config });
    swarm.delay = () => 3;
    swarm.run(50);
    swarm.filter = (_, to, message) => !(lose && to === 0 && message.kind === 'requests' && swarm.now < 1060);
    swarm.submit(1, envelopeOf('lost', { expiresAt: 100_000 }));
    swarm.run(10);
    for (let i = 0; i < 150; i++) swarm.submit(1, envelopeOf(`c${String(i)}`, { expiresAt: 100_000 }));
    // After its term, a leader with such a backlog may be replaced.
    return swarm.run(4500);
  }

  it('does not replace an honest leader that has a 1.4 s request backlog, even if one forwarded request is lost', () => {
    expect(backlog(true).views()).toEqual(['0/0', '0/0', '0/0', '0/0']);
  });

  it('does not replace an honest leader that has a 1.4 s request backlog, when no message is lost', () => {
    expect(backlog(false).views()).toEqual(['0/0', '0/0', '0/0', '0/0']);
  });

  it("bounds a member's request pool even if the leader floods it with proposals beyond the high water mark", () => {
    const member = new Driver(1, { config: { poolEnvelopesMax: 16 } });
    for (let sequence = 1; sequence <= 100; sequence++) {
      const envelopes = Array.from({ length: 50 }, (_, i) => envelopeOf(`s${String(sequence)}-${String(i)}`));
      const batch = createBatch(portableHash, 1000 as Millis, envelopes);
      member.from(0, {
        kind: 'prePrepare',
        view: 0 as View,
        sequence: sequence as Sequence,
        digest: batch.digest,
        batch,
      });
    }
    expect(member.replica.state().poolEnvelopes).toBeLessThanOrEqual(16 + 8 * 50);
  });

  it('does not keep ordering an executed, expired request that a Byzantine member replays', () => {
    const swarm = new Cluster(4, { dead: [3] });
    swarm.run(50);
    const old = envelopeOf('liar', { expiresAt: 500 });
    const relay = swarm.signAs(3, { kind: 'requests', view: 0 as View, sequence: 0 as Sequence, envelopes: [old] });
    for (let i = 0; i < 50; i++) {
      for (const to of [0, 1, 2]) swarm.inject(to, relay);
      swarm.run(30);
    }
    expect(swarm.node(0).replica.state().executed).toBeLessThanOrEqual(3);
  });

  it('stops a member that sees two conflicting commit certificates for one sequence', () => {
    const member = new Driver(3);
    const { signatures } = member.certificate('A');
    member.commit(0, 'A').commit(1, 'A').commit(2, 'A');
    member.takeEffects();
    member.from(1, {
      kind: 'decided',
      view: 0 as View,
      sequence: 1 as Sequence,
      batch: member.batch('B'),
      certificate: { view: 1 as View, sequence: 1 as Sequence, digest: member.digest('B'), signatures },
    });
    expect(member.takeEffects()).toContain('halt');
  });
});
