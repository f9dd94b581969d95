import type { NodeId, Sequence, View } from '@concordat/protocol';
import { NOTHING_RECOVERED, type Recovered } from '../replica';
import { envelopeOf } from '../testing/fixtures';
import { LinearDriver, type TestBlock } from '../testing/linear-driver';

// Each leader has two views: member 0 leads view 1, member 1 leads 2 and 3, member 2 leads 4 and 5, member 3 leads 6
// and 7, and member 0 leads 8 and 9.

interface Row {
  readonly name: string;
  readonly self?: number;
  readonly run: (member: LinearDriver) => void;
  readonly effects: readonly string[];
}

const rows: Row[] = [
  {
    name: 'persists a proposed block, then sends its vote to the next leader',
    run: (m) => m.propose(m.block('A', 1)),
    effects: ['persist proposal', 'vote 1/1 A to 1'],
  },
  {
    name: 'votes once for a block that it receives twice',
    run: (m) => m.propose(m.block('A', 1), m.block('A', 1)),
    effects: ['persist proposal', 'vote 1/1 A to 1'],
  },
  {
    name: 'accuses a leader that proposes two blocks in one view, and votes only for the first',
    run: (m) => m.propose(m.block('A', 1), m.block('B', 1)),
    effects: ['persist proposal', 'vote 1/1 A to 1', 'persist evidence', 'accuse 0'],
  },
  {
    name: 'accuses a leader of a second block in one view, even after the first is decided',
    run: (m) => {
      m.propose(...m.row(1, 2, 3, 4));
      m.takeEffects();
      const rival = m.proposal(m.block('rival', 1), m.root);
      expect(m.replica.admit(rival)).toBeUndefined();
      m.receive(rival);
    },
    effects: ['persist evidence', 'accuse 0', 'reject redundant'],
  },
  {
    name: 'persists a lock on the first of two consecutive certified blocks before it votes',
    run: (m) => m.propose(...m.row(1, 2, 3)),
    effects: [
      'persist proposal',
      'vote 1/1 A to 1',
      'persist proposal',
      'vote 2/2 B to 1',
      'persist proposal',
      'persist lock',
      'vote 3/3 C to 2',
    ],
  },
  {
    name: 'decides the first of three certified blocks in consecutive views',
    run: (m) => {
      m.propose(...m.row(1, 2, 3));
      m.takeEffects();
      m.propose(m.block('D', 4, m.row(1, 2, 3)[2]));
    },
    effects: ['persist proposal', 'persist lock', 'vote 4/4 D to 2', 'execute 1 A [0]'],
  },
  {
    name: 'does not decide a chain with a view gap until three consecutive views are certified',
    run: (m) => {
      m.propose(...m.row(1, 2, 4, 5));
      m.takeEffects();
      const row = m.row(1, 2, 4, 5, 6);
      m.propose(row[4]!);
      expect(m.replica.state().executed).toBe(0);
      m.propose(m.block('null', 7, row[4]));
      expect(m.replica.state().executed).toBe(3);
      m.takeEffects();
    },
    effects: [],
  },
  {
    name: 'rejects a block whose certificate is older than the locked block',
    run: (m) => {
      const [a, b, c] = m.row(1, 2, 3);
      m.propose(a!, b!, c!);
      m.takeEffects();
      m.receive(m.proposal(m.block('X', 5), m.root, 2));
    },
    effects: ['enter view 5', 'reject conflicting_proposal'],
  },
  {
    name: 'votes for a block on a fork whose certificate is newer than the locked block',
    run: (m) => {
      const [a, b, c] = m.row(1, 2, 3);
      m.propose(a!, b!, c!);
      const x = m.block('X', 4, a);
      m.receive(m.proposal(x, a!, 2));
      m.takeEffects();
      m.receive(m.proposal(m.block('Y', 5, x), x, 2));
    },
    effects: ['persist proposal', 'vote 5/3 Y to 3'],
  },
  {
    name: 'rejects a non-empty block above the sequence window',
    run: (m) => {
      const row = m.row(1, 2, 3, 4, 5, 6, 7, 8);
      m.propose(...row);
      m.takeEffects();
      m.propose(m.block('too high', 9, row[7]));
    },
    effects: ['reject outside_window', 'execute 6 F [0]'],
  },
  {
    name: 'votes for an empty block above the sequence window',
    run: (m) => {
      const row = m.row(1, 2, 3, 4, 5, 6, 7, 8);
      m.propose(...row);
      m.takeEffects();
      m.propose(m.block('null', 9, row[7]));
    },
    effects: ['persist proposal', 'persist lock', 'vote 9/9 null to 1', 'execute 6 F [0]'],
  },
  {
    name: 'rejects a block whose timestamp is far from the local clock',
    run: (m) => {
      m.now = 100_000;
      m.propose(m.block('A', 1));
    },
    effects: ['reject time_out_of_bounds'],
  },
  {
    name: 'fetches the missing parent of a block, and votes when the parent arrives',
    run: (m) => {
      const [a, b] = m.row(1, 2);
      m.receive(m.proposal(b!, a!));
      expect(m.takeEffects()).toEqual(['send fetch to 1']);
      m.propose(a!);
    },
    effects: ['persist proposal', 'vote 2/2 B to 1'],
  },
  {
    name: "forwards the leader's signed proposal to a peer that requests the block",
    run: (m) => {
      const a = m.block('A', 1);
      m.propose(a);
      m.takeEffects();
      m.from(2, {
        kind: 'fetch',
        view: 0 as View,
        sequence: 0 as Sequence,
        origin: 'node-2' as NodeId,
        batches: [a.digest],
        viewChanges: [],
        envelopes: [],
        decided: undefined,
        snapshot: undefined,
      });
    },
    effects: ['forward proposal to 2'],
  },
  {
    name: 'does not vote in a view after timing out in that view',
    run: (m) => {
      m.submit(envelopeOf('waits'));
      for (const peer of [0, 1, 2]) m.status(peer);
      m.timer('progress');
      expect(m.takeEffects()).toEqual(['leave view 1: timeout', expect.stringMatching(/^timeout 1\/0/)]);
      m.propose(m.block('A', 1));
    },
    effects: [],
  },
  {
    name: 'times out early when f + 1 other members have timed out',
    run: (m) => m.timeoutOf(0, 1).timeoutOf(1, 1),
    effects: ['leave view 1: joined', expect.stringMatching(/^timeout 1\/0/) as string, 'enter view 2'],
  },
  {
    name: 'does not time out when only f other members have timed out',
    run: (m) => m.timeoutOf(1, 1),
    effects: [],
  },
  {
    name: 'times out early when the leader of the view has timed out',
    run: (m) => m.timeoutOf(0, 1),
    effects: ['leave view 1: joined', expect.stringMatching(/^timeout 1\/0/) as string],
  },
  {
    name: 'accuses a member that sends two different TIMEOUTs for one view',
    run: (m) => {
      const a = m.block('A', 1);
      m.propose(a, m.block('B', 2, a));
      m.takeEffects();
      m.timeoutOf(0, 2, a);
      m.timeoutOf(0, 2, m.root);
    },
    effects: ['persist evidence', 'accuse 0'],
  },
  {
    name: 'enters a later view when a proposal proves that the view has started',
    run: (m) => m.receive(m.proposal(m.block('A', 4), m.root)),
    effects: ['enter view 4', 'persist proposal', 'vote 4/1 A to 2'],
  },
  {
    name: 'as the next leader, extends a block once a quorum, including itself, has voted for it',
    self: 1,
    run: (m) => {
      m.propose(m.block('A', 1));
      expect(m.takeEffects()).toEqual(['persist proposal', 'vote 1/1 A to 1']);
      m.voteOf(2, m.block('A', 1)).drained();
      expect(m.takeEffects()).toEqual([]);
      m.voteOf(3, m.block('A', 1)).drained();
    },
    effects: [
      'persist reservation',
      expect.stringMatching(/^proposal 2\/2/) as string,
      expect.stringMatching(/^vote 2\/2 \w+ to 1$/) as string,
      'persist reservation',
    ],
  },
  {
    name: 'counts a repeated vote once, and accuses the sender of a conflicting vote',
    self: 1,
    run: (m) => {
      const [a, b] = [m.block('A', 1), m.block('B', 1)];
      m.propose(a);
      m.takeEffects();
      m.voteOf(2, a).voteOf(2, a).voteOf(2, b).drained();
    },
    effects: ['reject redundant', 'persist evidence', 'accuse 2'],
  },
  {
    name: 'rejects a vote when it is not the leader of the next view',
    self: 2,
    run: (m) => m.voteOf(0, m.block('A', 1)),
    effects: ['reject not_the_leader'],
  },
  {
    name: 'as the leader of view 1, proposes only one block for pending requests',
    self: 0,
    run: (m) => {
      m.submit(envelopeOf('one')).drained();
      m.submit(envelopeOf('two')).drained();
    },
    effects: [
      'persist reservation',
      expect.stringMatching(/^proposal 1\/1/) as string,
      expect.stringMatching(/^vote 1\/1 \w+ to 1$/) as string,
      'persist reservation',
    ],
  },
  {
    name: 'as a leader, proposes nothing while no request is pending or undecided',
    self: 1,
    run: (m) => {
      const nothing = m.block('null', 1);
      m.propose(nothing);
      m.takeEffects();
      m.voteOf(2, nothing).voteOf(3, nothing).drained();
    },
    effects: [],
  },
  {
    name: 'executes a decision received from a peer, and votes for blocks that extend it',
    run: (m) => {
      const [a, b, c, d] = m.row(1, 2, 3, 4);
      m.decided(0, a!, b!, c!);
      expect(m.takeEffects()).toEqual(['execute 1 A [0]']);
      m.propose(b!, c!, d!);
      expect(m.takeEffects()).toContain('vote 4/4 D to 2');
    },
    effects: [],
  },
  {
    name: 'executes a long chain of blocks that one certificate decides',
    run: (m) => {
      const row = m.row(1, 2, 4, 5, 7, 8, 10, 11);
      let top = row[7]!;
      m.propose(...row);
      for (const view of [13, 14, 16, 17, 18, 19]) m.propose((top = m.block('null', view, top)));
      expect(m.replica.state().executed).toBe(11);
      m.takeEffects();
    },
    effects: [],
  },
  {
    name: 'as a leader, proposes empty blocks to advance a full window while a request is pending',
    self: 0,
    run: (m) => {
      m.now = 100_000;
      let top = m.root;
      for (const view of [2, 4, 6, 10, 12, 14, 18, 20]) m.propose((top = m.block('null', view, top)));
      m.submit(envelopeOf('waits', { expiresAt: 150_000 }));
      m.propose((top = m.block('null', 22, top)));
      m.takeEffects();
      expect(m.replica.state()).toMatchObject({ executed: 0, view: 22 });
      for (const sender of [1, 2]) m.timeoutOf(sender, 22, m.beneath(top)).timeoutOf(sender, 23, m.beneath(top));
      m.takeEffects();
      // The leader must propose an empty block in both of its views. In the second view, only the waiting request
      // justifies that: all undecided blocks are empty, and the previous view did not time out.
      m.drained();
      expect(m.takeEffects().filter((text) => !text.startsWith('persist'))).toEqual([
        expect.stringMatching(/^proposal 24\/9/),
        expect.stringMatching(/^vote 24\/9/),
      ]);
      const mine = m.blockOf(m.signed.findLast(({ kind }) => kind === 'proposal'));
      m.voteOf(1, mine).voteOf(2, mine).drained();
    },
    effects: [
      expect.stringMatching(/^proposal 25\/10/) as string,
      'persist lock',
      expect.stringMatching(/^vote 25\/10 \w+ to 1$/) as string,
    ],
  },
  {
    name: 'halts on two certified decisions for one sequence, and accuses the members that signed both',
    run: (m) => {
      const a = m.block('A', 1);
      const onA = (name: string): LinearDriver => {
        const b = m.block(name, 2, a);
        const c = m.block('C', 3, b);
        return m.decided(0, b, c, m.block('D', 4, c));
      };
      onA('B');
      onA('X');
    },
    effects: [...[0, 1, 2].flatMap((liar) => ['persist evidence', `accuse ${String(liar)}`]), 'halt'],
  },
];

describe('a HotStuff member', () => {
  it.each(rows)('$name', ({ self = 3, run, effects }) => {
    const member = new LinearDriver(self);
    run(member);
    expect(member.takeEffects()).toEqual(effects);
  });
});

describe('a restarted HotStuff member', () => {
  /** Returns the state that a member recovers from disk after it has voted for these blocks. */
  function before(blocks: (member: LinearDriver) => readonly TestBlock[], rotated: boolean): Recovered {
    const member = new LinearDriver(3);
    member.propose(...blocks(member));
    const base = member.replica.base();
    const kept = rotated ? base.records : member.records;
    return {
      ...NOTHING_RECOVERED,
      votes: rotated ? base.votes : member.signed,
      proposals: kept.flatMap((record) => (record.kind === 'proposal' ? [record.message] : [])),
      locked: kept.flatMap((record) => (record.kind === 'lock' ? [record.locked] : [])).at(-1),
    };
  }

  const restarted = (recovered: Recovered): LinearDriver => {
    const member = new LinearDriver(3, { recovered });
    member.start();
    return member;
  };

  describe.each([false, true])('write-ahead log rotated: %s', (rotated) => {
    it('resends its last vote, and does not vote for another block in that view', () => {
      const member = restarted(before((m) => m.row(1, 2), rotated));
      expect(member.takeEffects()).toEqual(['forward vote to 1']);
      member.receive(member.proposal(member.block('rival', 2, member.row(1)[0]), member.row(1)[0]!));
      expect(member.takeEffects()).toEqual(['persist evidence', 'accuse 1']);
    });

    it('rejects a block that conflicts with the block it had locked before the restart', () => {
      const member = restarted(before((m) => m.row(1, 2, 3), rotated));
      member.takeEffects();
      member.receive(member.proposal(member.block('X', 5), member.root, 2));
      expect(member.takeEffects()).toEqual(['enter view 5', 'reject conflicting_proposal']);
    });

    it('continues to vote and decide on top of its stored blocks', () => {
      const member = restarted(before((m) => m.row(1, 2, 3), rotated));
      member.takeEffects();
      member.propose(...member.row(1, 2, 3, 4));
      expect(member.takeEffects()).toEqual(['persist proposal', 'persist lock', 'vote 4/4 D to 2', 'execute 1 A [0]']);
    });
  });

  it.each([false, true])(
    'rejects a block that conflicts with its locked block, even if the blocks it had stored are lost (write-ahead log rotated: %s)',
    (rotated) => {
      const recovered = before((m) => m.row(1, 2, 3), rotated);
      const member = restarted({ ...recovered, proposals: [] });
      member.takeEffects();
      member.receive(member.proposal(member.block('X', 5), member.root, 2));
      expect(member.takeEffects()).toEqual(['enter view 5', 'reject conflicting_proposal']);
    },
  );

  it('votes for a proposed block that it had written to disk but not yet voted for when it crashed', () => {
    const recovered = before((m) => m.row(1, 2), false);
    const member = restarted({ ...recovered, votes: recovered.votes.slice(0, -1) });
    expect(member.takeEffects()).toEqual(['persist proposal', expect.stringMatching(/^vote 2\/2 \w+ to 1$/)]);
  });

  it.each([false, true])(
    'still abstains after a second restart from views in which a torn write may have erased its vote (write-ahead log rotated: %s)',
    (rotated) => {
      const recovered = before((m) => m.row(1, 2), false);
      const torn = new LinearDriver(3, { recovered: { ...recovered, tornTail: true } });
      torn.start();
      const kept = rotated ? torn.replica.base().records : torn.records;
      const abstained = kept.flatMap((record) => (record.kind === 'abstention' ? [record.through] : [])).at(-1);
      const member = restarted({ ...recovered, abstained });
      const row = member.row(1, 2, 3, 4, 5, 6, 7);
      member.propose(...row.slice(2, 6));
      expect(member.signed.filter(({ kind }) => kind === 'vote')).toEqual([]);
      member.propose(row[6]!);
      expect(member.signed.filter(({ kind }) => kind === 'vote').map(({ view }) => view)).toEqual([7]);
    },
  );

  it('does not vote in any view in which it may already have voted, if its write-ahead log ends in an incomplete record', () => {
    const recovered = before((m) => m.row(1, 2), false);
    const member = new LinearDriver(3, { recovered: { ...recovered, tornTail: true } });
    member.start();
    expect(member.takeEffects()).toEqual([
      'persist abstention',
      'leave view 2: torn-log',
      'persist reservation',
      'forward vote to 1',
    ]);
    const row = member.row(1, 2, 3, 4, 5, 6, 7);
    member.propose(...row.slice(2, 6));
    expect(member.signed).toEqual([]);
    member.propose(row[6]!);
    expect(member.signed.filter(({ kind }) => kind === 'vote').map(({ view }) => view)).toEqual([7]);
  });

  describe('acting as leader', () => {
    /**
     * Starts member 0 from the recovered state. With four members and two views per leader, it leads views 1, 8 and 9.
     */
    const leader = (recovered: Partial<Recovered>): LinearDriver => {
      const member = new LinearDriver(0, { recovered: { ...NOTHING_RECOVERED, ...recovered } });
      member.start();
      member.takeEffects();
      return member;
    };

    it('records on disk in advance the views in which it may propose, so that a crash cannot make it propose twice', () => {
      const member = new LinearDriver(0);
      member.submit(envelopeOf('one')).drained();
      const reserved = member.records.flatMap((record) => (record.kind === 'reservation' ? record.through : []));
      expect(reserved).toEqual([1, 9]);
      expect(member.replica.base().records).toContainEqual({ kind: 'reservation', epoch: 0, through: 9 });
    });

    it('times out at once, without proposing, in a view in which it may have proposed before the restart', () => {
      const member = leader({ reserved: 9 as View });
      member.submit(envelopeOf('one')).drained();
      expect(member.takeEffects()).toEqual([
        expect.stringMatching(/^leave view 1/),
        expect.stringMatching(/^timeout 1\/0/),
        'broadcast requests',
      ]);
    });

    it('proposes no block in its next turn if its write-ahead log ended in an incomplete record', () => {
      const member = leader({ tornTail: true });
      const row = member.row(1, 2, 3, 4, 5, 6, 7);
      member.propose(...row);
      for (const voter of [1, 2, 3]) member.voteOf(voter, row[6]!);
      member.submit(envelopeOf('one')).drained();
      expect(member.replica.state().view).toBe(8);
      expect(member.signed.filter(({ kind }) => kind === 'proposal')).toEqual([]);
      expect(member.replica.base().records).toContainEqual({ kind: 'reservation', epoch: 0, through: 9 });
    });

    it('writes a block that it proposed before the crash to disk before voting for it, when a peer sends that block back', () => {
      const member = leader({ reserved: 9 as View });
      member.propose(member.block('A', 1));
      expect(member.takeEffects()).toEqual(['persist proposal', 'vote 1/1 A to 1']);
    });
  });
});
