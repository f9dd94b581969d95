import { type EngineName, type Sequence, type Signed, type View } from '@concordat/protocol';
import { NOTHING_RECOVERED, type Recovered } from '../replica';
import { Driver, testCommittee, testLedger } from '../testing';
import { contentOf, statusAt } from '../testing/checkpoint-messages';

const signedAt = ({ signed }: Driver): number[] =>
  signed.filter(({ kind }) => kind === 'checkpoint').map(({ sequence }) => sequence);

describe.each<EngineName>(['pbft', 'hotstuff'])(
  'a member whose new build computes another state, with %s',
  (engine) => {
    const committee = testCommittee(4, { engine });

    /** Returns the checkpoint that this build computes after a sequence. */
    function checkpointAt(sequence: number) {
      const ledger = testLedger(committee);
      while (ledger.executed < sequence) ledger.execute((ledger.executed + 1) as Sequence, undefined);
      const { content, tree } = ledger.checkpoint();
      const certificate = { sequence: ledger.executed, content, signatures: [] };
      return { tree, certificate, state: { sequence: ledger.executed, bytes: tree.state } };
    }

    /** Returns the CHECKPOINT that the earlier build signed. */
    const earlierAt = (sequence: number): Signed =>
      new Driver(1, { committee }).signAs(1, {
        kind: 'checkpoint',
        sequence: sequence as Sequence,
        content: contentOf('b'),
      });

    const restarted = (recovered: Partial<Recovered>): Driver =>
      new Driver(1, { committee, recovered: { ...NOTHING_RECOVERED, ...recovered } }).start();

    /** Lets the member request a state, and delivers the certified state after `sequence`. */
    function transfer(member: Driver, sequence: number): void {
      const { tree, certificate } = checkpointAt(sequence);
      const place = { view: 0 as View, sequence: certificate.sequence };
      const peers = [0, 2, 3];
      for (const peer of peers) member.from(peer, statusAt(20, { oldestSequence: 20 as Sequence }));
      for (let tick = 0; tick < 4; tick++) member.timer('status');
      for (const peer of peers) member.from(peer, { kind: 'snapshot', ...place, certificate, shape: tree.shape });
      for (const peer of peers)
        member.from(peer, { kind: 'chunk', ...place, index: 0, bytes: tree.chunk(0), path: tree.path(0) });
    }

    it('signs a CHECKPOINT after a restart only if it had signed none for that sequence', () => {
      const { state } = checkpointAt(4);
      expect(signedAt(restarted({ state }))).toEqual([4]);
      expect(signedAt(restarted({ state, votes: [earlierAt(4)] }))).toEqual([]);
    });

    it('resends the CHECKPOINT of the earlier build, and counts itself on that side', () => {
      const { state, certificate } = checkpointAt(4);
      const earlier = earlierAt(4);
      const member = restarted({ state, votes: [earlier] });
      const status = member.signAs(0, statusAt(4));
      const effects = member.replica.step({ kind: 'message', message: status as never, ...member.moment });
      expect(effects).toContainEqual({ kind: 'forward', to: 0, message: earlier });
      member.from(0, { kind: 'checkpoint', sequence: state.sequence, content: certificate.content });
      expect(member.replica.state().split?.sides).toEqual([[0], [1]]);
    });

    it('does not go back to a transferred state, from which it would compute its CHECKPOINTs again', () => {
      const member = restarted({ state: checkpointAt(8).state, votes: [earlierAt(4), earlierAt(8)] });
      for (const sequence of [4, 8]) transfer(member, sequence);
      expect(member.replica.state().executed).toBe(8);
      expect(member.records).toEqual([]);
      expect(signedAt(member)).toEqual([]);
    });

    it('signs no second CHECKPOINT after it has installed a later state, and restarted', () => {
      const votes = [earlierAt(4), earlierAt(8)];
      const member = restarted({ state: checkpointAt(8).state, votes });
      transfer(member, 12);
      expect(member.replica.state()).toMatchObject({ executed: 12, stable: 12 });
      expect(signedAt(member)).toEqual([]);
      const { state, certificate: stable } = checkpointAt(12);
      expect(signedAt(restarted({ state, stable, votes }))).toEqual([12]);
      expect(signedAt(restarted({ state, stable, votes: [...votes, earlierAt(12)] }))).toEqual([]);
    });
  },
);
