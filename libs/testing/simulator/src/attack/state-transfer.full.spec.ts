import { envelopeOf, joinEnvelope } from '@concordat/consensus/testing';
import type { Sequence, Signed } from '@concordat/protocol';
import { is, LeftBehind, rejections } from './left-behind';

describe('a member that is far behind', () => {
  it('installs the snapshot of a stable checkpoint, fetches the later decisions, and votes again', () => {
    const cluster = new LeftBehind('pbft');
    cluster.crash(3);
    cluster.manyClients();
    cluster.sequences(50);
    cluster.restart(3);
    cluster.run(1500);
    const node = cluster.node(3);
    expect(node.installs).toHaveLength(1);
    expect(node.installs[0]).toMatchObject({ from: 1, envelopes: [] });
    expect(node.blocks[0]?.sequence).toBe(node.installs[0]!.sequence + 1);
    cluster.checkCaughtUp(3);
  });
});

describe('state transfer with faulty peers', () => {
  it('rejects a chunk that does not match the certified state, and stops asking its sender', () => {
    const cluster = LeftBehind.member3('pbft', true);
    let lies = 0;
    cluster.rewrite = (from, _to, message) => {
      if (from !== 1 || !is('chunk', message)) return message;
      lies++;
      return { ...message, bytes: message.bytes.map((byte) => byte ^ 1) };
    };
    cluster.restart(3);
    cluster.run(1500);
    // The member rejects only one invalid chunk from the Byzantine supplier, because it examines only the first invalid
    // response to a pending request.
    expect(rejections(cluster.node(3)).filter((text) => text.startsWith('1 '))).toContain('1 bad_chunk');
    expect(rejections(cluster.node(3)).filter((text) => text === '1 bad_chunk')).toHaveLength(1);
    expect(lies).toBeLessThanOrEqual(8);
    expect(cluster.node(3).installs).toHaveLength(1);
    cluster.checkCaughtUp(3);
  });

  it('completes although a peer reports false and changing sequence numbers', () => {
    const cluster = LeftBehind.member3('pbft', true);
    let claims = 0;
    cluster.rewrite = (from, _to, message) => {
      if (from !== 2 || !is('status', message)) return message;
      const sequence = (claims++ % 2 === 0 ? 1_000_000 : 1) as Sequence;
      return { ...message, sequence, stableSequence: sequence, oldestSequence: 1 as Sequence };
    };
    // The Byzantine member never sends the decisions or the state that it claims to have.
    cluster.filter = (from, _to, message) => from !== 2 || !['decided', 'snapshot', 'chunk'].includes(message.kind);
    cluster.restart(3);
    cluster.run(3000);
    expect(cluster.node(3).installs).toHaveLength(1);
    cluster.checkCaughtUp(3);
  });

  it('replaces a peer that stops sending, and keeps the chunks already received', () => {
    const cluster = LeftBehind.member3('pbft', true);
    const sent = new Map<number, number>();
    const indexes: number[] = [];
    cluster.filter = (from, _to, message) => {
      if (!is('chunk', message)) return true;
      const count = (sent.get(from) ?? 0) + 1;
      sent.set(from, count);
      // The first two suppliers stop after two chunks each, and only the third continues.
      if (from !== 2 && count > 2) return false;
      indexes.push(message.index);
      return true;
    };
    cluster.restart(3);
    cluster.run(3000);
    expect(cluster.node(3).installs).toHaveLength(1);
    expect(new Set(indexes).size).toBe(indexes.length);
    cluster.checkCaughtUp(3);
  });

  it('rejects snapshot offers and chunks that the receiving member did not request', () => {
    const cluster = LeftBehind.member3('pbft', true);
    const caught: Signed[] = [];
    cluster.filter = (_from, _to, message) => {
      if (is('chunk', message) || is('snapshot', message)) caught.push(message);
      return true;
    };
    cluster.restart(3);
    cluster.run(1500);
    expect(caught.length).toBeGreaterThan(3);
    cluster.node(3).work();
    const before = cluster.node(3).effects.length;
    cluster.useAdmit = false;
    for (const message of caught) cluster.inject(3, message);
    const after = cluster.node(3).effects.slice(before);
    expect(after.every((effect) => effect.kind === 'rejected' && effect.rejection.code === 'unsolicited')).toBe(true);
    expect(after).toHaveLength(caught.length);
  });
});

describe('state transfer while the cluster keeps deciding', () => {
  it('finishes downloading its current snapshot even if newer checkpoints become stable', () => {
    const cluster = LeftBehind.member3('pbft', true);
    let chunks = 0;
    let target: number | undefined;
    // Simulate a bad link, which loses every second chunk.
    cluster.filter = (_from, _to, message) => message.kind !== 'chunk' || chunks++ % 2 === 0;
    cluster.restart(3);
    for (let i = 0; i < 500 && target === undefined; i++)
      target = cluster.run(1).node(3).replica.state().snapshot?.sequence;
    expect(target).toBeGreaterThan(0);
    for (let i = 0; i < 30 && cluster.node(3).installs.length === 0; i++) cluster.sequences(5);
    expect(cluster.node(3).installs[0]?.sequence).toBe(target);
    expect(cluster.node(0).replica.state().stable).toBeGreaterThan(target!);
    cluster.filter = () => true;
    cluster.run(1500);
    cluster.checkCaughtUp(3);
  });

  it('switches to a newer snapshot if no peer still serves the one being downloaded', () => {
    const cluster = LeftBehind.member3('pbft', true);
    let first: number | undefined;
    cluster.filter = (_from, _to, message) => {
      if (is('snapshot', message)) first ??= message.sequence;
      return message.kind !== 'chunk' || message.sequence !== first;
    };
    cluster.restart(3);
    for (let i = 0; i < 10; i++) {
      cluster.sequences(3);
      cluster.run(400);
      cluster.pruneAll(0, 1, 2);
    }
    expect(cluster.node(3).installs.length).toBeGreaterThan(0);
    expect(cluster.node(3).installs[0]!.sequence).toBeGreaterThan(first!);
    cluster.checkCaughtUp(3);
  });
});

describe('state transfer', () => {
  it('executes no sequence twice when decisions arrive concurrently', () => {
    const cluster = new LeftBehind('pbft');
    cluster.crash(3);
    cluster.manyClients();
    cluster.sequences(50);
    const decided: Signed[] = [];
    cluster.filter = (_from, to, message) => {
      if (to === 3 && is('decided', message)) decided.push(message);
      return true;
    };
    cluster.restart(3);
    for (let i = 0; i < 60; i++) {
      cluster.run(10);
      for (const message of decided.splice(0)) cluster.inject(3, message);
      cluster.submit(i % 3, envelopeOf(`more ${String(i)}`, { expiresAt: cluster.now + 60_000 }));
    }
    cluster.run(1000);
    const executed = cluster.node(3).blocks.map((block) => block.sequence);
    expect(executed).toEqual([...new Set(executed)].sort((a, b) => a - b));
    for (const { from, sequence } of cluster.node(3).installs)
      expect(executed.filter((at) => at >= from && at <= sequence)).toEqual([]);
    cluster.checkCaughtUp(3);
  });

  it('starts again and completes after a crash in the middle', () => {
    const cluster = LeftBehind.member3('pbft', true);
    cluster.filter = (_from, _to, message) => !is('chunk', message) || message.index < 2;
    cluster.restart(3);
    cluster.run(1000);
    expect(cluster.node(3).replica.state().snapshot).toMatchObject({ chunks: 2 });
    cluster.crash(3);
    cluster.filter = () => true;
    cluster.restart(3);
    cluster.run(1500);
    expect(cluster.node(3).installs).toHaveLength(1);
    cluster.checkCaughtUp(3);
  });

  it('succeeds even if all peers are idle and have restarted after rotating their write-ahead logs', () => {
    const cluster = LeftBehind.member3('pbft', true);
    for (const index of [0, 1, 2]) {
      cluster.run(100);
      const node = cluster.node(index);
      const open = node.votes.filter(({ sequence }) => sequence > node.replica.state().stable);
      node.rotate();
      // A real log never deletes PBFT votes above the stable checkpoint.
      node.entries.push(...open.map((message) => ({ kind: 'vote' as const, message })));
      cluster.crash(index);
    }
    for (const index of [0, 1, 2, 3]) cluster.restart(index);
    cluster.run(2000);
    expect(cluster.node(3).installs).toHaveLength(1);
    cluster.checkCaughtUp(3);
  });

  it('works from a peer that itself received the state by transfer', () => {
    const cluster = LeftBehind.member3('pbft', true);
    cluster.restart(3);
    cluster.run(1500);
    expect(cluster.node(3).replica.state().oldest).toBe(cluster.node(3).installs[0]!.sequence + 1);
    cluster.crash(2);
    // The next checkpoint lacks the signature of member 2, from which that member would detect its lost log and stop.
    cluster.sequences(4);
    cluster.node(2).entries.length = 0;
    cluster.node(2).decisions.cutBehind(0);
    cluster.filter = (from, _to, message) => from === 3 || !['snapshot', 'chunk'].includes(message.kind);
    cluster.restart(2);
    cluster.run(2500);
    expect(cluster.node(2).installs).toHaveLength(1);
    cluster.checkCaughtUp(2);
  });
});

describe('state transfer across membership epochs', () => {
  it('takes at most 2 simulated seconds and bounded memory for a member that missed 50,000 decisions and two epochs', () => {
    const cluster = new LeftBehind('pbft', { pipelineDepth: 4 }, 2);
    cluster.crash(3);
    let client = 0;
    const many = (envelopes: number): void => {
      for (let i = 0; i < envelopes; i++)
        cluster.submit(i % 3, envelopeOf(`many ${String(client++)}`, { count: 100, expiresAt: cluster.now + 100_000 }));
      cluster.run(100);
    };
    for (let i = 0; i < 13; i++) many(20);
    cluster.submit(0, joinEnvelope(4, 0));
    cluster.run(500);
    for (let i = 0; i < 13; i++) many(20);
    cluster.submit(0, joinEnvelope(5, 1));
    cluster.run(500);
    cluster.pruneAll(0, 1, 2, 4, 5);
    expect(cluster.node(0).replica.state()).toMatchObject({ epoch: 2, totalDecided: 52_002 });
    cluster.restart(3);
    cluster.run(2000);
    expect(cluster.node(3).installs).toHaveLength(1);
    cluster.checkCaughtUp(3);
    const sizes = cluster.nodes.map((node) => node.replica.state().slots);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(2 * cluster.committee.table.windowSize);
  });
});
