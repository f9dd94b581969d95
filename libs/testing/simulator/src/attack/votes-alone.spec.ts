import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import {
  createBatch,
  portableHash,
  type LastVote,
  type Millis,
  type PreparedCertificate,
  type Sequence,
  type View,
} from '@concordat/protocol';
import { Cluster } from './cluster';

const HOUR_MS = 3_600_000;
const HONEST = [1, 2, 3];
const swarmOf = (protocol: number, dead: number[] = []): Cluster =>
  new Cluster(4, { committee: testCommittee(4, { protocol }), dead }).run(50);

/**
 * Returns a swarm whose Byzantine member 0 proposes batches for sequences 1, 2 and 3. The proposal for sequence k is
 * sent to all members except member k. `names` selects what member 0's VIEW-CHANGEs report about the batches: nothing,
 * its votes, or prepared certificates. Member 0 never sends a batch to a member that lacks it.
 */
function withheld(protocol: number, names: 'nothing' | 'votes' | 'certificates'): Cluster {
  const swarm = swarmOf(protocol, [0]);
  if (names !== 'certificates') swarm.filter = (_from, _to, { kind }) => kind !== 'prepare';
  const proposals = HONEST.map((sequence) => {
    const batch = createBatch(portableHash, swarm.now as Millis, [
      envelopeOf(`client ${String(sequence)}`, { expiresAt: 100_000 }),
    ]);
    const slot = { view: 0 as View, sequence: sequence as Sequence, digest: batch.digest };
    const proposal = swarm.signAs(0, { kind: 'prePrepare', ...slot, batch });
    for (const to of HONEST) if (to !== sequence) swarm.inject(to, proposal);
    return { slot, proposal };
  });
  swarm.run(5);
  const votes: LastVote[] = proposals.map(({ slot }) => slot);
  const prepared: PreparedCertificate[] = proposals.map(({ slot, proposal }) => ({
    ...slot,
    leaderSignature: proposal.signature,
    signatures: HONEST.flatMap((index) => swarm.node(index).signed)
      .filter(({ kind, sequence }) => kind === 'prepare' && sequence === slot.sequence)
      .map(({ sender, signature }) => ({ sender, signature })),
  }));
  const named = names === 'certificates' ? { prepared } : { prepared: [], ...(names === 'votes' ? { votes } : {}) };
  let told = 0;
  for (let ms = 0; ms < 20_000 && HONEST.some((index) => swarm.node(index).blocks.length === 0); ms++) {
    // Member 0 requests each view as soon as another member does.
    const view = Math.max(1, ...HONEST.map((index) => swarm.node(index).replica.state().promisedView)) as View;
    if (view > told) {
      const message = swarm.signAs(0, {
        kind: 'viewChange',
        view,
        sequence: 0 as Sequence,
        stable: undefined,
        ...named,
      });
      for (const to of HONEST) swarm.inject(to, message);
      told = view;
    }
    // From here on, no message is lost.
    swarm.filter = () => true;
    swarm.run(1);
  }
  return swarm;
}

describe('a PBFT view change', () => {
  it.each([
    [2, 'nothing'],
    [2, 'votes'],
    [1, 'certificates'],
  ] as const)(
    'restores progress even if a Byzantine member withholds the contents of batches (protocol version %i, its VIEW-CHANGE lists %s)',
    (protocol, names) => {
      const swarm = withheld(protocol, names);
      const asked = swarm.nodes.flatMap(({ effects }) =>
        effects.flatMap((effect) =>
          effect.kind === 'send' && effect.draft.kind === 'fetch' && effect.draft.batches.length > 0 ? effect.to : [],
        ),
      );
      const seen = { views: swarm.views(), askedForBatches: [...new Set(asked)], executed: swarm.executed().slice(1) };
      expect(Math.min(...seen.executed) > 0 ? 'goes on' : seen).toBe('goes on');
    },
  );

  it.each([1, 2])(
    'rebuilds a decision from stored votes after a power loss erased it at every member (protocol version %i)',
    (protocol) => {
      const swarm = swarmOf(protocol);
      swarm.submit(1, envelopeOf('alice', { expiresAt: 100_000 }));
      swarm.run(50);
      expect(swarm.executed()).toEqual([1, 1, 1, 1]);
      for (const node of swarm.nodes) {
        node.crash();
        // Votes are durable, but decisions are flushed only at checkpoints, so the crash loses the decisions.
        node.decisions.cutBehind(0);
      }
      for (const index of HONEST) swarm.restart(index);
      swarm.run(3000);
      const idle = swarm.executed().slice(1);
      swarm.submit(1, envelopeOf('bob', { expiresAt: 100_000 }));
      swarm.run(3000);
      swarm.checkAgreement();
      expect({ idle, later: swarm.executed().slice(1) }).toEqual({ idle: [1, 1, 1], later: [2, 2, 2] });
    },
  );

  it.each([1, 2])(
    "does not advance the cluster's agreed time to a future timestamp that half of the members rejected (protocol version %i)",
    (protocol) => {
      const swarm = swarmOf(protocol);
      // The clocks of members 0 and 1 are an hour ahead while the proposal is made and received. All members are honest.
      swarm.clocksAheadMs = HOUR_MS;
      swarm.submit(0, envelopeOf('alice', { expiresAt: swarm.now + HOUR_MS + 10_000 }));
      swarm.node(0).work();
      const proposal = swarm.node(0).signed.find(({ kind }) => kind === 'prePrepare');
      if (proposal === undefined) throw new Error('nothing is proposed');
      swarm.inject(1, proposal);
      swarm.clocksAheadMs = 0;
      swarm.run(10_000);
      expect(swarm.views()).not.toContain('0/0');
      expect(swarm.node(3).replica.state().logTime).toBeLessThan(HOUR_MS);
      expect(swarm.executed()).toEqual([1, 1, 1, 1]);
    },
  );

  it('preserves a decided batch even if all clocks were set back an hour after the decision', () => {
    const swarm = swarmOf(2);
    swarm.clocksAheadMs = HOUR_MS;
    swarm.filter = (_from, to, { kind }) => kind !== 'prepare' || to === 0;
    swarm.submit(0, envelopeOf('alice', { expiresAt: swarm.now + HOUR_MS + 10_000 }));
    expect(swarm.run(10).executed()).toEqual([1, 0, 0, 0]);
    swarm.crash(0);
    swarm.clocksAheadMs = 0;
    swarm.filter = (_from, _to, { kind, view }) => kind !== 'prepare' || view > 0;
    expect(swarm.run(3000).executed()).toEqual([1, 1, 1, 1]);
    swarm.checkAgreement();
  });
});
