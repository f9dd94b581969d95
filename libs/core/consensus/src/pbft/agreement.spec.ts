import type { Millis } from '@concordat/protocol';
import { Driver } from '../testing/driver';
import { envelopeOf, testCommittee } from '../testing/fixtures';

interface Row {
  readonly name: string;
  readonly self?: number;
  readonly n?: number;
  readonly run: (member: Driver) => void;
  readonly effects: readonly string[];
}

const rows: Row[] = [
  {
    name: 'persists the proposed batch before sending PREPARE',
    run: (m) => m.prePrepare('A'),
    effects: ['persist batch', 'prepare 0/1 A'],
  },
  {
    name: 'sends COMMIT on a quorum of votes, counting the leader and itself',
    run: (m) => m.prePrepare('A').prepare(2, 'A'),
    effects: ['persist batch', 'prepare 0/1 A', 'persist prepared', 'commit 0/1 A'],
  },
  {
    name: 'counts a repeated PREPARE once (n = 7, quorum 5)',
    n: 7,
    run: (m) => m.prePrepare('A').prepare(2, 'A').prepare(2, 'A').prepare(2, 'A'),
    effects: ['persist batch', 'prepare 0/1 A'],
  },
  {
    name: 'keeps PREPAREs that come before the proposal',
    run: (m) => m.prepare(2, 'A').prepare(3, 'A').prePrepare('A'),
    effects: ['persist batch', 'prepare 0/1 A', 'persist prepared', 'commit 0/1 A'],
  },
  {
    name: 'does not count PREPAREs for another digest',
    run: (m) => m.prePrepare('A').prepare(2, 'B').prepare(3, 'B'),
    effects: ['persist batch', 'prepare 0/1 A'],
  },
  {
    name: 'executes on a quorum of COMMITs',
    run: (m) => m.prePrepare('A').prepare(2, 'A').commit(2, 'A').commit(3, 'A'),
    effects: ['persist batch', 'prepare 0/1 A', 'persist prepared', 'commit 0/1 A', 'execute 1 A [0]'],
  },
  {
    name: 'counts a repeated COMMIT once',
    run: (m) => m.prePrepare('A').commit(2, 'A').commit(2, 'A').commit(2, 'A'),
    effects: ['persist batch', 'prepare 0/1 A'],
  },
  {
    name: 'executes the batch that a quorum committed, even if it prepared another batch',
    run: (m) => {
      m.prePrepare('A').commit(0, 'B').commit(2, 'B').commit(3, 'B');
      m.from(2, { kind: 'batch', view: 0 as never, sequence: 0 as never, batch: m.batch('B') });
    },
    effects: ['persist batch', 'prepare 0/1 A', 'execute 1 B [0]'],
  },
  {
    name: 'does not vote for a proposal that contradicts what was decided',
    run: (m) => m.commit(0, 'B').commit(2, 'B').commit(3, 'B').prePrepare('A'),
    effects: [],
  },
  {
    name: 'executes in sequence order',
    run: (m) => {
      for (const sender of [0, 2, 3]) m.commit(sender, 'B', { sequence: 2 });
      m.prePrepare('B', { sequence: 2 }).prePrepare('A');
      for (const sender of [0, 2, 3]) m.commit(sender, 'A');
    },
    effects: ['persist batch', 'prepare 0/2 B', 'persist batch', 'prepare 0/1 A', 'execute 1 A [0]', 'execute 2 B [0]'],
  },
  {
    name: 'reports a leader that sends two proposals for one slot, and keeps the first proposal',
    run: (m) => m.prePrepare('A').prePrepare('B'),
    effects: ['persist batch', 'prepare 0/1 A', 'persist evidence', 'accuse 0', 'reject conflicting_proposal'],
  },
  {
    name: 'reports a peer only once for sending conflicting PREPAREs',
    run: (m) => m.prepare(2, 'A').prepare(2, 'B').prepare(2, 'C'),
    effects: ['persist evidence', 'accuse 2'],
  },
  {
    name: 'accuses a member that commits two digests, and does not count the second COMMIT',
    run: (m) => m.prePrepare('A').commit(2, 'A').commit(2, 'B').commit(3, 'B').commit(0, 'B'),
    effects: ['persist batch', 'prepare 0/1 A', 'persist evidence', 'accuse 2'],
  },
  {
    name: 'rejects a new proposal without its batch',
    run: (m) =>
      m.from(0, {
        kind: 'prePrepare',
        view: 0 as never,
        sequence: 1 as never,
        digest: m.digest('A'),
        batch: undefined,
      }),
    effects: ['reject malformed'],
  },
  {
    name: 'prepares the null batch, which has no content to store',
    run: (m) => m.prePrepare('null'),
    effects: ['prepare 0/1 null'],
  },
  {
    name: 'rejects a proposal above the sequence window',
    run: (m) => m.prePrepare('A', { sequence: 9 }),
    effects: ['reject outside_window'],
  },
  {
    name: 'accepts a proposal for the last sequence of the window',
    run: (m) => m.prePrepare('A', { sequence: 8 }),
    effects: ['persist batch', 'prepare 0/8 A'],
  },
  {
    name: 'does not vote for a proposal for a future view',
    run: (m) => m.prePrepare('A', { view: 4 }),
    effects: [],
  },
  {
    name: 'rejects a new proposal whose timestamp is far from the local clock',
    run: (m) => {
      m.now = 1000 + 10_001;
      m.prePrepare('A');
    },
    effects: ['reject time_out_of_bounds'],
  },
  {
    name: 'does not execute a request whose nonce was already used',
    run: (m) => {
      m.prePrepare('A').prePrepare('A', { sequence: 2 });
      for (const sequence of [1, 2]) for (const sender of [0, 2, 3]) m.commit(sender, 'A', { sequence });
    },
    effects: ['persist batch', 'prepare 0/1 A', 'persist batch', 'prepare 0/2 A', 'execute 1 A [0]', 'execute 2 A [1]'],
  },
  {
    name: 'as leader, persists and proposes a batch once its event queue is empty, and counts that as its vote',
    self: 0,
    run: (m) => {
      const envelope = envelopeOf('A');
      m.submit(envelope);
      expect(m.takeEffects()).toEqual([]);
      m.call(m.batch('A').digest, 'A');
      m.drained().prepare(1, 'A').prepare(2, 'A');
    },
    effects: ['persist batch', 'prePrepare 0/1 A', 'persist prepared', 'commit 0/1 A'],
  },
  {
    name: 'as a backup, forwards the requests of its clients to the leader',
    run: (m) => m.submit(envelopeOf('A')).drained(),
    effects: ['send requests to 0'],
  },
];

describe('a PBFT member in normal operation', () => {
  it.each(rows)('$name', ({ self = 1, n = 4, run, effects }) => {
    const member = new Driver(self, { committee: testCommittee(n) });
    run(member);
    expect(member.takeEffects()).toEqual(effects);
  });

  it('limits proposals in flight to the pipeline depth, and proposes more after execution', () => {
    const leader = new Driver(0, { config: { pipelineDepth: 2, batchSize: 1 } });
    for (const name of ['A', 'B', 'C']) leader.submit(envelopeOf(name));
    for (const name of ['A', 'B', 'C']) leader.batch(name);
    leader.drained();
    expect(leader.takeEffects()).toEqual(['persist batch', 'prePrepare 0/1 A', 'persist batch', 'prePrepare 0/2 B']);
    // The leader could not yet propose all envelopes. After a short delay, it relays those that are still waiting to
    // the other members.
    leader.now += 100;
    expect(leader.timer('relay').takeEffects()).toEqual(['broadcast requests']);
    leader.now -= 100;
    for (const sender of [1, 2, 3]) leader.commit(sender, 'A');
    leader.drained();
    expect(leader.takeEffects()).toEqual(['execute 1 A [0]', 'persist batch', 'prePrepare 0/3 C']);
  });

  it.each([
    { eagerDepth: 1, sizes: [1, 2, 2, 2] },
    { eagerDepth: 2, sizes: [1, 1, 2, 2] },
    { eagerDepth: 9, sizes: [1, 1, 1, 1] },
  ])(
    'as leader, waits for full batches once a configured number of proposals is in flight (threshold: $eagerDepth)',
    ({ eagerDepth, sizes }) => {
      const leader = new Driver(0, { config: { pipelineDepth: 4, batchSize: 2, eagerDepth } });
      for (const name of ['A', 'B', 'C', 'D', 'E', 'F', 'G']) leader.submit(envelopeOf(name)).drained();
      const proposals = leader.signed.filter((message) => message.kind === 'prePrepare');
      expect(proposals.map((message) => message.batch?.envelopes.length)).toEqual(sizes);
    },
  );

  it('forwards the first client request of a burst to the leader immediately, and the rest later in one message', () => {
    const member = new Driver(1);
    member.submit(envelopeOf('A')).drained().submit(envelopeOf('B')).drained().submit(envelopeOf('C')).drained();
    expect(member.takeEffects()).toEqual(['send requests to 0']);
    expect(member.timer('relay').takeEffects()).toEqual(['send requests to 0']);
    member.now += 5;
    expect(member.submit(envelopeOf('D')).drained().takeEffects()).toEqual(['send requests to 0']);
  });

  it('reports the phase and the vote counts of a pending request bundle', () => {
    const member = new Driver(1);
    const envelope = envelopeOf('A');
    expect(member.replica.progressOf(envelope.id)).toBeUndefined();
    member.submit(envelope);
    expect(member.replica.progressOf(envelope.id)).toMatchObject({ phase: 'waiting' });
    member.prePrepare('A');
    expect(member.replica.progressOf(envelope.id)).toMatchObject({
      phase: 'prepare',
      sequence: 1,
      votes: { prePrepare: 1, prepare: 1, commit: 0 },
    });
    member.prepare(2, 'A');
    expect(member.replica.progressOf(envelope.id)).toMatchObject({
      phase: 'commit',
      votes: { prePrepare: 1, prepare: 2, commit: 1 },
    });
  });

  it('is deterministic: the same input events produce the same outputs', () => {
    const run = (): unknown[] => {
      const member = new Driver(1);
      member.prePrepare('A').prepare(2, 'A').commit(2, 'A').commit(3, 'A').timer('status');
      return member.takeEffects(['start ', 'cancel ', 'broadcast status', 'admit']);
    };
    expect(run()).toEqual(run());
  });

  it("executes a batch with the timestamp that the leader put in it, not with the local clock's time", () => {
    const member = new Driver(1);
    member.now = 5000;
    member.prePrepare('A');
    for (const sender of [0, 2, 3]) member.commit(sender, 'A');
    expect(member.replica.state().logTime).toBe(1000 as Millis);
  });
});
