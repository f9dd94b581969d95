import { testCommittee, Driver, envelopeOf } from '@concordat/consensus/testing';
import type { Digest, MemberIndex, Sequence, View } from '@concordat/protocol';
import { Cluster } from './cluster';

describe('PBFT view change', () => {
  it('decides a request with n = 7 when the leaders of views 0 and 1 are down', () => {
    const swarm = new Cluster(7, { dead: [0, 1] });
    swarm.run(50);
    swarm.submit(2, envelopeOf('alice', { expiresAt: 100_000 }));
    swarm.run(30_000);
    expect(swarm.views()).not.toContain('0/0');
    expect(Math.min(...swarm.executed().slice(2))).toBeGreaterThan(0);
  });

  it('is not blocked by a NEW-VIEW for a distant view that lists nonexistent VIEW-CHANGEs', () => {
    const swarm = new Cluster(4, { dead: [0] });
    swarm.run(50);
    // Member 3 is Byzantine and is the leader of view 4_000_003. Apart from this message, it follows the protocol.
    const bogus = swarm.signAs(3, {
      kind: 'newView',
      view: 4_000_003 as View,
      sequence: 0 as Sequence,
      viewChanges: [0, 1, 2].map((sender) => ({ sender: sender as MemberIndex, digest: 'ab'.repeat(32) as Digest })),
      entries: [],
    });
    swarm.inject(1, bogus);
    swarm.inject(2, bogus);
    swarm.submit(1, envelopeOf('alice', { expiresAt: 100_000 }));
    swarm.run(60_000);
    expect(swarm.node(1).replica.state().executed).toBeGreaterThan(0);
  });

  it('decides a request with n = 4 when the first leader is down', () => {
    const swarm = new Cluster(4, { dead: [0] });
    swarm.run(50);
    swarm.submit(1, envelopeOf('alice', { expiresAt: 100_000 }));
    swarm.run(60_000);
    expect(swarm.node(1).replica.state().executed).toBeGreaterThan(0);
  });

  it('lets a member that missed the NEW-VIEW enter the view after all other members restart', () => {
    const swarm = new Cluster(4);
    swarm.run(50);
    swarm.filter = (from, to) => from !== 0 && to !== 0; // member 0 is cut off
    swarm.submit(1, envelopeOf('alice', { expiresAt: 100_000 }));
    for (let i = 0; i < 3000 && swarm.views()[2] !== '1/1'; i++) swarm.run(1);
    swarm.run(100);
    expect(swarm.views()).toEqual(['0/0', '1/1', '1/1', '1/1']);
    for (const index of [1, 2, 3]) swarm.crash(index);
    for (const index of [1, 2, 3]) swarm.restart(index);
    swarm.filter = () => true;
    swarm.run(20_000);
    expect(swarm.views()).toEqual(['1/1', '1/1', '1/1', '1/1']);
  });

  it('stops forwarding a VIEW-CHANGE that no other member supports once all members have received it', () => {
    const swarm = new Cluster(7);
    swarm.run(50);
    const lone = swarm.signAs(6, {
      kind: 'viewChange',
      view: 1 as View,
      sequence: 0 as Sequence,
      stable: undefined,
      prepared: [],
    });
    for (const { index } of swarm.nodes.slice(0, 6)) swarm.inject(index, lone);
    swarm.run(1000); // all members now have the VIEW-CHANGE, and report it in their STATUS
    const before = swarm.nodes.map((node) => node.effects.length);
    swarm.run(1000);
    const forwards = swarm.nodes
      .flatMap((node, index) => node.effects.slice(before[index]))
      .filter((effect) => effect.kind === 'forward' && effect.message.kind === 'viewChange').length;
    expect(forwards).toBeLessThan(10);
  });

  it("makes a new leader that lacks a prepared batch delay its NEW-VIEW until the batch arrives as a peer's decision", () => {
    const committee = testCommittee();
    const member = new Driver(1, { committee });
    const certificate = member.certificate('A');
    member.receive(member.viewChange(2, 1, [certificate])).receive(member.viewChange(3, 1, [certificate]));
    expect(member.replica.state().promisedView).toBe(1);
    expect(member.signed.filter((message) => message.kind === 'newView')).toHaveLength(0);
    member.from(2, {
      kind: 'decided',
      view: 0 as View,
      sequence: 1 as Sequence,
      batch: member.batch('A'),
      certificate: {
        view: 0 as View,
        sequence: 1 as Sequence,
        digest: member.digest('A'),
        signatures: certificate.signatures,
      },
    });
    for (let i = 0; i < 5; i++) {
      member.now += 100;
      member.timer('status');
    }
    expect(member.signed.filter((message) => message.kind === 'newView')).toHaveLength(1);
  });

  it('lets a new leader that lacks a prepared batch send its NEW-VIEW once a peer supplies the batch', () => {
    const member = new Driver(1);
    const certificate = member.certificate('A');
    member.receive(member.viewChange(2, 1, [certificate])).receive(member.viewChange(3, 1, [certificate]));
    member.from(2, { kind: 'batch', view: 0 as View, sequence: 0 as Sequence, batch: member.batch('A') });
    expect(member.signed.filter((message) => message.kind === 'newView')).toHaveLength(1);
  });

  it("treats a leader's second, conflicting NEW-VIEW as proof of equivocation, even after the view has started", () => {
    const member = new Driver(3);
    const a = member.viewChange(1, 1),
      b = member.viewChange(2, 1),
      c = member.viewChange(0, 1);
    member.receive(a).receive(b);
    const own = member.signed.find((message) => message.kind === 'viewChange')!;
    member.receive(member.newView(1, [a, b, own], []));
    expect(member.replica.state().view).toBe(1);
    const second = member.newView(1, [a, b, c], []);
    expect(member.replica.admit(second)).toBeUndefined(); // otherwise the host would drop the second NEW-VIEW unverified
    member.takeEffects();
    expect(member.receive(second).takeEffects()).toContain('accuse 1');
  });
});

describe('the VIEW-CHANGEs listed in a NEW-VIEW', () => {
  it("do not count as a quorum if they are one message repeated under several members' names", () => {
    const member = new Driver(2);
    member.prePrepare('A').prepare(1, 'A').prepare(3, 'A').commit(0, 'A').commit(1, 'A');
    member.takeEffects();
    const hiding = member.viewChange(1, 1);
    member.receive(member.viewChange(3, 1)).receive(hiding);
    const named = [0, 1, 3].map((sender) => ({ ...hiding, sender: sender as MemberIndex }));
    member.receive(member.newView(1, named, []));
    expect(member.replica.state().view).toBe(0);
  });

  it('yield evidence of equivocation, without blocking the new view, if one conflicts with an earlier VIEW-CHANGE of its sender', () => {
    const member = new Driver(2);
    const first = member.viewChange(3, 1, [member.certificate('A')]);
    const second = member.viewChange(3, 1);
    const parts = [member.viewChange(0, 1), member.viewChange(1, 1), second];
    member.receive(first).receive(member.newView(1, parts, []));
    for (const part of parts) member.receive(part);
    expect(member.takeEffects().filter((text) => text.startsWith('accuse'))).toEqual(['accuse 3']);
    expect(member.replica.state().view).toBe(1);
  });
});
