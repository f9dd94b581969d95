import { Committee, portableHash, type CommitCertificate, type Verified, type View } from '@concordat/protocol';
import { Driver } from '../testing/driver';
import { stubSignature, aggregateCommittee, testCommittee, weightedCommittee } from '../testing/fixtures';
import { planNewView } from './view-change-rules';

const FAST = testCommittee(4, { protocol: 2, checkpointInterval: 64, windowSize: 128 });
const isolating = ({ table }: Committee, ...isolated: number[]): Committee => {
  const members = table.members.map((member, index) => ({ ...member, isolated: isolated.includes(index) }));
  return new Committee({ ...table, members }, portableHash);
};

/** Starts a member (by default member 1) and discards its initial effects. */
function member({ self = 1, committee = FAST, config = {}, isBusy = false } = {}): Driver {
  const driver = new Driver(self, { committee, config, isBusy }).start();
  driver.takeEffects();
  return driver;
}

const VOTED = ['persist batch', 'prepare 0/1 A'];
const COMMITTED = ['persist prepared', 'commit 0/1 A'];
const EXECUTED = 'execute 1 A [0]';

describe("a member with PBFT's fast path (unanimous PREPAREs decide without COMMITs)", () => {
  it.each([
    { last: 'a vote for a new sequence', again: 2, told: [] },
    { last: 'a repeated vote', again: 1, told: ['persist prepared', 'commit 0/3 C'] },
  ])(
    "waits for a peer's PREPARE only if that peer recently cast a new vote (peer's last message: $last)",
    ({ again, told }) => {
      const m = member().prepare(3, 'A');
      m.now += 200;
      m.prepare(3, 'A', { sequence: again });
      m.now += 200;
      m.prePrepare('C', { sequence: 3 }).takeEffects();
      expect(m.prepare(2, 'C', { sequence: 3 }).takeEffects()).toEqual(told);
    },
  );

  it.each<[string, (m: Driver) => unknown, string[]]>([
    ['delays COMMIT when only a quorum has voted', (m) => m.prepare(2, 'A'), []],
    [
      'decides on PREPAREs from all members, with no further vote log write',
      (m) => m.prepare(2, 'A').prepare(3, 'A'),
      [EXECUTED],
    ],
    ['does not decide if one member votes for another batch', (m) => m.prepare(2, 'A').prepare(3, 'B'), []],
    ['does not count a vote from another view', (m) => m.prepare(2, 'A').prepare(3, 'A', { view: 1 }), []],
    ['sends COMMIT when the wait for the last PREPARE times out', (m) => m.prepare(2, 'A').timer('commit'), COMMITTED],
    ['sends COMMIT as soon as another member does', (m) => m.prepare(2, 'A').commit(3, 'A'), COMMITTED],
    [
      'sends COMMIT on a quorum of PREPAREs, without waiting for the rest, if a peer already sent COMMIT',
      (m) => m.commit(3, 'A').prepare(2, 'A'),
      COMMITTED,
    ],
    [
      'decides on the last PREPARE even after sending COMMIT',
      (m) => m.prepare(2, 'A').timer('commit').prepare(3, 'A'),
      [...COMMITTED, EXECUTED],
    ],
    [
      'sends COMMIT once after deciding, if a peer fell back to the slow path',
      (m) => m.prepare(2, 'A').prepare(3, 'A').commit(2, 'A').commit(3, 'A'),
      [EXECUTED, ...COMMITTED, 'reject redundant'],
    ],
  ])('%s', (_, run, effects) => {
    const m = member().prePrepare('A');
    run(m);
    expect(m.takeEffects()).toEqual([...VOTED, ...effects]);
  });

  it.each([
    ['protocol 1', { committee: testCommittee() }],
    [
      'aggregate certificates',
      {
        committee: aggregateCommittee(4, {
          members: aggregateCommittee().table.members.map((one) => ({ ...one, protocol: 2 })),
        }),
      },
    ],
    ['fastPath set to false', { config: { fastPath: false } }],
  ])('always runs the COMMIT phase if configured with %s', (_, options) => {
    const m = member(options).prePrepare('A').prepare(2, 'A').prepare(3, 'A');
    expect(m.takeEffects()).toEqual([...VOTED, ...COMMITTED, 'reject redundant']);
  });

  it('neither requires nor counts the vote of a member that is excluded as Byzantine', () => {
    const committee = isolating(testCommittee(6, { protocol: 2 }), 5);
    const m = member({ committee }).prePrepare('A').prepare(2, 'A').prepare(3, 'A').prepare(5, 'A');
    expect(m.takeEffects()).toEqual(VOTED);
    expect(m.prepare(4, 'A').takeEffects()).toEqual([EXECUTED]);
  });

  it('still learns the decision if it is itself excluded from voting', () => {
    const m = member({ self: 4, committee: isolating(testCommittee(5, { protocol: 2 }), 4) });
    expect(m.prePrepare('A').prepare(1, 'A').prepare(2, 'A').prepare(3, 'A').takeEffects()).toEqual([EXECUTED]);
  });
});

describe('the wait for PREPAREs from all members, which lets PBFT skip the COMMIT phase', () => {
  /**
   * Decides one sequence, with a voting round that takes `roundMs`. Returns the timer that the member started in order
   * to wait for the last PREPARE before sending its COMMIT, if any.
   */
  function decide(m: Driver, sequence: number, last: 'comes' | 'is missing', roundMs = 0): string[] {
    const [name, at] = [`batch ${sequence}`, { sequence }];
    m.prePrepare(name, at).takeEffects();
    m.now += roundMs;
    const told = m.prepare(2, name, at).takeEffects(['start ']);
    if (last === 'comes') m.prepare(3, name, at);
    else m.timer('commit').commit(0, name, at).commit(2, name, at);
    expect(m.replica.state().executed).toBe(sequence);
    return told.filter((text) => text.startsWith('start commit'));
  }

  it('times out after the average time to reach a quorum, capped at a quarter of the leader timeout', () => {
    expect(decide(member(), 1, 'comes')).toEqual(['start commit 2']);
    const m = member();
    expect([decide(m, 1, 'comes', 40), decide(m, 2, 'comes', 0)]).toEqual([['start commit 40'], ['start commit 35']]);
    expect(decide(member({ config: { phaseTimeoutMs: 40 } }), 1, 'comes', 30)).toEqual(['start commit 10']);
  });

  it('is disabled after three timeouts in a row, and enabled again after 16 sequences in which all members voted', () => {
    const m = member();
    const lasts = [
      'is missing',
      'is missing',
      'comes',
      ...Array<string>(4).fill('is missing'),
      ...Array<string>(17).fill('comes'),
    ];
    const waits = lasts.map((last, index) => decide(m, index + 1, last as 'comes').length);
    expect(waits).toEqual([...Array<number>(6).fill(1), ...Array<number>(17).fill(0), 1]);
  });

  it('is twice as long at a busy member, within the same limit', () => {
    expect(decide(member({ isBusy: true }), 1, 'comes', 40)).toEqual(['start commit 80']);
    expect(decide(member({ isBusy: true }), 1, 'comes', 100)).toEqual(['start commit 125']);
  });

  it.each([
    { isBusy: true, waitedAt: [1, 2, 3, 33, 34, 35] },
    { isBusy: false, waitedAt: [1, 2, 3] },
  ])('is tried again after every 32nd sequence only by a busy member (busy: $isBusy)', ({ isBusy, waitedAt }) => {
    const m = member({ isBusy });
    const sequences = Array.from({ length: 40 }, (_, index) => index + 1);
    expect(sequences.filter((sequence) => decide(m, sequence, 'is missing').length > 0)).toEqual(waitedAt);
  });

  it('does not take place if a peer has sent no message recently', () => {
    const m = member();
    m.timer('status').now += 1000;
    expect(decide(m, 1, 'comes')).toEqual([]);
  });
});

describe('a PBFT view change with the one-round fast path', () => {
  const giveUp = (m: Driver, view: number): string[] => {
    m.takeEffects();
    for (const sender of [0, 1, 2, 3].filter((other) => other !== m.self).slice(0, 2))
      m.receive(m.viewChange(sender, view));
    return m.takeEffects().filter((text) => text.startsWith('viewChange'));
  };

  it('makes each member report its last vote per sequence, even a vote for a no-op batch', () => {
    const m = member({ self: 3 }).prePrepare('A').prePrepare('null', { sequence: 3 });
    expect(giveUp(m, 1)).toEqual(['viewChange 1 {} voted 0/1 A voted 0/3 null']);
  });

  it('puts no past votes into VIEW-CHANGE in protocol version 1, which has no fast path', () =>
    expect(giveUp(member({ self: 3, committee: testCommittee() }).prePrepare('A'), 1)).toEqual(['viewChange 1 {}']));

  it('makes a former leader report its NEW-VIEW proposals as its own votes, even if they are not yet on disk', () => {
    const m = member().prePrepare('A');
    const voted = [m.slotOf('A')];
    const step = (sender: number, view: number) =>
      m.replica.step({ kind: 'message', ...m.moment, message: m.viewChange(sender, view, [], voted) as Verified });
    m.receive(m.viewChange(2, 1, [], voted));
    step(3, 1);
    expect(step(1, 1)).toContainEqual({ kind: 'vote', draft: expect.objectContaining({ kind: 'newView' }) as object });
    step(2, 2);
    expect(step(3, 2)).toContainEqual({
      kind: 'vote',
      draft: expect.objectContaining({ kind: 'viewChange', votes: [m.slotOf('A', { view: 1 })] }) as object,
    });
  });

  it('lets a new leader re-propose a batch that it voted for earlier, even if a view in between omitted that batch', () => {
    const m = member({ self: 3 }).prePrepare('A');
    const parts = [0, 1, 2].map((sender) => m.viewChange(sender, 1));
    for (const part of parts) m.receive(part);
    expect(m.receive(m.newView(1, parts, [])).takeEffects()).toContain('enter view 1');
    const voted = [m.slotOf('A')];
    m.receive(m.viewChange(0, 3, [], voted)).receive(m.viewChange(2, 3));
    expect(m.takeEffects()).toContain('newView 3 {1 A}');
  });

  it('delays NEW-VIEW until the new leader has fetched a missing batch that most VIEW-CHANGE senders voted for', () => {
    const m = member();
    for (const sender of [2, 3]) m.receive(m.viewChange(sender, 1, [], [m.slotOf('A')]));
    const told = m.takeEffects();
    expect(told).toContain('send fetch to 2');
    expect(told.join()).not.toContain('newView');
    m.from(2, { kind: 'batch', view: 0 as View, sequence: 0, batch: m.batch('A') } as never);
    expect(m.takeEffects()).toEqual(expect.arrayContaining(['persist batch', 'newView 1 {1 A}']));
  });

  it('completes without fetching a batch that only one member claims to have voted for', () => {
    const m = member();
    m.receive(m.viewChange(2, 1, [], [m.slotOf('A')])).receive(m.viewChange(3, 1));
    expect(m.takeEffects()).toContain('newView 1 {}');
  });

  const WEIGHTED = weightedCommittee([2, 2, 2, 2, 1, 1], { f: 1, protocol: 2 });
  /**
   * In each row, the array has one entry per member: the last vote that the member reports in its VIEW-CHANGE, written
   * as `view batch`. `!` means that the member also has a certificate for that vote. An empty string means no vote, and
   * `-` means that the member sent no VIEW-CHANGE.
   */
  it.each<[string, string[], string | undefined, Committee?]>([
    ['re-proposes a batch that two of three VIEW-CHANGE senders voted for', ['0 A', '0 A', ''], 'A'],
    ['drops a batch that one of three VIEW-CHANGE senders voted for', ['0 A', '', ''], undefined],
    ['drops a batch that two of four VIEW-CHANGE senders voted for', ['0 A', '0 A', '', ''], undefined],
    ['re-proposes a batch that three of four VIEW-CHANGE senders voted for', ['0 A', '0 A', '0 B', '0 A'], 'A'],
    ['adds up votes for one batch from different views', ['0 A', '2 A', '1 B'], 'A'],
    ['prefers a majority for the null batch to an older certificate', ['1 null', '1 null', '0 A!'], 'null'],
    ['prefers a majority of votes to an older certificate', ['2 A', '2 A', '1 B!'], 'A'],
    ['prefers a certificate to votes from the same view', ['1 A', '1 A', '1 B!'], 'B'],
    ['prefers a certificate if only one of three votes is newer', ['0 A', '2 A', '1 B!'], 'B'],
    ['prefers a certificate if only two of four votes are newer', ['0 A', '2 A', '2 A', '1 B!'], 'B'],
    ['re-proposes a batch whose voters have enough weight', ['0 A', '0 A', '', '-', '0 A', '-'], 'A', WEIGHTED],
    ['drops a batch whose voters have too little weight', ['0 A', '', '', '-', '0 A', '0 A'], undefined, WEIGHTED],
    ['ignores the vote of a member that is proven Byzantine', ['0 A', '', '', '0 A'], undefined, isolating(FAST, 3)],
    [
      'leaves out a proven Byzantine member when computing the majority',
      ['0 A', '0 A', '', ''],
      'A',
      isolating(FAST, 3),
    ],
  ])('%s', (...[, said, entry, committee = FAST]) => {
    const m = member({ committee });
    const parts = said.flatMap((text, sender) => {
      if (text === '' || text === '-') return text === '' ? m.viewChange(sender, 3) : [];
      const [view, name = ''] = text.replace('!', '').split(' ');
      const at = { view: Number(view) };
      return m.viewChange(sender, 3, text.endsWith('!') ? [m.certificate(name, at)] : [], [m.slotOf(name, at)]);
    });
    const { entries } = planNewView(parts as never, committee);
    expect(entries.map(({ digest }) => digest)).toEqual(entry === undefined ? [] : [m.digest(entry)]);
  });
});

describe("a PBFT member that finds its own PREPARE in a peer's certificate", () => {
  const shown = (m: Driver): string | undefined => {
    const signatures = FAST.voters.map((sender) => ({ sender, signature: stubSignature(sender) }));
    const certificate: CommitCertificate = { ...m.slotOf('A'), signatures, unanimous: true };
    const { view, sequence } = certificate;
    return m.replica.unknownVote(
      m.signAs(2, { kind: 'decided', view, sequence, certificate, batch: m.batch('A') }) as Verified,
    );
  };

  it('reports no problem if it remembers casting that vote', () =>
    expect(shown(member().prePrepare('A'))).toBeUndefined());
  it('reports that it may have been restored from an old backup if it does not remember casting that vote', () =>
    expect(shown(member())).toMatch(/an older copy/));
});
