import type { DurableRecord, Effect, ReplicaConfig } from '@concordat/consensus';
import { envelopeOf, testCommittee, joinEnvelope, OPERATOR } from '@concordat/consensus/testing';
import type { Signed, View } from '@concordat/protocol';
import { Cluster } from './cluster';

const swarmOf = (n: number, config: Partial<ReplicaConfig> = {}, observers = 0): Cluster =>
  new Cluster(n, { committee: testCommittee(n, { engine: 'hotstuff', operators: [OPERATOR] }), config, observers });

let clients = 0;
const submit = (swarm: Cluster, to: number): void =>
  swarm.submit(to, envelopeOf(`client ${String(clients++)}`, { expiresAt: swarm.now + 100_000 }));

const decided = (swarm: Cluster): number[] => swarm.nodes.map((node) => node.replica.state().totalDecided);

/** Submits a request to a member, and returns the milliseconds until that member has decided it. */
function latency(swarm: Cluster, to: number): number {
  const before = decided(swarm)[to] ?? 0;
  const start = swarm.now;
  submit(swarm, to);
  while ((decided(swarm)[to] ?? 0) === before && swarm.now < start + 10_000) swarm.run(1);
  return swarm.now - start;
}

/**
 * Heals the network, and expects that all members decide a request from each member, with no equivocation and no
 * accusation.
 */
function expectWell(swarm: Cluster): void {
  swarm.filter = () => true;
  swarm.delay = () => 1;
  for (const node of swarm.nodes) if (!node.isUp) swarm.restart(node.index);
  swarm.run(5000);
  const before = Math.max(...decided(swarm));
  for (const node of swarm.nodes) submit(swarm, node.index);
  swarm.run(3000);
  expect(new Set(decided(swarm)).size).toBe(1);
  expect(decided(swarm)[0]).toBeGreaterThanOrEqual(before + swarm.nodes.length);
  swarm.checkAgreement();
  swarm.checkPromises();
  expect(swarm.nodes.flatMap((node) => node.accused)).toEqual([]);
}

describe('HotStuff with crashed members', () => {
  it.each([0, 1, 2, 3])('decides each request within a second while member %i of four is down', (down) => {
    const swarm = swarmOf(4);
    swarm.run(300);
    for (let i = 0; i < 4; i++) expect(latency(swarm, i)).toBeLessThan(20);
    swarm.crash(down);
    for (let i = 0; i < 4; i++) expect(latency(swarm, (down + 1 + (i % 3)) % 4)).toBeLessThan(1000);
    // After the crashed member has been silent for a while, the other members stop waiting for it in the views that it
    // should lead.
    swarm.run(400);
    for (let i = 0; i < 16; i++) expect(latency(swarm, (down + 1 + (i % 3)) % 4)).toBeLessThan(250);
    expectWell(swarm);
  });

  it('keeps deciding while two consecutive leaders of seven members are down', () => {
    const swarm = swarmOf(7);
    swarm.run(300);
    swarm.crash(2);
    swarm.crash(3);
    for (let i = 0; i < 12; i++) expect(latency(swarm, [0, 1, 4, 5, 6][i % 5]!)).toBeLessThan(5000);
    expectWell(swarm);
  });
});

describe('power loss of all HotStuff members', () => {
  const persists =
    (kind: DurableRecord['kind']) =>
    (effect: Effect): boolean =>
      effect.kind === 'persist' && effect.record.kind === kind;
  const votes =
    (kind: string) =>
    (effect: Effect): boolean =>
      effect.kind === 'vote' && effect.draft.kind === kind;
  const moments: readonly [string, (effect: Effect) => boolean][] = [
    ['storing a proposal', persists('proposal')],
    ['storing the locked block', persists('lock')],
    ['a vote', votes('vote')],
    ['proposing', votes('proposal')],
    ['sending a TIMEOUT', votes('timeout')],
    ['a checkpoint', votes('checkpoint')],
    ['storing a state', persists('state')],
    ['a decision', (effect) => effect.kind === 'commit'],
  ];
  it.each(moments)('just before %s loses no decision and does not stop progress', (_, before) => {
    for (let nth = 0; nth < 6; nth++) {
      const swarm = swarmOf(4);
      swarm.run(300);
      for (const node of swarm.nodes) {
        let left = nth;
        node.crashBefore = (effect) => before(effect) && left-- <= 0;
      }
      for (let i = 0; i < 8; i++) {
        const up = swarm.nodes.find((node) => node.isUp);
        if (up !== undefined) submit(swarm, up.index);
        swarm.run(40);
      }
      for (const node of swarm.nodes) {
        node.crashBefore = undefined;
        if (node.isUp) swarm.crash(node.index);
      }
      const blocks = swarm.nodes.map((node) => node.blocks.length);
      for (const node of swarm.nodes) {
        if (nth % 2 === 1) node.rotate();
        swarm.restart(node.index);
      }
      expectWell(swarm);
      expect(swarm.nodes.every((node, index) => node.blocks.length >= blocks[index]!)).toBe(true);
    }
  });
});

it('HotStuff decides without waiting for a timeout after all members restart with a torn write in their write-ahead logs', () => {
  const swarm = swarmOf(4);
  swarm.run(300);
  for (let i = 0; i < 5; i++) latency(swarm, i % 4);
  for (let i = 0; i < 4; i++) {
    for (const node of swarm.nodes) swarm.crash(node.index);
    for (const node of swarm.nodes) swarm.restart(node.index, true);
    // The request is decided quickly after the restart. If too few members are allowed to vote in the current view, the
    // members leave that view without waiting for its timeout.
    expect(latency(swarm, i)).toBeLessThan(100);
  }
  expectWell(swarm);
});

describe('a HotStuff leader that crashes after sending a block but before storing it', () => {
  /** Crashes the leader just before it votes, and discards the record of its block. */
  const loseBlock = (swarm: Cluster, index: number): void => {
    const node = swarm.node(index);
    node.crashBefore = (effect) => {
      const ends = effect.kind === 'vote' && effect.draft.kind === 'vote' && node.votes.at(-1)?.kind === 'proposal';
      if (ends)
        node.entries.splice(
          node.entries.findLastIndex(({ kind }) => kind === 'vote'),
          1,
        );
      return ends;
    };
  };

  it('recovers the block from its peers, and decides while another member is down', () => {
    const swarm = swarmOf(4);
    swarm.run(300);
    const last = [1, 2, 3].find((view) => swarm.committee.leaderOf((view + 1) as View) === 1);
    // Member 0 leads two consecutive views. Make it lose the record of its second block. The votes for that block go to
    // member 1, which certifies the block and extends it.
    swarm.filter = (from, _to, { kind, view }) => {
      if (from === 0 && kind === 'proposal' && view === last) loseBlock(swarm, 0);
      return true;
    };
    submit(swarm, 0);
    for (let i = 0; i < 100 && !swarm.node(3).votes.some(({ view }) => view === last); i++) swarm.run(1);
    expect(swarm.node(0).isUp).toBe(false);
    swarm.crash(3);
    swarm.filter = () => true;
    swarm.restart(0);
    submit(swarm, 0);
    swarm.run(5000);
    const running = swarm.nodes.filter(({ isUp }) => isUp);
    expect(running.map(({ replica }) => replica.state().totalDecided)).toEqual([2, 2, 2]);
    swarm.checkPromises();
  });

  it.each([1, 4])('never equivocates or stops progress, even after many such crashes (n = %i)', (n) => {
    const swarm = swarmOf(n);
    swarm.run(300);
    let lost = 0;
    for (let i = 0; i < 30; i++) {
      for (const { index } of swarm.nodes) loseBlock(swarm, index);
      submit(swarm, i % n);
      swarm.run(40);
      for (const { index, isUp } of swarm.nodes) {
        if (isUp) continue;
        lost++;
        swarm.restart(index);
        if (i % 3 > 0) continue;
        // The member starts a new log file, and crashes again before it does anything else.
        swarm.node(index).rotate();
        swarm.crash(index);
        swarm.restart(index);
      }
    }
    expect(lost).toBeGreaterThan(5);
    for (const node of swarm.nodes) node.crashBefore = undefined;
    expectWell(swarm);
  });
});

describe('HotStuff with selective message loss', () => {
  it('keeps agreement when every third proposal is hidden from the next leader', () => {
    const swarm = swarmOf(4);
    swarm.run(300);
    // In every third view, the proposal and the certificate that it carries do not reach the member that leads next.
    const blind = ({ view }: Signed): number => Math.floor((view + 2) / 2) % 4;
    swarm.filter = (_, to, message) => message.kind !== 'proposal' || message.view % 3 !== 0 || to !== blind(message);
    for (let i = 0; i < 30; i++) {
      submit(swarm, i % 4);
      swarm.run(120);
    }
    swarm.checkAgreement();
    expectWell(swarm);
  });

  it('keeps agreement when every second proposal reaches only one member', () => {
    const swarm = swarmOf(4);
    swarm.run(300);
    swarm.filter = (from, to, message) =>
      !(message.kind === 'proposal' && message.sender === from && message.view % 2 === 0) || to === (from + 2) % 4;
    for (let i = 0; i < 30; i++) {
      submit(swarm, i % 4);
      swarm.run(150);
    }
    swarm.checkAgreement();
    expectWell(swarm);
  });

  it('keeps agreement when members are disconnected in turn over eleven views', () => {
    const swarm = swarmOf(4);
    swarm.run(300);
    // For each view, the member that is disconnected in that view. Three certified blocks decide a batch only if their
    // views are consecutive. Without that condition, this sequence of faults would make members disagree.
    const alone = [undefined, undefined, undefined, undefined, 1, 1, 2, 2, 1, 1, 1];
    const first = swarm.node(0).replica.state().view;
    swarm.filter = (from, to, { kind, view }) => {
      const cut = alone[view - first];
      return kind === 'status' || kind === 'requests' || cut === undefined || (from !== cut && to !== cut);
    };
    for (let i = 0; i < 40; i++) {
      submit(swarm, i % 4);
      swarm.run(100);
    }
    swarm.checkAgreement();
    expectWell(swarm);
  });
});

describe('HotStuff with clocks that run at different speeds', () => {
  it.each([0.25, 0.5, 2, 4])("keeps deciding when one member's timeouts last %d times as long", (speed) => {
    const swarm = swarmOf(4);
    swarm.slowness = (index) => (index === 2 ? speed : 1);
    swarm.run(300);
    for (let i = 0; i < 10; i++) expect(latency(swarm, i % 4)).toBeLessThan(1000);
    swarm.crash(0);
    for (let i = 0; i < 10; i++) expect(latency(swarm, 1 + (i % 3))).toBeLessThan(4000);
    expectWell(swarm);
  });
});

describe('adding a node to an idle HotStuff cluster', () => {
  it('ends the current membership epoch exactly at its agreed last sequence number, and lets the node vote in the next epoch', () => {
    const swarm = swarmOf(4, {}, 1);
    swarm.run(300);
    swarm.submit(1, joinEnvelope(4));
    swarm.run(1500);
    expect(swarm.nodes.map((node) => node.replica.state().epoch)).toEqual([1, 1, 1, 1, 1]);
    const { baseSequence } = swarm.node(0).committee.table;
    for (const node of swarm.nodes)
      for (const block of node.blocks.filter(({ sequence }) => sequence <= baseSequence))
        expect(block.certificate.sequence).toBe(block.sequence);
    expect(Math.max(...swarm.executed())).toBe(baseSequence);
    submit(swarm, 4);
    swarm.run(300);
    expect(new Set(decided(swarm))).toEqual(new Set([2]));
    expect(swarm.node(4).votes.some(({ kind, epoch }) => kind === 'vote' && epoch === 1)).toBe(true);
    expectWell(swarm);
  });
});
