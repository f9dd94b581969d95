import type { DurableRecord, Effect } from '@concordat/consensus';
import { envelopeOf } from '@concordat/consensus/testing';
import { Cluster } from './cluster';

const persists =
  (kind: DurableRecord['kind']) =>
  (effect: Effect): boolean =>
    effect.kind === 'persist' && effect.record.kind === kind;
const votes =
  (kind: string, sequence?: number) =>
  (effect: Effect): boolean =>
    effect.kind === 'vote' &&
    effect.draft.kind === kind &&
    (sequence === undefined || effect.draft.sequence === sequence);

describe('PBFT crash recovery', () => {
  it('keeps agreement even if new leaders crash just before storing the stable checkpoint on which their NEW-VIEW is based', () => {
    const swarm = new Cluster(4);
    // Member 1 is disconnected, and CHECKPOINTs reach only member 0.
    swarm.filter = (from, to, message) => from !== 1 && to !== 1 && (message.kind !== 'checkpoint' || to === 0);
    swarm.run(50);
    for (const name of ['a', 'b', 'c', 'd']) {
      swarm.submit(0, envelopeOf(name, { expiresAt: 100_000 }));
      swarm.run(20);
    }
    swarm.run(300);
    expect(swarm.executed()).toEqual([4, 0, 4, 4]);
    expect(swarm.nodes.map((node) => node.replica.state().stable)).toEqual([4, 0, 0, 0]);
    // Start a view change. Drop every message from member 0 except its VIEW-CHANGE. Also drop member 3's VIEW-CHANGE on
    // its way to member 1.
    swarm.filter = (from, to, message) =>
      message.kind !== 'checkpoint' &&
      message.kind !== 'decided' &&
      message.kind !== 'commit' &&
      (from !== 0 || message.kind === 'viewChange') &&
      !(to === 1 && message.kind === 'viewChange' && message.sender === 3);
    for (const index of [1, 2, 3]) swarm.node(index).crashBefore = persists('stable'); // simulates a power loss
    swarm.submit(2, envelopeOf('e', { expiresAt: 100_000 }));
    // The members are set to crash when they store the checkpoint. The leaders of views 1 and 2 store the checkpoint
    // before they send their NEW-VIEW, so neither NEW-VIEW is sent.
    for (let i = 0; i < 10_000 && [1, 2].some((index) => swarm.node(index).isUp); i++) swarm.run(1);
    expect(swarm.nodes.map((node) => node.isUp)).toEqual([true, false, false, true]);
    for (const index of [0, 3]) swarm.crash(index);
    for (const index of [1, 2, 3]) swarm.restart(index);
    swarm.filter = () => true;
    swarm.submit(1, envelopeOf('f', { expiresAt: 100_000 }));
    swarm.run(100);
    swarm.checkAgreement();
  });

  it('makes progress if all members twice crash between storing a state and sending CHECKPOINT', () => {
    const swarm = new Cluster(4);
    swarm.run(50);
    const order = (from: number, to: number): void => {
      for (let i = from; i <= to; i++) {
        swarm.submit(0, envelopeOf(`c${String(i)}`, { expiresAt: 100_000 }));
        swarm.run(20);
      }
    };
    for (const at of [4, 8]) {
      for (const node of swarm.nodes) node.crashBefore = votes('checkpoint', at);
      order(at - 3, at);
      swarm.run(20);
      expect(swarm.nodes.map((node) => node.isUp)).toEqual([false, false, false, false]);
      for (const node of swarm.nodes) swarm.restart(node.index);
      swarm.run(300);
      expect(swarm.executed()).toEqual([at, at, at, at]);
    }
    order(9, 9);
    swarm.run(30_000);
    expect(Math.max(...swarm.executed())).toBeGreaterThan(8);
  });

  it('decides in the same view if all members crash between preparing and sending COMMIT', () => {
    const swarm = new Cluster(4);
    swarm.run(50);
    for (const node of swarm.nodes) node.crashBefore = votes('commit');
    swarm.submit(0, envelopeOf('alice', { expiresAt: 100_000 }));
    swarm.run(20);
    expect(swarm.nodes.map((node) => node.isUp)).toEqual([false, false, false, false]);
    for (const node of swarm.nodes) swarm.restart(node.index);
    swarm.run(20_000);
    expect(swarm.executed()).toEqual([1, 1, 1, 1]);
    expect(swarm.views()).toEqual(['0/0', '0/0', '0/0', '0/0']);
  });

  it("can rely on a member's own CHECKPOINT for the stable checkpoint surviving write-ahead log rotation", () => {
    const swarm = new Cluster(4);
    swarm.run(50);
    for (let i = 1; i <= 4; i++) {
      swarm.submit(0, envelopeOf(`c${String(i)}`, { expiresAt: 100_000 }));
      swarm.run(20);
    }
    const { replica } = swarm.node(2);
    expect(replica.state().stable).toBe(4);
    expect(replica.base().votes.map((vote) => vote.kind)).toContain('checkpoint');
  });

  it('keeps a restarted leader from proposing at or below the checkpoint of its NEW-VIEW', () => {
    const swarm = new Cluster(4);
    swarm.filter = (from, to, message) => from !== 1 && to !== 1 && (message.kind !== 'checkpoint' || to === 0);
    swarm.run(50);
    for (const name of ['a', 'b', 'c', 'd']) {
      swarm.submit(0, envelopeOf(name, { expiresAt: 100_000 }));
      swarm.run(20);
    }
    swarm.filter = (from, to, message) =>
      message.kind !== 'checkpoint' &&
      message.kind !== 'decided' &&
      message.kind !== 'commit' &&
      (from !== 0 || message.kind === 'viewChange') &&
      !(to === 1 && message.kind === 'viewChange' && message.sender === 3);
    swarm.node(1).crashBefore = persists('newView');
    swarm.submit(2, envelopeOf('e', { expiresAt: 100_000 }));
    for (let i = 0; i < 3000 && swarm.node(1).isUp; i++) swarm.run(1);
    expect(swarm.node(1).isUp).toBe(false);
    swarm.restart(1);
    swarm.submit(1, envelopeOf('f', { expiresAt: 100_000 }));
    swarm.run(5);
    const proposed = swarm
      .node(1)
      .votes.filter((vote) => vote.kind === 'prePrepare')
      .map((vote) => vote.sequence);
    expect(Math.min(...proposed, 99)).toBeGreaterThan(4);
  });

  it('loses no decision when all members crash, even if they had rotated their write-ahead logs before the latest checkpoint was stable', () => {
    const swarm = new Cluster(4);
    swarm.run(50);
    const order = (count: number): void => {
      for (let i = 0; i < count; i++) {
        swarm.submit(0, envelopeOf(`c${String(clients++)}`, { expiresAt: 100_000 }));
        swarm.run(20);
      }
    };
    let clients = 0;
    order(4);
    swarm.filter = (_from, _to, message) => message.kind !== 'checkpoint';
    order(4);
    for (const { index } of swarm.nodes) swarm.node(index).rotate();
    swarm.filter = () => true;
    swarm.run(300);
    expect(swarm.nodes.map((node) => node.replica.state().stable)).toEqual([8, 8, 8, 8]);
    for (const { index } of swarm.nodes) swarm.prune(index);
    for (const { index } of swarm.nodes) swarm.crash(index);
    for (const { index } of swarm.nodes) swarm.restart(index);
    expect(swarm.executed()).toEqual([8, 8, 8, 8]);
    order(1);
    expect(swarm.executed()).toEqual([9, 9, 9, 9]);
  });
});
