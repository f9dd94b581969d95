import type { Effect } from '@concordat/consensus';
import {
  Committee,
  encodeMessage,
  Epochs,
  memberIndex,
  type Millis,
  NULL_DIGEST,
  OBSERVER,
  portableHash,
  reject,
  sequence,
  view,
} from '@concordat/protocol';
import { DURATION_UNKNOWN } from '@concordat/records';
import { Bench } from './testing/bench';
import {
  batchOf,
  COMMITTEE,
  decide,
  digestOf,
  draftOf,
  envelopeOf,
  prepareFrom,
  propose,
  proposeBlock,
  relayFrom,
  signAs,
  SELF,
  voteFor,
  voteForBlock,
} from './testing/messages';

const steps = (bench: Bench): string[] =>
  bench
    .take()
    .filter((line) => line.startsWith('step '))
    .map((line) => line.slice(5));

describe("an event loop turn of the replica's I/O runtime", () => {
  it('passes the time of the separate request-deadline clock to the consensus engine only with client requests', async () => {
    const deadlineClock = (): Millis => 9_000_000 as Millis;
    const bench = new Bench({}, { deadlineClock }).started();
    const step = jest.spyOn(bench.replica, 'step');
    bench.replica.on('submit 1', { kind: 'admitted', envelope: envelopeOf(1) });
    void bench.submit(envelopeOf(1));
    bench.host.receive(prepareFrom(0, 1));
    await bench.settle();
    const events = step.mock.calls.map(([event]) => event);
    expect(events.filter((event) => 'deadlineClock' in event)).toMatchObject([
      { kind: 'submit', deadlineClock: 9_000_000 },
    ]);
    expect(events.length).toBeGreaterThan(1);
    expect(events.filter(({ clock }) => clock > 1_000_000)).toEqual([]);
  });

  it('delivers all queued messages to the consensus engine, then tells it once that the queue is empty', async () => {
    const bench = new Bench().started();
    for (const n of [1, 2, 3]) bench.host.receive(prepareFrom(0, n));
    await bench.settle();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'prepare 2 of 0', 'prepare 3 of 0', 'drained']);
  });

  it('ends at the event limit, and leaves the remaining events to the next turn', () => {
    const bench = new Bench({ eventsPerTurnMax: 2 }).started();
    for (const n of [1, 2, 3]) bench.host.receive(prepareFrom(0, n));
    bench.clock.turn();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'prepare 2 of 0', 'drained']);
    bench.clock.turn();
    expect(steps(bench)).toEqual(['prepare 3 of 0', 'drained']);
  });

  it('ends at the time limit, but processes at least one event', () => {
    const bench = new Bench({ turnMs: 8 }).started();
    bench.clock.costMs = 3;
    for (const n of [1, 2, 3]) bench.host.receive(prepareFrom(0, n));
    bench.clock.turn();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'prepare 2 of 0', 'drained']);
    bench.clock.costMs = 50;
    bench.clock.turn();
    expect(steps(bench)).toEqual(['prepare 3 of 0', 'drained']);
  });

  it('does not call the consensus engine at all if the only received message is malformed', async () => {
    const bench = new Bench().started();
    bench.beforeOpen = () => {
      throw new RangeError('a decoder stumbles');
    };
    bench.host.receive(prepareFrom(0, 1));
    await bench.settle();
    expect(steps(bench)).toEqual([]);
    expect(bench.rejections).toEqual(['malformed of 0']);
  });

  it('pauses while too many outgoing messages wait for a disk sync', async () => {
    const bench = new Bench({ outboxEffectsMax: 2 }).started();
    bench.log.syncs.held = true;
    for (const n of [1, 2, 3]) {
      bench.replica.on(`prepare ${String(n)} of 0`, voteFor('commit', n));
      bench.host.receive(prepareFrom(0, n));
    }
    await bench.settle();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'prepare 2 of 0', 'drained']);
    bench.log.syncs.let();
    await bench.settle();
    expect(steps(bench)).toEqual(['commit 1 of 1', 'commit 2 of 1', 'prepare 3 of 0', 'drained']);
  });

  it('pauses while too many bytes wait for a disk sync', async () => {
    const bench = new Bench({ unsyncedBytesMax: 100 }).started();
    bench.log.syncs.held = true;
    bench.replica.on('prepare 1 of 0', voteFor('commit', 1));
    for (const n of [1, 2]) bench.host.receive(prepareFrom(0, n));
    await bench.settle();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'drained']);
    bench.log.syncs.let();
    await bench.settle();
    expect(steps(bench)).toEqual(['commit 1 of 1', 'prepare 2 of 0', 'drained']);
  });
});

describe("a replica's queue of incoming messages", () => {
  it('prioritizes consensus messages over client requests, without starving either', async () => {
    const bench = new Bench({ consensusPerClient: 2 }).started();
    for (const nonce of [1, 2]) bench.host.receive(relayFrom(2, nonce));
    for (const n of [1, 2, 3, 4, 5]) bench.host.receive(prepareFrom(0, n));
    await bench.settle();
    expect(steps(bench)).toEqual([
      'prepare 1 of 0',
      'prepare 2 of 0',
      'requests 0 of 2',
      'prepare 3 of 0',
      'prepare 4 of 0',
      'requests 0 of 2',
      'prepare 5 of 0',
      'drained',
    ]);
  });

  it("processes the member's own votes first", async () => {
    const bench = new Bench({ eventsPerTurnMax: 1 }).started();
    bench.replica.on('prepare 1 of 0', voteFor('commit', 1));
    for (const n of [1, 2]) bench.host.receive(prepareFrom(0, n));
    bench.clock.turn();
    await bench.settle();
    expect(steps(bench)).toEqual([
      'prepare 1 of 0',
      'drained',
      'commit 1 of 1',
      'drained',
      'prepare 2 of 0',
      'drained',
    ]);
  });

  it('drops the newest messages of a member over its quota, without affecting other members', async () => {
    const bench = new Bench({ inboxPerMemberMessagesMax: 2 }).started();
    for (const n of [1, 2, 3, 4]) bench.host.receive(prepareFrom(0, n));
    bench.host.receive(prepareFrom(2, 1));
    await bench.settle();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'prepare 1 of 2', 'prepare 2 of 0', 'drained']);
    expect(bench.overflows).toEqual(['consensus of 0', 'consensus of 0']);
  });

  it("does not charge a member's quota for messages that a non-member sends in its name", async () => {
    const bench = new Bench({ inboxPerMemberMessagesMax: 2 }).started();
    for (const n of [1, 2, 3]) bench.host.receive(prepareFrom(0, n), OBSERVER);
    for (const n of [4, 5]) bench.host.receive(prepareFrom(0, n));
    await bench.settle();
    expect(bench.overflows).toEqual([`consensus of ${String(OBSERVER)}`]);
    expect(steps(bench).sort()).toEqual(['drained', ...[1, 2, 4, 5].map((n) => `prepare ${String(n)} of 0`)]);
  });

  it('counts a forwarded message against the quota of the member that forwarded it, not the member that signed it', async () => {
    const bench = new Bench({ inboxPerMemberMessagesMax: 1 }).started();
    bench.host.receive(prepareFrom(0, 1), memberIndex(3));
    bench.host.receive(prepareFrom(0, 2), memberIndex(3));
    bench.host.receive(prepareFrom(0, 3), memberIndex(0));
    await bench.settle();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'prepare 3 of 0', 'drained']);
    expect(bench.overflows).toEqual(['consensus of 3']);
  });

  it('rejects a submission immediately when the queue is full', async () => {
    const bench = new Bench({ submitsMax: 1 }).started();
    bench.replica.on('submit 1', { kind: 'admitted', envelope: envelopeOf(1) });
    const first = bench.submit(envelopeOf(1));
    expect(await bench.submit(envelopeOf(2))).toMatchObject({ code: 'pool_full' });
    await bench.settle();
    expect(await first).toBeUndefined();
  });

  it('drops malformed, wrong-epoch and non-member messages, and proposals from non-leaders, before verifying any signature', async () => {
    const bench = new Bench().started();
    bench.beforeOpen = () => {
      throw new Error('opened');
    };
    const vote = { kind: 'prepare', view: view(0), sequence: sequence(1), digest: digestOf('a') } as const;
    const proposal = { ...vote, kind: 'prePrepare', digest: NULL_DIGEST, batch: undefined } as const;
    const bytes = prepareFrom(0, 1);
    const otherEpoch = bytes.slice();
    otherEpoch[9] = 1;
    for (const hostile of [
      new Uint8Array(0),
      bytes.subarray(0, 30),
      Uint8Array.of(2, ...bytes.subarray(1)),
      otherEpoch,
      encodeMessage(signAs(vote, memberIndex(4))),
      encodeMessage(signAs(proposal, memberIndex(2))),
    ]) {
      bench.host.receive(hostile, memberIndex(3));
    }
    await bench.settle();
    expect(steps(bench)).toEqual([]);
    expect(bench.rejections).toEqual([
      'malformed of 3',
      'malformed of 3',
      'unsupported_version of 3',
      'wrong_epoch of 0',
      'not_a_member of 4',
      'not_the_leader of 2',
    ]);
  });

  it("ignores the member's own votes received from the network", async () => {
    const bench = new Bench().started();
    bench.host.receive(prepareFrom(1, 1));
    await bench.settle();
    expect(bench.take()).toEqual([]);
    expect(bench.rejections).toEqual([]);
  });

  it("accepts the replica's own HotStuff proposal back from a peer, since the replica may have lost it in a crash", async () => {
    const committee = new Committee({ ...COMMITTEE.table, engine: 'hotstuff' }, portableHash);
    const bench = new Bench({}, { committee }).started();
    const inView = [1, 2, 3, 4, 5].find((each) => committee.leaderOf(view(each)) === SELF)!;
    bench.host.receive(encodeMessage(signAs(draftOf(proposeBlock(inView, 1)))), memberIndex(2));
    await bench.settle();
    expect(steps(bench)).toEqual(['proposal 1 of 1', 'drained']);
  });

  it('verifies a message when it is processed, not when it arrives', async () => {
    const bench = new Bench().started();
    const opened: number[] = [];
    bench.beforeOpen = (statement) => opened.push(statement.sequence);
    bench.host.receive(prepareFrom(0, 1));
    expect(opened).toEqual([]);
    await bench.settle();
    expect(opened).toEqual([1]);
  });

  it('reports a message that fails verification', async () => {
    const bench = new Bench({}, { verify: () => reject('bad_signature', '') }).started();
    bench.host.receive(prepareFrom(2, 1));
    await bench.settle();
    expect(bench.rejections).toEqual(['bad_signature of 2']);
  });
});

describe("a replica's timers", () => {
  const start = (timer: 'status' | 'progress', delayMs: number) => ({ kind: 'startTimer', timer, delayMs }) as const;

  it('fire once, after the messages that have already arrived', async () => {
    const bench = new Bench();
    bench.replica.on('start', start('progress', 100));
    bench.started();
    bench.clock.advance(99);
    await bench.settle();
    expect(steps(bench)).toEqual([]);
    bench.clock.advance(1);
    bench.host.receive(prepareFrom(0, 1));
    await bench.settle();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'timer progress', 'drained']);
    bench.clock.advance(1000);
    await bench.settle();
    expect(steps(bench)).toEqual([]);
  });

  it('are reset by startTimer and stopped by cancelTimer', async () => {
    const bench = new Bench();
    bench.replica.on('start', start('progress', 100), start('status', 100));
    bench.replica.on('prepare 1 of 0', start('progress', 100), { kind: 'cancelTimer', timer: 'status' });
    bench.started();
    bench.clock.advance(60);
    bench.host.receive(prepareFrom(0, 1));
    await bench.settle();
    steps(bench);
    bench.clock.advance(60);
    await bench.settle();
    expect(steps(bench)).toEqual([]);
    bench.clock.advance(40);
    await bench.settle();
    expect(steps(bench)).toEqual(['timer progress', 'drained']);
  });

  it('do not fire, even if already due, when the handling of an earlier message cancels or restarts them', async () => {
    const bench = new Bench();
    bench.replica.on('start', start('progress', 100), start('status', 100));
    bench.replica.on('prepare 1 of 0', { kind: 'cancelTimer', timer: 'progress' }, start('status', 50));
    bench.started();
    bench.host.receive(prepareFrom(0, 1));
    bench.clock.advance(100);
    await bench.settle();
    expect(steps(bench)).toEqual(['prepare 1 of 0', 'drained']);
    bench.clock.advance(50);
    await bench.settle();
    expect(steps(bench)).toEqual(['timer status', 'drained']);
  });

  it('start immediately, without waiting for a disk sync', async () => {
    const bench = new Bench().started();
    bench.log.syncs.held = true;
    bench.replica.on('prepare 1 of 0', voteFor('commit', 1), start('progress', 10));
    bench.host.receive(prepareFrom(0, 1));
    await bench.settle();
    expect(bench.clock.timersRunning).toBe(1);
  });
});

describe('the measured commit latency of a request', () => {
  it("runs from the request's first arrival to its commit, and is unknown if no arrival was recorded", async () => {
    const bench = new Bench({ arrivalsMax: 2 }).started();
    bench.replica.on('submit 1', { kind: 'admitted', envelope: envelopeOf(1) });
    void bench.submit(envelopeOf(1));
    await bench.settle();
    bench.clock.advance(30);
    bench.host.receive(relayFrom(0, 1));
    bench.host.receive(relayFrom(0, 2));
    await bench.settle();
    bench.clock.advance(12);
    bench.replica.on('prepare 1 of 0', decide(1, batchOf(1, 2, 3)), decide(2, batchOf(1)));
    bench.host.receive(prepareFrom(0, 1));
    await bench.settle();
    expect(bench.decisions.durations).toEqual([[42, 12, DURATION_UNKNOWN], [DURATION_UNKNOWN]]);
  });

  it.each([
    { what: 'a PRE-PREPARE', engine: 'pbft', proposal: propose(1, batchOf(1, 2)), next: voteFor('commit', 1) },
    { what: 'a block', engine: 'hotstuff', proposal: proposeBlock(1, 1, batchOf(1, 2)), next: voteForBlock(1, 1) },
  ] as const)(
    "starts when the leader's proposal arrives, if the member had not seen the request before (proposal: $what)",
    async ({ engine, proposal, next }) => {
      const committee = new Committee({ ...COMMITTEE.table, engine }, portableHash);
      const epochs = new Epochs(portableHash, committee.table);
      const bench = new Bench({}, { committee, epochs }).started();
      const from = (effect: Effect): Uint8Array => encodeMessage(signAs(draftOf(effect), memberIndex(0)));
      bench.host.receive(from(proposal));
      await bench.settle();
      bench.clock.advance(12);
      bench.replica.on('drained', decide(1, batchOf(1, 2)));
      bench.host.receive(from(next));
      await bench.settle();
      expect(bench.decisions.durations).toEqual([[12, 12]]);
    },
  );

  it('is unknown if the arrival time was evicted from a full cache, and 0 if the clock was set back', async () => {
    const bench = new Bench({ arrivalsMax: 2 }).started();
    for (const nonce of [1, 2, 3]) bench.host.receive(relayFrom(0, nonce));
    await bench.settle();
    bench.clock.time -= 500;
    bench.replica.on('prepare 1 of 0', decide(1, batchOf(1, 2, 3)));
    bench.host.receive(prepareFrom(0, 1));
    await bench.settle();
    expect(bench.decisions.durations).toEqual([[DURATION_UNKNOWN, 0, 0]]);
  });
});

it('the replica host reports the number of queued messages', async () => {
  const bench = new Bench().started();
  bench.host.receive(prepareFrom(0, 1));
  expect(bench.host.waiting).toBe(1);
  await bench.settle();
  expect(bench.host.waiting).toBe(0);
});
