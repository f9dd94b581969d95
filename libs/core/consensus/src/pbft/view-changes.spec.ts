import {
  Committee,
  portableHash,
  type Epoch,
  type MemberIndex,
  type Sequence,
  type Signed,
  type ViewChange,
} from '@concordat/protocol';
import { Driver } from '../testing/driver';
import { envelopeOf, testCommittee } from '../testing/fixtures';
import { followsPlan, planNewView, type NewViewPlan } from './view-change-rules';

const ALL = ['start ', 'cancel ', 'broadcast status', 'admit'];

/** Returns a member with one pending request, so that its progress timer is running. */
function waiting(self: number): Driver {
  const member = new Driver(self);
  member.submitIgnored(envelopeOf('A'));
  member.takeEffects();
  return member;
}

describe('view change handling in a PBFT member', () => {
  it('asks for the next view when a known request is not executed in time', () => {
    const member = waiting(1);
    expect(member.timer('progress').takeEffects()).toEqual(['leave view 0: timeout', 'viewChange 1 {}']);
  });

  it('reports only prepared batches in VIEW-CHANGE', () => {
    const member = new Driver(1);
    member.prePrepare('A').prepare(2, 'A').prePrepare('B', { sequence: 2 });
    member.takeEffects();
    expect(member.timer('progress').takeEffects()).toEqual(['leave view 0: timeout', 'viewChange 1 {0/1 A}']);
  });

  it('stops voting in the old view', () => {
    const member = new Driver(1);
    member.prePrepare('A').timer('progress');
    member.takeEffects();
    expect(member.prepare(2, 'A').prepare(3, 'A').prePrepare('B', { sequence: 2 }).takeEffects()).toEqual([]);
  });

  it('still executes a batch that a quorum commits in the old view', () => {
    const member = new Driver(1);
    member.prePrepare('A').timer('progress');
    member.takeEffects();
    expect(member.commit(0, 'A').commit(2, 'A').commit(3, 'A').takeEffects()).toEqual(['execute 1 A [0]']);
  });

  it('requests a view change once f + 1 peers have, and picks the lowest view that they requested', () => {
    const member = new Driver(1);
    expect(member.receive(member.viewChange(2, 5)).takeEffects()).toEqual([]);
    expect(member.receive(member.viewChange(3, 3)).takeEffects()).toEqual(['leave view 0: joined', 'viewChange 3 {}']);
  });

  it('requests only the next view, even if the current leader sends a VIEW-CHANGE for a much later view', () => {
    const member = new Driver(1);
    expect(member.receive(member.viewChange(0, 7)).takeEffects()).toEqual(['leave view 0: joined', 'viewChange 1 {}']);
  });

  it('stays in its view if only one backup sends VIEW-CHANGEs, however many it sends', () => {
    const member = new Driver(1);
    for (let view = 1; view < 20; view++) member.receive(member.viewChange(2, view));
    expect(member.takeEffects()).toEqual([]);
    expect(member.replica.state().promisedView).toBe(0);
  });

  it('starts the NEW-VIEW timer on a quorum of VIEW-CHANGEs, and doubles the timeout after each failed view, up to a cap', () => {
    const member = waiting(1);
    const delays: string[] = [];
    member.timer('progress');
    expect(member.takeEffects(ALL).filter((text) => text.startsWith('start new-view'))).toEqual([]);
    for (let view = 1; view <= 5; view++) {
      // This member leads views 1 and 5. The leaders of the other views stay silent.
      for (const sender of [0, 2, 3])
        if (view % 4 !== 1 || sender !== 0) member.receive(member.viewChange(sender, view));
      delays.push(...member.takeEffects(ALL).filter((text) => text.startsWith('start new-view')));
      member.timer('new-view');
    }
    expect(delays).toEqual([
      'start new-view 1000',
      'start new-view 2000',
      'start new-view 4000',
      'start new-view 4000',
      'start new-view 4000',
    ]);
  });

  it('times out on a censored request even while other requests are decided', () => {
    const member = new Driver(1);
    member.submitIgnored(envelopeOf('censored'));
    expect(member.takeEffects(ALL)).toContain('start progress 500');
    for (let sequence = 1; sequence <= 4; sequence++) {
      member.prePrepare(`X${String(sequence)}`, { sequence });
      for (const sender of [0, 2, 3]) member.commit(sender, `X${String(sequence)}`, { sequence });
    }
    expect(member.takeEffects(ALL).filter((text) => /(start|cancel) progress/.test(text))).toEqual([]);
    expect(member.timer('progress').takeEffects()).toContain('leave view 0: timeout');
  });

  it('restarts the view-change timer when the oldest pending request is executed while another still waits', () => {
    const member = new Driver(1);
    member.submit(envelopeOf('A')).submit(envelopeOf('B'));
    member.takeEffects(ALL);
    member.prePrepare('A');
    for (const sender of [0, 2, 3]) member.commit(sender, 'A');
    expect(member.takeEffects(ALL)).toContain('start progress 500');
    member.prePrepare('B', { sequence: 2 });
    for (const sender of [0, 2, 3]) member.commit(sender, 'B', { sequence: 2 });
    expect(member.takeEffects(ALL)).toContain('cancel progress');
  });
});

describe('a PBFT member that enters a new view', () => {
  it('builds NEW-VIEW as leader from a quorum of VIEW-CHANGEs, its own among them', () => {
    const leader = waiting(1);
    leader.receive(leader.viewChange(2, 1)).receive(leader.viewChange(3, 1));
    expect(leader.takeEffects()).toEqual([
      'leave view 0: joined',
      'viewChange 1 {}',
      'newView 1 {}',
      'persist newView',
      'enter view 1',
    ]);
  });

  it('re-proposes prepared batches, fills gaps with null batches, and persists the view before entering it', () => {
    const leader = new Driver(1);
    leader.prePrepare('B', { sequence: 3 }).prepare(2, 'B', { sequence: 3 });
    leader.takeEffects();
    leader.receive(leader.viewChange(2, 1)).receive(leader.viewChange(3, 1));
    expect(leader.takeEffects()).toEqual([
      'leave view 0: joined',
      'viewChange 1 {0/3 B}',
      'newView 1 {1 null, 2 null, 3 B}',
      'persist newView',
      'enter view 1',
    ]);
  });

  it('as leader, leaves a VIEW-CHANGE out of its NEW-VIEW while it is still fetching a batch named in that VIEW-CHANGE', () => {
    const leader = waiting(1);
    const liar = leader.viewChange(2, 1, [leader.certificate('L')]);
    leader.receive(liar).receive(leader.viewChange(3, 1));
    expect(leader.takeEffects()).toEqual(['leave view 0: joined', 'viewChange 1 {}', 'send fetch to 2']);
    leader.receive(leader.viewChange(0, 1));
    expect(leader.takeEffects()).toEqual(['newView 1 {}', 'persist newView', 'enter view 1']);
  });

  it('persists a fetched batch before sending the NEW-VIEW that re-proposes it', () => {
    const leader = waiting(1);
    leader.receive(leader.viewChange(2, 1, [leader.certificate('L')])).receive(leader.viewChange(3, 1));
    leader.takeEffects();
    leader.from(2, { kind: 'batch', view: 0 as never, sequence: 0 as never, batch: leader.batch('L') });
    expect(leader.takeEffects()).toEqual(['persist batch', 'newView 1 {1 L}', 'persist newView', 'enter view 1']);
  });

  it('as a backup, votes for the re-proposed batches if the NEW-VIEW is consistent with the VIEW-CHANGEs that it cites', () => {
    const member = new Driver(2);
    member.prePrepare('A').prepare(1, 'A');
    member.timer('progress');
    member.takeEffects();
    const own = member.signed.at(-1) as Signed<ViewChange>;
    const others = [member.viewChange(1, 1), member.viewChange(3, 1)];
    for (const message of others) member.receive(message);
    expect(member.receive(member.newView(1, [own, ...others], ['A'])).takeEffects()).toEqual([
      'persist newView',
      'enter view 1',
      'prepare 1/1 A',
    ]);
  });

  it.each([
    ['omits the prepared digest', []],
    ['replaces the prepared digest with the null digest', ['null']],
    ['replaces the prepared digest with another digest', ['B']],
    ['appends an entry that nobody prepared', ['A', 'B']],
  ])('reports the leader as Byzantine and requests another view change if the NEW-VIEW %s', (_, entries) => {
    const member = new Driver(2);
    member.prePrepare('A').prepare(1, 'A');
    member.timer('progress');
    member.takeEffects();
    const own = member.signed.at(-1) as Signed<ViewChange>;
    const others = [member.viewChange(1, 1), member.viewChange(3, 1)];
    for (const message of others) member.receive(message);
    member.receive(member.newView(1, [own, ...others], entries));
    expect(member.takeEffects()).toEqual([
      'persist evidence',
      'accuse 1',
      'reject contradictory_new_view',
      'leave view 0: contradictory-new-view',
      'viewChange 2 {0/1 A}',
    ]);
  });

  it('fetches missing VIEW-CHANGEs, and enters the view when they arrive', () => {
    const member = new Driver(2);
    const parts = [0, 1, 3].map((sender) => member.viewChange(sender, 1));
    member.receive(member.newView(1, parts, []));
    expect(member.takeEffects()).toEqual(['send fetch to 1']);
    for (const part of parts.slice(0, 2)) member.receive(part);
    member.takeEffects();
    expect(member.replica.state().view).toBe(0);
    member.receive(parts[2] as Signed);
    expect(member.takeEffects().filter((text) => !text.startsWith('send fetch'))).toContain('enter view 1');
  });

  it('does not vote for a NEW-VIEW entry until it has the batch', () => {
    const member = new Driver(2);
    const parts = [
      member.viewChange(0, 1, [member.certificate('A')]),
      member.viewChange(1, 1),
      member.viewChange(3, 1),
    ];
    for (const part of parts) member.receive(part);
    member.takeEffects();
    member.receive(member.newView(1, parts, ['A']));
    expect(member.takeEffects().filter((text) => text.startsWith('prepare'))).toEqual([]);
    member.from(1, { kind: 'batch', view: 0 as never, sequence: 0 as never, batch: member.batch('A') });
    expect(member.takeEffects()).toEqual(['persist batch', 'prepare 1/1 A']);
  });

  it('does not vote for a re-proposed batch that arrives after a stable checkpoint has passed its sequence number', () => {
    const ahead = new Driver(3);
    for (const [index, name] of ['A', 'B', 'C', 'D'].entries()) {
      ahead.prePrepare(name, { sequence: index + 1 });
      for (const sender of [0, 1, 2]) ahead.commit(sender, name, { sequence: index + 1 });
    }
    const { sequence, content } = ahead.signed.find((message) => message.kind === 'checkpoint')!;
    const member = new Driver(2);
    const parts = [0, 1, 3].map((sender) => member.viewChange(sender, 1, [member.certificate('A')]));
    for (const part of parts) member.receive(part);
    member.receive(member.newView(1, parts, ['A'])).prePrepare('B', { view: 1, sequence: 2 });
    for (const sender of [0, 3]) member.prepare(sender, 'A', { view: 1 });
    for (const sender of [0, 1, 3]) member.commit(sender, 'A', { view: 1 });
    for (const sender of [0, 1, 3]) member.from(sender, { kind: 'checkpoint', sequence, content });
    expect(member.takeEffects().slice(-2)).toEqual(['prepare 1/2 B', 'persist stable']);
    member.from(1, { kind: 'batch', view: 0 as never, sequence: 0 as never, batch: member.batch('A') });
    expect(member.takeEffects()).toEqual(['execute 1 A [0]']);
  });

  it('ignores a NEW-VIEW if it has itself already requested a higher view', () => {
    const member = waiting(2);
    member.timer('progress').receive(member.viewChange(0, 3)).receive(member.viewChange(3, 3));
    expect(member.replica.state().promisedView).toBe(3);
    const parts = [0, 1, 3].map((sender) => member.viewChange(sender, 1));
    for (const part of parts) member.receive(part);
    member.receive(member.newView(1, parts, []));
    expect(member.replica.state().view).toBe(0);
  });

  it('votes for a re-proposed batch that it has executed, without executing it again', () => {
    const member = new Driver(2);
    member.prePrepare('A').prepare(1, 'A').commit(0, 'A').commit(1, 'A').commit(3, 'A');
    const others = [member.viewChange(1, 1), member.viewChange(3, 1)];
    for (const message of others) member.receive(message);
    const own = member.signed.at(-1) as Signed<ViewChange>;
    member.takeEffects();
    member.receive(member.newView(1, [own, ...others], ['A'])).prepare(3, 'A', { view: 1 });
    for (const sender of [0, 1, 3]) member.commit(sender, 'A', { view: 1 });
    expect(member.takeEffects().filter((text) => text !== 'reject redundant')).toEqual([
      'persist newView',
      'enter view 1',
      'prepare 1/1 A',
      'persist prepared',
      'commit 1/1 A',
    ]);
    expect(member.replica.state().executed).toBe(1);
  });

  it('as the new leader, proposes new batches after the NEW-VIEW entries', () => {
    const leader = new Driver(1);
    leader.prePrepare('A').prepare(2, 'A').submit(envelopeOf('B'));
    leader.receive(leader.viewChange(2, 1)).receive(leader.viewChange(3, 1));
    leader.takeEffects();
    leader.batch('B');
    expect(leader.drained().takeEffects()).toEqual(['persist batch', 'prePrepare 1/2 B']);
  });

  it('reports a peer as Byzantine for sending two different VIEW-CHANGEs, or two different NEW-VIEWs, for one view', () => {
    const member = new Driver(2);
    member.receive(member.viewChange(3, 1)).receive(member.viewChange(3, 1, [member.certificate('A')]));
    expect(member.takeEffects()).toEqual(['persist evidence', 'accuse 3']);
    const parts = [0, 1, 3].map((sender) => member.viewChange(sender, 1));
    member.receive(member.newView(1, parts, [])).receive(member.newView(1, parts, ['A']));
    expect(member.takeEffects().filter((text) => text.startsWith('accuse'))).toEqual(['accuse 1']);
  });
});

describe('the computation of PBFT NEW-VIEW entries from VIEW-CHANGEs', () => {
  const plan0 = (viewChanges: readonly ViewChange[]): NewViewPlan => planNewView(viewChanges, testCommittee());
  const member = new Driver(0, { committee: testCommittee(4) });
  const viewChange = (sender: number, prepared: Parameters<Driver['viewChange']>[2], stable?: number): ViewChange => ({
    ...(member.viewChange(sender, 9, prepared) as Signed<ViewChange>),
    stable:
      stable === undefined
        ? undefined
        : {
            sequence: stable as Sequence,
            content: { stateDigest: member.digest('A'), boundary: 0 as Sequence, nextTableHash: member.digest('A') },
            signatures: [],
          },
  });

  it('selects for each sequence the digest prepared in the highest view', () => {
    const plan = plan0([
      viewChange(0, [member.certificate('old', { view: 1 })]),
      viewChange(1, [member.certificate('new', { view: 4 })]),
      viewChange(2, [member.certificate('older', { view: 0 })]),
    ]);
    expect(plan.entries).toEqual([{ sequence: 1, digest: member.digest('new') }]);
  });

  it('covers only sequence numbers above the highest stable checkpoint that any member reports', () => {
    const plan = plan0([
      viewChange(0, [member.certificate('A', { sequence: 2 }), member.certificate('B', { sequence: 6 })]),
      viewChange(1, [], 4),
      viewChange(2, []),
    ]);
    expect(plan.lowest).toBe(4);
    expect(plan.entries.map((entry) => [entry.sequence, entry.digest])).toEqual([
      [5, member.digest('null')],
      [6, member.digest('B')],
    ]);
  });

  it('does not depend on the order of its VIEW-CHANGEs', () => {
    const changes = [
      viewChange(0, [member.certificate('A', { view: 2 })]),
      viewChange(1, [member.certificate('B', { view: 3 })]),
      viewChange(2, [], 4),
    ];
    expect(plan0([...changes].reverse())).toEqual(plan0(changes));
  });

  it('detects a NEW-VIEW whose entries are missing or reordered', () => {
    const plan = plan0([viewChange(0, [member.certificate('A'), member.certificate('B', { sequence: 2 })])]);
    const entries = plan.entries.map((entry) => ({ ...entry, signature: portableHash(new Uint8Array(0)) }));
    expect(followsPlan(entries, plan)).toBe(true);
    expect(followsPlan(entries.slice(0, 1), plan)).toBe(false);
    expect(followsPlan([...entries].reverse(), plan)).toBe(false);
    expect(followsPlan([], plan)).toBe(false);
  });

  it('is tested on a cluster in which member 1 leads view 1', () => {
    expect(member.committee.leaderOf(1 as never)).toBe(1 as MemberIndex);
  });
});

it('a new PBFT leader that lacks a batch requests it from enough peers to include f + 1 not proven Byzantine', () => {
  const { table } = testCommittee(7, { f: 1, protocol: 2 });
  const members = table.members.map((member, index) => ({ ...member, isolated: index === 0 }));
  const leader = new Driver(2, { committee: new Committee({ ...table, epoch: 1 as Epoch, members }, portableHash) });
  for (const sender of [0, 1, 3, 4, 5, 6]) leader.receive(leader.viewChange(sender, 1, [leader.certificate('A')]));
  expect(leader.takeEffects().filter((told) => told.includes('fetch'))).toEqual(
    [0, 1, 3].map((to) => `send fetch to ${to}`),
  );
});
