import { NOTHING_RECOVERED } from '@concordat/consensus';
import { InvariantError } from '@concordat/protocol';
import { HostStoppedError } from './halt';
import { Bench } from './testing/bench';
import {
  askForView,
  batchOf,
  decide,
  digestOf,
  enterView,
  envelopeOf,
  prepareFrom,
  propose,
  signAs,
  statusOf,
  voteFor,
} from './testing/messages';

const LEAVES = /^(broadcast|send|committed|entered|left|accused)/;

interface Row {
  readonly name: string;
  readonly code: string;
  /** Injects the fault while a vote is waiting to be synced to disk. */
  readonly fault: (bench: Bench) => void;
}

const receive = (bench: Bench, n: number): void => bench.host.receive(prepareFrom(0, n));

const faults: Row[] = [
  { name: 'a failed disk sync', code: 'storage', fault: (bench) => bench.log.syncs.let(new Error('EIO')) },
  {
    name: 'a failed log append',
    code: 'storage',
    fault: (bench) => {
      bench.log.appendFails = true;
      bench.replica.on('prepare 2 of 0', voteFor('commit', 2));
      receive(bench, 2);
    },
  },
  {
    name: 'a failure to store a decision',
    code: 'storage',
    fault: (bench) => {
      bench.decisions.appendFails = true;
      bench.replica.on('prepare 2 of 0', decide(1));
      receive(bench, 2);
    },
  },
  {
    name: 'an InvariantError of the replica',
    code: 'invariant',
    fault: (bench) => {
      bench.replica.step = () => {
        throw new InvariantError('bug');
      };
      receive(bench, 2);
    },
  },
  {
    name: 'an InvariantError during message verification',
    code: 'invariant',
    fault: (bench) => {
      bench.beforeOpen = () => {
        throw new InvariantError('bug');
      };
      receive(bench, 2);
    },
  },
  {
    name: 'an unexpected exception in the consensus engine',
    code: 'defect',
    fault: (bench) => {
      bench.replica.step = () => {
        throw new TypeError('undefined is not a function');
      };
      receive(bench, 2);
    },
  },
  {
    name: 'a halt request from the consensus engine',
    code: 'replica',
    fault: (bench) => {
      bench.replica.on('prepare 2 of 0', { kind: 'halt', reason: 'state differs' }, voteFor('commit', 3));
      receive(bench, 2);
    },
  },
  {
    name: 'a submission that the replica does not respond to',
    code: 'invariant',
    fault: (bench) => {
      bench.replica.on('submit 4');
      bench.submit(envelopeOf(4)).catch(() => undefined);
    },
  },
  {
    name: 'a response without a matching submission',
    code: 'invariant',
    fault: (bench) => {
      bench.replica.on('prepare 2 of 0', { kind: 'admitted', envelope: envelopeOf(4) });
      receive(bench, 2);
    },
  },
];

describe("the replica's I/O runtime halts (fail-stop)", () => {
  it.each(faults)('on $name, and sends nothing more', async ({ code, fault }) => {
    const bench = new Bench().started();
    bench.log.syncs.held = true;
    bench.replica.on('prepare 1 of 0', voteFor('commit', 1), statusOf(1), {
      kind: 'startTimer',
      timer: 'status',
      delayMs: 10,
    });
    receive(bench, 1);
    await bench.settle();
    const waiting = bench.submit(envelopeOf(9));
    const told = expect(waiting).rejects.toBeInstanceOf(HostStoppedError);
    bench.replica.on('submit 9', voteFor('prepare', 9), { kind: 'admitted', envelope: envelopeOf(9) });
    fault(bench);
    await bench.settle();
    await told;
    expect(bench.halts).toMatchObject([{ code }]);
    expect(bench.host.state).toBe('halted');
    const whileHalting = bench.take();
    if (bench.log.syncs.waiting > 0) bench.log.syncs.let();
    receive(bench, 5);
    bench.clock.advance(100);
    await bench.settle();
    await bench.stop();
    expect(whileHalting.concat(bench.take()).filter((line) => LEAVES.test(line))).toEqual([]);
    expect(whileHalting.at(-1)).toBe('halted');
    expect(bench.halts).toHaveLength(1);
    await expect(bench.submit(envelopeOf(1))).rejects.toBeInstanceOf(HostStoppedError);
  });

  it('on a failed blocking disk sync', async () => {
    const bench = new Bench({ groupCommit: 'sync' }).started();
    bench.log.syncNowFails = true;
    bench.replica.on('prepare 1 of 0', voteFor('commit', 1));
    receive(bench, 1);
    await bench.settle();
    expect(bench.halts).toMatchObject([{ code: 'storage', message: 'fsync failed' }]);
    expect(bench.take().filter((line) => LEAVES.test(line))).toEqual([]);
  });

  it('when flushing a backlog of committed batches to disk fails', async () => {
    const bench = new Bench().started();
    bench.decisions.flushes.held = true;
    bench.decisions.append = () => (bench.decisions.isLagging = true);
    bench.replica.on('prepare 1 of 0', decide(1), voteFor('commit', 2));
    receive(bench, 1);
    await bench.settle();
    bench.take();
    bench.decisions.flushes.let(new Error('EIO'));
    expect([bench.take(), bench.halts]).toMatchObject([['halted'], [{ code: 'storage', message: 'EIO' }]]);
  });

  it('when the consensus engine requests a halt at startup, and processes no further event', async () => {
    const bench = new Bench();
    bench.replica.on('start', { kind: 'halt', reason: 'state differs' });
    bench.host.start();
    await bench.settle();
    expect(bench.take()).toEqual(['step start', 'halted']);
  });

  it("when a peer's message contains a vote by this replica that the replica has no record of casting", async () => {
    const bench = new Bench().started();
    bench.replica.unknownVote = () => 'its key has voted';
    receive(bench, 1);
    await bench.settle();
    expect(bench.take()).toEqual(['halted']);
    expect(bench.halts).toEqual([{ code: 'unknown-vote', message: 'its key has voted' }]);
  });

  it('when an observer callback throws', async () => {
    const bench = new Bench(
      {},
      {
        observer: {
          viewLeft: () => {
            throw new Error('metrics');
          },
        },
      },
    ).started();
    bench.replica.on('prepare 1 of 0', { kind: 'viewLeft', view: 0 as never, reason: 'timeout' }, statusOf(1));
    receive(bench, 1);
    await bench.settle();
    expect(bench.host.state).toBe('halted');
    expect(bench.take().filter((line) => LEAVES.test(line))).toEqual([]);
  });
});

describe("a vote that contradicts the member's own earlier vote or view change", () => {
  it.each([
    {
      name: 'another digest for a slot',
      first: voteFor('commit', 5),
      second: voteFor('commit', 5, { content: digestOf('b') }),
    },
    { name: 'another batch for a slot', first: propose(5, batchOf(1)), second: propose(5, batchOf(2)) },
    {
      name: 'a vote for a view before the current one',
      first: enterView(2),
      second: voteFor('commit', 5, { inView: 1 }),
    },
    {
      name: 'a vote for a view that the member has left',
      first: askForView(2),
      second: voteFor('commit', 5, { inView: 1 }),
    },
  ])('makes the member halt instead of signing (case: $name)', async ({ first, second }) => {
    let sealed = 0;
    const bench = new Bench(
      {},
      {
        signMessage: (draft) => {
          sealed++;
          return signAs(draft);
        },
      },
    ).started();
    bench.replica.on('prepare 1 of 0', first);
    bench.replica.on('prepare 2 of 0', second, statusOf(1));
    receive(bench, 1);
    await bench.settle();
    receive(bench, 2);
    await bench.settle();
    expect(sealed).toBe(first.kind === 'vote' ? 1 : 0);
    expect(bench.halts).toMatchObject([{ code: 'invariant' }]);
  });

  it('halts the member even if the earlier vote was signed before a restart', async () => {
    const votes = [signAs({ kind: 'commit', view: 0 as never, sequence: 5 as never, digest: digestOf('a') })];
    const bench = new Bench({}, { recovered: { ...NOTHING_RECOVERED, votes } }).started();
    bench.replica.on('prepare 1 of 0', voteFor('commit', 5, { content: digestOf('b') }));
    receive(bench, 1);
    await bench.settle();
    expect(bench.halts).toMatchObject([{ code: 'invariant' }]);
  });
});

describe('shutdown of the replica host (I/O runtime)', () => {
  it('syncs and sends pending votes, flushes decisions, and accepts no new input', async () => {
    const bench = new Bench().started();
    bench.log.syncs.held = true;
    bench.replica.on('prepare 1 of 0', voteFor('commit', 1), decide(1), {
      kind: 'startTimer',
      timer: 'status',
      delayMs: 5,
    });
    receive(bench, 1);
    await bench.settle();
    bench.take();
    const waiting = expect(bench.submit(envelopeOf(9))).rejects.toBeInstanceOf(HostStoppedError);
    const stopped = Promise.all([bench.stop(), bench.stop()]);
    receive(bench, 2);
    bench.clock.advance(100);
    await bench.settle();
    expect([bench.take(), bench.host.state]).toEqual([[], 'stopping']);
    bench.log.syncs.let();
    await stopped;
    await waiting;
    await bench.settle();
    expect(bench.take()).toEqual(['sync ends', 'broadcast: commit 1', 'committed 1', 'flush begins', 'flush ends']);
    expect([bench.host.state, bench.clock.timersRunning, bench.halts]).toEqual(['stopped', 0, []]);
  });

  it('completes all steps even if a response callback calls back into the host', async () => {
    const bench = new Bench().started();
    bench.log.syncs.held = true;
    bench.replica.on(
      'submit 1',
      voteFor('prepare', 1),
      decide(1),
      { kind: 'admitted', envelope: envelopeOf(1) },
      statusOf(0),
    );
    bench.host.submit(envelopeOf(1), () => bench.host.reconcile());
    await bench.settle();
    bench.host.stop(() => bench.journal.push('stopped'));
    bench.log.syncs.let();
    expect(bench.take().slice(-4)).toEqual(['broadcast: status 0', 'flush begins', 'flush ends', 'stopped']);
  });

  it('reports a storage failure during the final flush', async () => {
    const bench = new Bench().started();
    bench.decisions.flushes.held = true;
    bench.replica.on('prepare 1 of 0', decide(1));
    receive(bench, 1);
    await bench.settle();
    const stopped = bench.stop();
    await bench.settle();
    bench.decisions.flushes.let(new Error('EIO'));
    await stopped;
    expect(bench.halts).toMatchObject([{ code: 'storage', message: 'EIO' }]);
  });

  it('stops a host that never started, and prevents a later start', async () => {
    const bench = new Bench();
    await bench.stop();
    expect(bench.host.state).toBe('stopped');
    expect(() => bench.host.start()).toThrow('stopped');
  });
});
