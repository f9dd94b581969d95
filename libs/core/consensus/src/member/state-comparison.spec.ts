import { Committee, type EngineName, OBSERVER, portableHash, type Sequence } from '@concordat/protocol';
import { NOTHING_RECOVERED } from '../replica';
import { Driver, testCommittee, testLedger, weightedCommittee } from '../testing';
import { contentOf, statusAt } from '../testing/checkpoint-messages';
import { IDLE_REPORT_AFTER_MS } from './state-comparison';

/** Sends one CHECKPOINT for each member. Equal digits stand for equal states, and `-` for a silent member. */
function sign(node: Driver, states: string, sequence = 4): Driver {
  for (const [sender, digit] of states.split('').entries())
    if (digit !== '-')
      node.from(sender, { kind: 'checkpoint', sequence: sequence as Sequence, content: contentOf(digit) });
  return node;
}

const observerOf = (committee: Committee): Driver => new Driver(OBSERVER, { committee });

describe.each<EngineName>(['pbft', 'hotstuff'])('the comparison of states, with %s', (engine) => {
  const committeeOf = (n: number, protocol = 6): Committee => testCommittee(n, { engine, protocol });

  it.each([
    ['aabb', '0,1 2,3', true],
    ['abac', '0,2 1 3', true],
    ['abc-', '0 1 2', true],
    ['aab-', '0,1 2', false],
    ['ab--', '0 1', false],
    ['aaaabbb', '0,1,2,3 4,5,6', true],
    ['aaaabc-', '0,1,2,3 4 5', false],
    ['aabb--', '0,1 2,3', false],
  ])('finds that the CHECKPOINTs %s have the sides %s (proven: %s)', (states, sides, isProven) => {
    const { split } = sign(observerOf(committeeOf(states.length)), states).replica.state();
    expect(split).toMatchObject({ sequence: 4, isCheckpoint: true, isProven });
    expect(split?.sides.join(' ')).toBe(sides);
  });

  it.each(['aa--', '---b', 'baaa'])('finds no split in the CHECKPOINTs %s', (states) => {
    expect(sign(observerOf(committeeOf(4)), states).replica.state().split).toBeUndefined();
  });

  it('proves nothing from one liar, although its vote is needed while another member is isolated', () => {
    const { table } = committeeOf(4);
    const members = table.members.map((member, index) => ({ ...member, isolated: index === 3 }));
    const node = sign(observerOf(new Committee({ ...table, members }, portableHash)), 'aabb');
    expect(node.replica.state().split).toMatchObject({ sides: [[0, 1], [2]], isProven: false });
  });

  it('counts weights', () => {
    const committee = weightedCommittee([2, 2, 2, 1, 1, 1], { engine, f: 1 });
    expect(sign(observerOf(committee), 'aa--bb').replica.state().split?.isProven).toBe(false);
    expect(sign(observerOf(committee), 'aabb-b').replica.state().split?.isProven).toBe(true);
  });

  it('names the first proven split, until a later checkpoint is stable', () => {
    const node = observerOf(committeeOf(4));
    sign(sign(sign(node, 'aabb', 12), 'aabb', 8), 'a--b', 4);
    expect(node.replica.state().split).toMatchObject({ sequence: 8, isProven: true });
    expect(sign(node, 'aaa-', 16).replica.state().split).toBeUndefined();
  });

  describe('between two checkpoints', () => {
    const ledger = (committee: Committee) => {
      const executed = testLedger(committee);
      for (const sequence of [1, 2]) executed.execute(sequence as Sequence, undefined);
      return executed;
    };
    const other = contentOf('b').stateDigest;

    /** Returns member 0, which has executed nothing after sequence 2 for `idleMs`, and a peer's STATUS of that state. */
    function idle(idleMs = IDLE_REPORT_AFTER_MS, committee = committeeOf(4)) {
      const state = { sequence: 2 as Sequence, bytes: ledger(committee).encode() };
      const member = new Driver(0, { committee, recovered: { ...NOTHING_RECOVERED, state } }).start();
      member.now += idleMs;
      return { member: member.drained(), own: ledger(committee).stateDigest() };
    }

    function reported(member: Driver): unknown {
      const effects = member.replica.step({ kind: 'reconcile', ...member.moment });
      const status = effects.find((effect) => effect.kind === 'broadcast' && effect.draft.kind === 'status');
      if (status?.kind !== 'broadcast' || status.draft.kind !== 'status') throw new Error('no STATUS was sent');
      return status.draft.stateDigest;
    }

    it('reports the digest of its state only once it is idle, and only from protocol 6', () => {
      const { member, own } = idle();
      expect(reported(member)).toBe(own);
      expect(reported(idle(IDLE_REPORT_AFTER_MS - 1).member)).toBeUndefined();
      expect(reported(idle(IDLE_REPORT_AFTER_MS, committeeOf(4, 5)).member)).toBeUndefined();
    });

    it('finds a split that outlasts new requests, and ends when the members report equal states', () => {
      const { member, own } = idle();
      member.from(1, statusAt(2, { stateDigest: own })).from(2, statusAt(2, { stateDigest: other }));
      expect(member.replica.state().split).toBeUndefined();
      member.from(3, statusAt(2, { stateDigest: other })).from(3, statusAt(3));
      expect(member.replica.state().split).toMatchObject({ sequence: 2, isCheckpoint: false, isProven: true });
      member.from(3, statusAt(2, { stateDigest: own }));
      expect(member.replica.state().split).toBeUndefined();
    });

    it('does not compare the states of different sequences', () => {
      const { member, own } = idle();
      member.from(1, statusAt(2, { stateDigest: own }));
      for (const sender of [2, 3]) member.from(sender, statusAt(3, { stateDigest: other }));
      expect(member.replica.state().split).toBeUndefined();
    });

    it('forgets the reports below a stable checkpoint', () => {
      const { member } = idle();
      for (const sender of [2, 3]) member.from(sender, statusAt(2, { stateDigest: other }));
      member.from(1, statusAt(2, { stateDigest: contentOf('c').stateDigest }));
      expect(member.replica.state().split?.isProven).toBe(true);
      expect(sign(member, '-aaa').replica.state().split).toBeUndefined();
    });
  });
});
