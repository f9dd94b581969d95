import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import { PROTOCOL_VERSION, sequence, view, type EngineName } from '@concordat/protocol';
import { Cluster, type Filter } from './cluster';

describe.each<EngineName>(['pbft', 'hotstuff'])('with %s, an envelope that expired and kept its nonce', (engine) => {
  /** Returns a swarm that has ordered the envelope, and has since made a later checkpoint stable. */
  function afterExpiry(filter: Filter = () => true) {
    const table = { engine, protocol: PROTOCOL_VERSION, checkpointInterval: 4, windowSize: 8 };
    const swarm = new Cluster(4, { committee: testCommittee(4, table) });
    swarm.filter = filter;
    const expired = envelopeOf('expired', { expiresAt: swarm.now - 1 });
    const relay = swarm.signAs(2, { kind: 'requests', view: view(0), sequence: sequence(0), envelopes: [expired] });
    for (const to of [0, 1, 3]) swarm.inject(to, relay);
    for (let count = 0; count < 12; count++) swarm.run(30).submit(1, envelopeOf(`client ${String(count)}`));
    swarm.run(300);
    const timesOrdered = () =>
      swarm.node(0).blocks.filter(({ batch }) => batch?.envelopes.some(({ id }) => id === expired.id)).length;
    const viewsLeft = () => swarm.nodes.flatMap(({ effects }) => effects.filter(({ kind }) => kind === 'viewLeft'));
    expect(timesOrdered()).toBe(1);
    return { swarm, relay, timesOrdered, viewsLeft };
  }

  it('is not ordered again if it is relayed to members that remember it', () => {
    const { swarm, relay, timesOrdered, viewsLeft } = afterExpiry();
    for (const to of [0, 1, 3]) swarm.inject(to, relay);
    swarm.run(3_000);
    expect([timesOrdered(), viewsLeft()]).toEqual([1, []]);
  });

  it('is not ordered again for a member that has not executed it yet', () => {
    const { swarm, relay, timesOrdered } = afterExpiry((_from, to) => to !== 3);
    swarm.filter = (_from, to, { kind }) => to !== 3 || kind === 'fetch' || kind === 'status';
    swarm.inject(3, relay);
    swarm.run(1_000);
    expect(timesOrdered()).toBe(1);
  });

  it('is ordered once more if a restarted member waits for it, which then keeps its leader', () => {
    const { swarm, relay, timesOrdered, viewsLeft } = afterExpiry();
    swarm.crash(3);
    swarm.restart(3);
    swarm.run(300).inject(3, relay);
    swarm.run(3_000);
    expect([timesOrdered(), viewsLeft()]).toEqual([2, []]);
  });
});
