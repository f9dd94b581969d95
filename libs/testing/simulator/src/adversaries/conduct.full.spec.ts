import type { CommittedBlock } from '@concordat/consensus';
import type { EngineName, MemberIndex, MessageKind } from '@concordat/protocol';
import type { Adversary } from './adversary';
import {
  CALM,
  Cluster,
  quickHash,
  Random,
  runSchedule,
  settle,
  START,
  STRATEGIES_OF,
  Workload,
  type Checker,
  type Fault,
  type Strategy,
} from '../index';
import { createAdversary } from './index';

/**
 * Counts how often a Byzantine strategy deviates from the protocol: the messages that it withholds or changes, by kind,
 * and the extra messages that it sends.
 */
interface Misdeeds {
  readonly withheld: Map<MessageKind, number>;
  readonly changed: Map<MessageKind, number>;
  unasked: number;
}

const count = (counts: Map<MessageKind, number>, kind: MessageKind): void =>
  void counts.set(kind, (counts.get(kind) ?? 0) + 1);

/**
 * Returns a factory for an adversary that follows `strategy`. The adversary's deviations from the protocol are counted
 * in `misdeeds`.
 */
function observed(strategy: Strategy, misdeeds: Misdeeds) {
  return (tools: Parameters<typeof createAdversary>[1]): Adversary => {
    const transmit: typeof tools.transmit = (to, packet) => {
      misdeeds.unasked++;
      tools.transmit(to, packet);
    };
    const adversary = createAdversary(strategy, { ...tools, transmit });
    return {
      divert: (message, to) => {
        const instead = adversary.divert(message, to);
        if (instead.length === 0) count(misdeeds.withheld, message.kind);
        else if (instead.length > 1 || instead[0] !== message) count(misdeeds.changed, message.kind);
        return instead;
      },
      observe: (message) => adversary.observe?.(message),
      act: () => adversary.act?.(),
    };
  };
}

interface Row {
  readonly withheld?: readonly MessageKind[];
  readonly changed?: readonly MessageKind[];
  readonly unasked?: boolean;
  /** Whether honest members obtain evidence against a member that follows this strategy. */
  readonly proven?: boolean;
}

/** The deviations from the protocol that each Byzantine strategy must produce. */
const TABLE: { readonly [E in EngineName]: Readonly<Record<(typeof STRATEGIES_OF)[E][number], Row>> } = {
  pbft: {
    'equivocating-leader': { changed: ['prePrepare', 'commit'], proven: true },
    silent: { withheld: ['prePrepare', 'commit', 'status'] },
    'double-voter': { changed: ['prepare', 'commit'], unasked: true, proven: true },
    noise: { unasked: true },
    'new-view-liar': { changed: ['viewChange', 'newView'], proven: true },
    'withholding-leader': { withheld: ['prePrepare', 'newView', 'batch', 'decided', 'requests'] },
    'view-rusher': { unasked: true },
    'false-status': { changed: ['status'], withheld: ['decided', 'batch'] },
    censor: { changed: ['prePrepare', 'requests'], withheld: ['requests'] },
    'slow-leader': { withheld: ['prePrepare', 'newView'], unasked: true },
    'bad-supplier': { changed: ['status', 'batch', 'decided'] },
    hoarder: { withheld: ['prePrepare', 'commit', 'batch', 'decided'] },
    'lonely-new-view': { changed: ['viewChange', 'newView'] },
    selective: { withheld: ['prePrepare', 'prepare', 'commit', 'viewChange', 'status'] },
  },
  hotstuff: {
    'equivocating-leader': { changed: ['proposal'], unasked: true, proven: true },
    silent: { withheld: ['proposal', 'vote', 'status'] },
    'double-voter': { changed: ['vote'], unasked: true, proven: true },
    noise: { unasked: true },
    'withholding-leader': { withheld: ['proposal', 'decided', 'requests'] },
    'force-locker': { withheld: ['proposal'] },
    'stale-leader': { changed: ['proposal'] },
    'double-timeouts': { changed: ['timeout'], unasked: true, proven: true },
    'false-sync': { changed: ['syncInfo'], unasked: true },
    'false-status': { changed: ['status'], withheld: ['decided'] },
    censor: { changed: ['proposal', 'vote', 'requests'], withheld: ['requests'], unasked: true },
    'slow-leader': { withheld: ['proposal'], unasked: true },
    'bad-supplier': { changed: ['status', 'decided'] },
    selective: { withheld: ['proposal', 'vote', 'timeout', 'status'] },
  },
};

/** Every pair of an engine and a strategy that applies to it. */
const STRATEGIES = (Object.keys(STRATEGIES_OF) as EngineName[]).flatMap((engine) =>
  STRATEGIES_OF[engine].map((strategy) => ({ engine, strategy, row: rowOf(engine, strategy) })),
);

function rowOf(engine: EngineName, strategy: Strategy): Row {
  const row = (TABLE[engine] as Partial<Record<Strategy, Row>>)[strategy];
  if (row === undefined) throw new RangeError(`${strategy} stands in no row of ${engine}`);
  return row;
}

const SEEDS = 24;

describe('a simulated Byzantine member', () => {
  it.each(STRATEGIES)(
    'misbehaves as its attack strategy specifies, but cannot break any invariant (engine $engine, strategy $strategy)',
    ({ engine, strategy, row }) => {
      const { withheld = [], changed = [], unasked = false, proven = false } = row;
      const misdeeds: Misdeeds = { withheld: new Map(), changed: new Map(), unasked: 0 };
      let accused = 0;
      // A simulated run may give the Byzantine member no opportunity to deviate, or too few members may see the
      // deviation. So try more seeds until every expected deviation has occurred.
      const isOwed = (): boolean =>
        (proven && accused === 0) ||
        changed.some((kind) => !misdeeds.changed.has(kind)) ||
        withheld.some((kind) => !misdeeds.withheld.has(kind));
      for (let seed = 1; seed <= SEEDS || (isOwed() && seed <= 10 * SEEDS); seed++) {
        // With even seeds, the Byzantine member is the first leader. With odd seeds, it leads only after a view change,
        // if at all.
        const member = seed % 2 === 0 ? 0 : 1 + (seed % 3);
        const liars = [{ member, strategy: observed(strategy, misdeeds) }];
        // Increase the load for the additional seeds. A member relays the requests of two clients in one message only
        // under high load.
        const crowd = seed > SEEDS ? { workload: { ...CALM.workload, envelopes: 80 } } : {};
        const { report, stats } = runSchedule(5000 + seed, { engine, members: 4, f: 1, liars, ...crowd });
        expect(report).toBe('');
        accused += stats.accused;
      }
      expect([...misdeeds.withheld.keys()]).toEqual(expect.arrayContaining([...withheld]));
      expect([...misdeeds.changed.keys()]).toEqual(expect.arrayContaining([...changed]));
      if (unasked) expect(misdeeds.unasked).toBeGreaterThan(0);
      if (proven) expect(accused).toBeGreaterThan(0);
    },
    120_000,
  );
});

/**
 * Runs a swarm whose leader follows a Byzantine strategy, with no other faults. Records when member 2 executes each
 * block.
 */
function underLeader(strategy: Strategy) {
  const executed: { readonly atMs: number; readonly block: CommittedBlock }[] = [];
  const listener: Checker = {
    executed: (member: MemberIndex, block) => {
      if (member === 2) executed.push({ atMs: cluster.elapsedMs, block });
    },
  };
  const options = { ...CALM, liars: [{ member: 0, strategy }] };
  const cluster = new Cluster(3, options, quickHash, [listener]);
  const workload = new Workload(quickHash, new Random(3), cluster.signatures, START, options.workload);
  cluster.start();
  const submit = (client: number, to: number): string => {
    const envelope = workload.ofClient(cluster.elapsedMs, { client, text: `request of ${String(client)}` });
    cluster.submit(to, envelope);
    return envelope.id;
  };
  const executionOf = (id: string) => executed.find(({ block }) => block.batch?.envelopes.some((one) => one.id === id));
  const run = (isDone: () => boolean): void => expect(cluster.runUntil(cluster.elapsedMs + 5000, isDone)).toBe(true);
  const end = (): void => {
    settle(cluster, []);
    expect(cluster.violations).toEqual([]);
  };
  return { cluster, submit, run, end, executionOf };
}

describe('a Byzantine leader that leaves no proof of its misbehaviour', () => {
  it("is replaced if it censors a client, and the next leader orders the client's request", () => {
    const { cluster, submit, run, end, executionOf } = underLeader('censor');
    const victim = submit(0, 2);
    run(() => cluster.elapsedMs > 20);
    const other = submit(1, 3);
    run(() => executionOf(victim) !== undefined && executionOf(other) !== undefined);
    // The other client's request was decided under the censoring leader, and the victim's request under the next
    // leader.
    expect(executionOf(other)?.block.certificate.view).toBe(0);
    expect(executionOf(victim)?.block.certificate.view).toBe(1);
    end();
  });

  it('stays leader and gets requests decided if it delays proposals by less than the view change timeout', () => {
    const { cluster, submit, run, end, executionOf } = underLeader('slow-leader');
    const id = submit(0, 2);
    run(() => executionOf(id) !== undefined);
    const { phaseTimeoutMs } = CALM.replica;
    expect(executionOf(id)?.atMs).toBeGreaterThan(phaseTimeoutMs / 2);
    expect(executionOf(id)?.block.certificate.view).toBe(0);
    expect(cluster.correctMembers.map((member) => member.engine?.state().promisedView)).toEqual([0, 0, 0]);
    end();
  });
});

it("a NEW-VIEW that lists one VIEW-CHANGE under every member's name cannot undo a decision", () => {
  // Member 0 decides the batch, but members 2 and 3 receive neither the decision nor member 0's COMMIT. The Byzantine
  // leader of view 1 knows the decision, but proposes the null batch instead.
  const faults: Fault[] = [
    {
      kind: 'network',
      atMs: 0,
      forMs: 3000,
      rules: [
        { to: [2, 3], kinds: ['commit'], view: 0, delayMs: 'lost' },
        { from: [0], kinds: ['decided', 'status'], delayMs: 'lost' },
      ],
    },
  ];
  const options = { ...CALM, liars: [{ member: 1, strategy: 'lonely-new-view' as const }], faults };
  const cluster = new Cluster(1, options, quickHash);
  const workload = new Workload(quickHash, new Random(1), cluster.signatures, START, options.workload);
  cluster.start();
  cluster.submit(0, workload.ofClient(0, { client: 0, text: 'first' }), 1);
  cluster.submit(2, workload.ofClient(0, { client: 1, text: 'second' }), 60);
  cluster.runUntil(3000);
  settle(cluster, []);
  expect(cluster.violations).toEqual([]);
  expect(cluster.agreement.length).toBeGreaterThan(1);
});
