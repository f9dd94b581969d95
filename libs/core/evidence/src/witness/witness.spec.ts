import { sequence, view, type EngineName, type MessageKind } from '@concordat/protocol';
import type { SignedStatement } from '../evidence';
import { digestOf } from '../testing/swarm';
import { describe as describeFindings, ObservedSwarm } from './testing/observed-swarm';

/**
 * For each message kind, the view and sequence of a sample statement. The optional last element has different field
 * values that must still count as the same slot.
 */
const SLOTS: readonly [EngineName, MessageKind, object, object?][] = [
  ['pbft', 'prePrepare', { view: 1, sequence: 5 }],
  ['pbft', 'prepare', { view: 1, sequence: 5 }],
  ['pbft', 'commit', { view: 1, sequence: 5 }],
  ['pbft', 'checkpoint', { sequence: 8 }],
  ['pbft', 'viewChange', { view: 3 }],
  ['pbft', 'newView', { view: 3 }],
  ['hotstuff', 'proposal', { view: 7, sequence: 5 }, { view: 7, sequence: 6 }],
  ['hotstuff', 'vote', { view: 7, sequence: 5 }, { view: 7, sequence: 6 }],
  ['hotstuff', 'timeout', { view: 7 }],
  ['hotstuff', 'checkpoint', { sequence: 8 }],
];

describe.each(SLOTS)('in %s, two conflicting %s messages from one member', (engine, kind, slot, same = slot) => {
  const swarm = (): ObservedSwarm => new ObservedSwarm({ engine });

  it('are reported as equivocation exactly once', () => {
    const { observe, statement } = bound(swarm());
    expect(observe(statement(kind, 2, { ...slot, says: 'A' }))).toEqual([]);
    expect(observe(statement(kind, 2, { ...same, says: 'B' }))).toEqual([`proof 2 ${kind}`]);
    expect(observe(statement(kind, 2, { ...slot, says: 'B' }), statement(kind, 2, { ...slot, says: 'C' }))).toEqual([]);
  });

  it('are not reported as equivocation if either message is forged', () => {
    const { observe, statement, forge } = bound(swarm());
    expect(observe(statement(kind, 1, { ...slot, says: 'A' }), forge(kind, 1, { ...same, says: 'B' }))).toEqual([]);
    expect(observe(forge(kind, 2, { ...slot, says: 'A' }), statement(kind, 2, { ...same, says: 'B' }))).toEqual([]);
  });

  it('are reported as equivocation even if forged messages arrive first', () => {
    const { observe, statement, forge } = bound(swarm());
    const [a, b] = [statement(kind, 2, { ...slot, says: 'A' }), statement(kind, 2, { ...same, says: 'B' })];
    expect(observe(forge(kind, 2, { ...slot, says: 'A' }), a, b)).toEqual([`proof 2 ${kind}`]);
    const [c, d] = [statement(kind, 3, { ...slot, says: 'A' }), statement(kind, 3, { ...same, says: 'B' })];
    expect(observe(forge(kind, 3, { ...slot, says: 'C' }), c, forge(kind, 3, { ...slot, says: 'D' }), d)).toEqual([
      `proof 3 ${kind}`,
    ]);
  });

  it('are reported as equivocation even with messages for 1000 other slots in between', () => {
    const { observe, statement } = bound(swarm());
    observe(statement(kind, 2, { ...slot, says: 'A' }));
    for (let more = 1; more <= 1_000; more++) {
      const far = {
        view: kind === 'checkpoint' ? 0 : 10_000 + more,
        sequence: isOnceInAView(kind) ? 0 : 80_000 * more,
      };
      observe(statement(kind, 2, { ...far, says: 'A' }));
    }
    expect(observe(statement(kind, 2, { ...same, says: 'B' }))).toEqual([`proof 2 ${kind}`]);
  });
});

const isOnceInAView = (kind: MessageKind): boolean => ['viewChange', 'newView', 'timeout'].includes(kind);

/** Returns bound methods of a swarm, so that they can be destructured. */
function bound(swarm: ObservedSwarm): Pick<ObservedSwarm, 'observe' | 'statement' | 'forge'> {
  return { observe: swarm.observe.bind(swarm), statement: swarm.statement.bind(swarm), forge: swarm.forge.bind(swarm) };
}

describe('equivocation detection', () => {
  const rows: readonly { name: string; engine?: EngineName; said: (swarm: ObservedSwarm) => SignedStatement[] }[] = [
    {
      name: 'a repeated identical vote',
      said: (s) => [s.statement('commit', 2, { sequence: 5 }), s.statement('commit', 2, { sequence: 5 })],
    },
    {
      name: 'votes that differ in sequence, view or phase',
      said: (s) => [
        s.statement('prepare', 2, { sequence: 5 }),
        s.statement('prepare', 2, { sequence: 6, says: 'B' }),
        s.statement('prepare', 2, { view: 1, sequence: 5, says: 'B' }),
        s.statement('commit', 2, { sequence: 5, says: 'B' }),
      ],
    },
    {
      name: 'different votes from two members',
      said: (s) => [1, 2].map((m) => s.statement('prepare', m, { sequence: 5, says: String(m) })),
    },
    {
      name: 'a conflict with a malformed VIEW-CHANGE that has a sequence',
      said: (s) => [
        s.statement('viewChange', 2, { view: 1, sequence: 4 }),
        s.statement('viewChange', 2, { view: 1, says: 'B' }),
      ],
    },
    {
      name: 'two different STATUS messages',
      said: (s) => ['A', 'B'].map((says) => s.statement('status', 2, { says })),
    },
    {
      name: 'HotStuff votes in a PBFT swarm',
      said: (s) => ['A', 'B'].map((says) => s.statement('vote', 2, { view: 1, says })),
    },
    {
      name: 'conflicting votes from a non-member',
      said: (s) => ['A', 'B'].map((says) => s.statement('commit', 7, { sequence: 5, says })),
    },
  ];
  it.each(rows)('reports nothing for $name', ({ said }) => {
    const swarm = new ObservedSwarm();
    expect(swarm.observe(...said(swarm))).toEqual([]);
  });
});

/** Returns the statements that four members send to decide a sequence in view 0. */
const decision = (swarm: ObservedSwarm, sequence: number): SignedStatement[] => [
  swarm.statement('prePrepare', 0, { sequence }),
  ...[1, 2, 3].map((member) => swarm.statement('prepare', member, { sequence })),
  ...[0, 1, 2, 3].map((member) => swarm.statement('commit', member, { sequence })),
];

describe('an equivocation monitor that watches only honest members', () => {
  it('raises no alert and verifies fewer than 200 signatures during 1000 PBFT decisions', () => {
    const swarm = new ObservedSwarm();
    for (let sequence = 1; sequence <= 1_000; sequence++)
      expect(swarm.observe(...decision(swarm, sequence))).toEqual([]);
    expect(swarm.verified).toBeLessThan(200);
  });

  it('reports nothing and verifies few signatures with HotStuff', () => {
    const swarm = new ObservedSwarm({ engine: 'hotstuff' });
    for (let view = 1; view <= 2_000; view++) {
      const leader = swarm.committee.leaderOf(swarm.statement('vote', 0, { view }).statement.view);
      const said = [leader, 0, 1, 2, 3].map((member, at) =>
        swarm.statement(at === 0 ? 'proposal' : 'vote', member, { view, sequence: view }),
      );
      expect(swarm.observe(...said)).toEqual([]);
    }
    expect(swarm.verified).toBeLessThan(200);
  });

  it('raises no alert if it starts watching after a million batches were already committed', () => {
    const swarm = new ObservedSwarm();
    for (let sequence = 1_000_000; sequence < 1_000_200; sequence++)
      expect(swarm.observe(...decision(swarm, sequence))).toEqual([]);
  });
});

describe('anomaly detection in consensus messages', () => {
  function working(engine: EngineName = 'pbft'): ObservedSwarm {
    const swarm = new ObservedSwarm({ engine });
    for (let at = 1; at <= 100; at++) swarm.observe(...(engine === 'pbft' ? decision(swarm, at) : []));
    return swarm;
  }

  it('flags a COMMIT without a quorum of PREPAREs', () => {
    const swarm = working();
    const slot = { sequence: 101 };
    expect(swarm.observe(swarm.statement('prePrepare', 0, slot), swarm.statement('prepare', 1, slot))).toEqual([]);
    expect(swarm.observe(swarm.statement('commit', 1, slot))).toEqual(['phase-order 1']);
    expect(swarm.observe(swarm.forge('commit', 2, slot))).toEqual([]);
    expect(swarm.observe(swarm.statement('prepare', 2, slot), swarm.statement('commit', 3, slot))).toEqual([]);
  });

  it('briefly stops flagging COMMITs that lack PREPAREs after learning that it has missed messages', () => {
    const swarm = working();
    swarm.witness.missed();
    expect(swarm.observe(swarm.statement('commit', 1, { sequence: 101 }))).toEqual([]);
    for (let at = 102; at < 140; at++) swarm.observe(...decision(swarm, at));
    expect(swarm.observe(swarm.statement('commit', 1, { sequence: 140 }))).toEqual(['phase-order 1']);
  });

  it('flags a VOTE without its PROPOSAL', () => {
    const swarm = working('hotstuff');
    swarm.observe(swarm.statement('proposal', 0, { view: 1, sequence: 1 }));
    const [late, leader] = [{ view: 600, sequence: 3 }, 0];
    for (const member of [1, 2]) swarm.observe(swarm.statement('timeout', member, { view: 400 }));
    expect(swarm.observe(swarm.statement('vote', 1, late))).toEqual(['phase-order 1']);
    expect(swarm.observe(swarm.statement('proposal', leader, late), swarm.statement('vote', 2, late))).toEqual([]);
  });

  it('flags votes far behind or far ahead of the current sequence', () => {
    const swarm = working();
    expect(swarm.observe(swarm.statement('commit', 1, { sequence: 3 }))).toEqual(['replay 1']);
    expect(swarm.observe(swarm.statement('commit', 1, { sequence: 5_000 }))).toEqual(['far-ahead 1']);
    expect(swarm.observe(swarm.forge('commit', 1, { sequence: 4 }))).toEqual([]);
  });

  it('produces evidence from two conflicting votes for a very old sequence', () => {
    const swarm = working();
    const late = ['A', 'B'].map((says) => swarm.statement('commit', 1, { sequence: 3, says }));
    expect(swarm.observe(...late)).toEqual(['replay 1', 'proof 1 commit']);
  });

  it('keeps a CHECKPOINT for a future sequence, and detects a conflicting one that the same member sends later', () => {
    const swarm = new ObservedSwarm();
    const ahead = ['A', 'B'].map((says) => swarm.statement('checkpoint', 1, { sequence: 40, says }));
    const beyond = Array.from({ length: 100 }, (_, at) =>
      swarm.statement('checkpoint', 1, { sequence: 8000 + 8 * at }),
    );
    swarm.observe(...beyond.slice(50), ...ahead.slice(0, 1), ...beyond.slice(0, 50));
    expect(swarm.witness.size).toBeLessThan(10);
    for (const sequence of [8, 16, 24, 32])
      for (const sender of [0, 2, 3]) swarm.observe(swarm.statement('checkpoint', sender, { sequence }));
    expect(swarm.observe(...ahead.slice(1))).toEqual(['proof 1 checkpoint']);
  });

  it('flags a vote for an epoch that it does not know yet, or from two epochs ago', () => {
    const swarm = working();
    expect(swarm.observe(swarm.statement('commit', 1, { epoch: 1, sequence: 3 }))).toEqual(['unknown-epoch 1']);
    for (const after of [104, 160]) swarm.changeEpoch(after);
    expect(swarm.observe(swarm.statement('commit', 1, { sequence: 100 }))).toEqual(['replay 1']);
  });
});

describe('equivocation detection across epochs', () => {
  it('detects conflicting votes in both the previous and the current epoch', () => {
    const swarm = new ObservedSwarm();
    swarm.observe(swarm.statement('commit', 1, { sequence: 3 }));
    swarm.changeEpoch(16);
    expect(swarm.observe(swarm.statement('commit', 1, { epoch: 1, sequence: 17 }))).toEqual([]);
    expect(swarm.observe(swarm.statement('commit', 1, { sequence: 3, says: 'B' }))).toEqual(['proof 1 commit']);
    expect(swarm.observe(swarm.statement('commit', 1, { epoch: 1, sequence: 17, says: 'B' }))).toEqual([
      'proof 1 commit',
    ]);
  });

  it('detects that a vote inside a certificate conflicts with an earlier vote, even if the certificate arrives an epoch later', () => {
    const swarm = new ObservedSwarm();
    swarm.observe(swarm.statement('commit', 1, { sequence: 3, says: 'B' }));
    const commits = [0, 1, 2].map((sender) => swarm.statement('commit', sender, { sequence: 3 }));
    swarm.changeEpoch(16);
    const place = { view: view(0), sequence: sequence(3) };
    const signatures = commits.map(({ statement, signature }) => ({ sender: statement.sender, signature }));
    const certificate = { ...place, digest: digestOf('A'), signatures };
    const decided = swarm.signMessage<'decided'>(3, { kind: 'decided', ...place, batch: undefined, certificate });
    expect(describeFindings(swarm.witness.read(decided))).toEqual(['proof 1 commit']);
  });
});

describe('memory use of equivocation detection', () => {
  it("stays bounded under a flood from f Byzantine members, without evicting other members' votes", () => {
    const swarm = new ObservedSwarm({ n: 7 });
    swarm.observe(...[2, 3, 4].map((member) => swarm.statement('commit', member, { sequence: 5 })));
    for (let round = 0; round < 20_000; round++) {
      const place = { view: (round * 7) % 1_000, sequence: 1 + ((round * 13) % 5_000) };
      swarm.observe(swarm.statement(round % 2 === 0 ? 'commit' : 'prepare', round % 4 < 2 ? 0 : 1, place));
    }
    const ofLiars = 2 * 2 * (16 * 64 + 1);
    expect(swarm.witness.size).toBeLessThanOrEqual(3 + ofLiars);
    expect(swarm.observe(swarm.statement('commit', 3, { sequence: 5, says: 'B' }))).toEqual(['proof 3 commit']);
    const both = ['A', 'B'].map((says) => swarm.statement('commit', 4, { sequence: 6, says }));
    expect(swarm.observe(...both)).toEqual(['proof 4 commit']);
  });
});
