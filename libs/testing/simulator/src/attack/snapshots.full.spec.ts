import { envelopeOf, joinEnvelope } from '@concordat/consensus/testing';
import { listedSignatures, type Authentic, type EngineName, type Sequence } from '@concordat/protocol';
import { is, isVote, LeftBehind } from './left-behind';

/**
 * How often the test tries a restart: after every effect with PBFT, and after every fourth effect with HotStuff. Fewer
 * HotStuff cases are enough, because the engines share most of the code under test.
 */
const STRIDE: Readonly<Record<EngineName, number>> = { pbft: 1, hotstuff: 4 };

describe.each<EngineName>(['pbft', 'hotstuff'])('with %s', (engine) => {
  describe('a slightly lagging member', () => {
    it('fetches the missed decisions instead of a snapshot as long as any peer still has them', () => {
      const cluster = new LeftBehind(engine);
      cluster.crash(3);
      cluster.sequences(30);
      cluster.pruneAll(0, 1);
      cluster.restart(3);
      cluster.run(1500);
      expect(cluster.node(3).installs).toEqual([]);
      expect(cluster.node(3).blocks[0]?.sequence).toBe(1);
      cluster.checkCaughtUp(3);
    });

    it('uses state transfer if all peers have pruned the decisions', () => {
      const cluster = new LeftBehind(engine);
      cluster.crash(3);
      cluster.sequences(6);
      cluster.untilDecided();
      cluster.pruneAll(0, 1, 2);
      const { stable } = cluster.node(0).replica.state();
      cluster.restart(3);
      cluster.run(1000);
      expect(stable).toBeGreaterThan(0);
      expect(cluster.node(3).installs).toMatchObject([{ from: 1, sequence: stable }]);
      cluster.checkCaughtUp(3);
    });
  });

  describe('state transfer with a Byzantine peer', () => {
    it('ignores an offered snapshot that lacks a quorum of signatures or differs from the signed state', () => {
      for (const lie of ['light', 'longer'] as const) {
        const cluster = LeftBehind.member3(engine, false);
        cluster.rewrite = (from, _to, message) => {
          if (from !== 1 || !is('snapshot', message)) return message;
          const { certificate, shape } = message;
          return lie === 'light'
            ? {
                ...message,
                certificate: { ...certificate, signatures: listedSignatures(certificate.signatures).slice(1) },
              }
            : { ...message, shape: { ...shape, bytes: shape.bytes + 1 } };
        };
        cluster.filter = (from, _to, message) => from === 1 || message.kind !== 'snapshot';
        cluster.restart(3);
        cluster.run(1500);
        expect(cluster.node(3).installs).toEqual([]);
        cluster.filter = () => true;
        cluster.run(1500);
        expect(cluster.node(3).installs).toHaveLength(1);
        cluster.checkCaughtUp(3);
      }
    });

    it('is not triggered by a false claim of a high sequence number', () => {
      const cluster = new LeftBehind(engine);
      cluster.crash(3);
      cluster.sequences(10);
      cluster.rewrite = (from, _to, message) =>
        from === 2 && is('status', message) ? { ...message, sequence: 1_000_000 as Sequence } : message;
      cluster.restart(3);
      cluster.run(1500);
      expect(cluster.node(3).installs).toEqual([]);
      cluster.checkCaughtUp(3);
    });
  });

  describe('state transfer', () => {
    it('never makes a member vote in an earlier view, even during a view change', () => {
      for (let at = 0; at < 60; at += 3 * STRIDE[engine]) {
        const cluster = LeftBehind.member3(engine, false);
        cluster.restart(3);
        // The leader crashes while member 3 catches up, at a different moment in each iteration.
        cluster.run(90 + at);
        cluster.submit(1, envelopeOf('waits', { expiresAt: cluster.now + 60_000 }));
        cluster.crash(0);
        cluster.run(4000);
        const { promisedView, view } = cluster.node(3).replica.state();
        expect([at, promisedView >= 1, view]).toEqual([at, true, cluster.node(1).replica.state().view]);
        const views = cluster
          .node(3)
          .votes.filter(isVote)
          .map((vote) => vote.view);
        expect([at, views]).toEqual([at, [...views].sort((a, b) => a - b)]);
        expect([at, cluster.node(3).installs.length]).toEqual([at, 1]);
        expect([at, cluster.node(3).replica.state().totalDecided]).toEqual([
          at,
          cluster.node(1).replica.state().totalDecided,
        ]);
        cluster.restart(0);
        cluster.run(1500);
        cluster.checkCaughtUp(3);
      }
    });

    it('leaves no request pending at the receiving member, whether or not the transferred state already includes the request', () => {
      const cluster = LeftBehind.member3(engine, false);
      const [known] = cluster.node(0).blocks.flatMap(({ batch }) => batch?.envelopes ?? []);
      cluster.filter = (from, to) => from !== 3 && to !== 3;
      cluster.restart(3);
      cluster.submit(3, known as Authentic);
      cluster.submit(3, envelopeOf('fresh', { expiresAt: cluster.now + 60_000 }));
      cluster.run(50);
      cluster.filter = () => true;
      cluster.run(2500);
      expect(cluster.node(3).installs.flatMap(({ envelopes }) => envelopes.map(({ id }) => id))).toEqual([known?.id]);
      expect(cluster.node(3).replica.state().poolEnvelopes).toBe(0);
      cluster.checkCaughtUp(3);
    });

    it('completes after a crash at any step of installing the state', () => {
      for (let at = 0; at < 40; at += STRIDE[engine]) {
        const cluster = LeftBehind.member3(engine, false);
        cluster.restart(3);
        let steps = 0;
        let begun = false;
        cluster.node(3).crashBefore = (effect) => {
          begun ||= effect.kind === 'installed';
          return begun && steps++ === at;
        };
        cluster.run(1200);
        cluster.node(3).crashBefore = undefined;
        if (!cluster.node(3).isUp) cluster.restart(3);
        cluster.run(1500);
        expect([at, cluster.states().size]).toEqual([at, 1]);
        cluster.checkCaughtUp(3);
      }
    });
  });

  describe('state transfer across membership epochs', () => {
    /** Returns a swarm in which member 3 has missed two epochs, during which nodes 4 and 5 joined. */
    function twoEpochsBehind(after = 20): LeftBehind {
      const cluster = new LeftBehind(engine, {}, 2);
      cluster.crash(3);
      for (const [index, epoch] of [
        [4, 0],
        [5, 1],
      ] as const) {
        cluster.submit(0, joinEnvelope(index, epoch));
        cluster.run(1000);
        cluster.sequences(6);
      }
      cluster.sequences(after);
      cluster.run(300);
      expect(cluster.node(0).replica.state().epoch).toBe(2);
      return cluster;
    }

    it('lets a member vote again after it missed two epochs whose logs its peers have pruned', () => {
      const cluster = twoEpochsBehind();
      cluster.pruneAll(0, 1, 2, 4, 5);
      cluster.restart(3);
      cluster.run(3000);
      expect(cluster.node(3).replica.state()).toMatchObject({ epoch: 2, votes: true });
      expect(cluster.node(3).installs).toHaveLength(1);
      expect(cluster.node(3).records.filter((record) => record.kind === 'epoch')).toHaveLength(2);
      cluster.checkCaughtUp(3);
      cluster.crash(3);
      cluster.restart(3);
      cluster.run(500);
      expect(cluster.node(3).replica.state().epoch).toBe(2);
      cluster.checkCaughtUp(3);
    });

    it('installs the state from the start of the current epoch if that epoch has no stable checkpoint of its own yet', () => {
      const cluster = new LeftBehind(engine, {}, 1);
      cluster.crash(3);
      cluster.submit(0, joinEnvelope(4, 0));
      cluster.run(1000);
      cluster.pruneAll(0, 1, 2, 4);
      const base = cluster.node(0).committee.table.baseSequence;
      expect(cluster.node(0).replica.state()).toMatchObject({ epoch: 1, stable: base });
      cluster.restart(3);
      cluster.run(3000);
      expect(cluster.node(3).installs).toMatchObject([{ from: 1, sequence: base }]);
      cluster.checkCaughtUp(3);
    });

    it('lets a new non-voting node catch up and then become a member', () => {
      const cluster = new LeftBehind(engine, {}, 1);
      cluster.crash(4);
      cluster.sequences(30);
      cluster.pruneAll(0, 1, 2, 3);
      cluster.restart(4);
      cluster.run(3000);
      expect(cluster.node(4).installs).toHaveLength(1);
      cluster.submit(0, joinEnvelope(4, 0));
      cluster.run(1500);
      expect(cluster.node(4).replica.state()).toMatchObject({ epoch: 1, votes: true });
      cluster.checkCaughtUp(4);
    });

    it('reaches the newest epoch after a crash at any step of installing the state', () => {
      for (let at = 0; at < 24; at += STRIDE[engine]) {
        const cluster = twoEpochsBehind(6);
        cluster.pruneAll(0, 1, 2, 4, 5);
        cluster.restart(3);
        let steps = 0;
        let begun = false;
        cluster.node(3).crashBefore = (effect) => {
          begun ||= effect.kind === 'installed';
          return begun && steps++ === at;
        };
        cluster.run(2500);
        cluster.node(3).crashBefore = undefined;
        if (!cluster.node(3).isUp) cluster.restart(3);
        cluster.run(2500);
        expect([at, cluster.node(3).replica.state().epoch]).toEqual([at, 2]);
        cluster.checkCaughtUp(3);
      }
    });
  });
});
