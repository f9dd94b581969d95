import 'reflect-metadata';
import { EventEmitter } from 'node:events';
import { OPERATIONS } from '@concordat/api';
import { STRATEGIES_OF } from '@concordat/simulator';
import { runDemo } from './demo-run';
import { DEMO_CALLS_MAX, type DemoAnswer, type DemoQuestion, DemoRunner, type DemoThread } from './demo-runner';

const demoQuery = OPERATIONS.run_demo.request;

const ask = (num_agents: number, byzantine_count: number, strategy: DemoQuestion['strategy'] = 'colluding', seed = 1) =>
  runDemo({ num_agents, byzantine_count, strategy, seed });

describe('the demo that simulates consensus among agents', () => {
  it('reaches agreement with f Byzantine agents, and gives the same result for the same seed', () => {
    const answer = ask(7, 2);
    expect(answer).toMatchObject({
      scenario: { num_agents: 7, byzantine_count: 2, can_tolerate: 2 },
      consensus_reached: true,
      analysis: { agreement: true, total_decisions: 5 },
      ...{ seed: 1, strategy: 'colluding' },
    });
    expect(Object.keys(answer.results_by_node)).toEqual(['agent_1', 'agent_2', 'agent_4', 'agent_5', 'agent_6']);
    for (const { decided, duration_ms: ms } of Object.values(answer.results_by_node))
      expect([decided, ms]).toEqual([true, expect.any(Number)]);
    expect(ask(7, 2)).toEqual(answer);
    expect(ask(7, 2, 'colluding', 2)).not.toEqual({ ...answer, seed: 2 });
  });

  it('reaches agreement under every Byzantine strategy', () => {
    const reached = STRATEGIES_OF.pbft.filter((strategy) => ask(4, 1, strategy).consensus_reached);
    expect(reached).toEqual(STRATEGIES_OF.pbft);
  });

  it('reports agents as Byzantine if they signed conflicting messages, but not if they were only silent or slow', () => {
    const named = (...question: Parameters<typeof ask>): unknown[] => {
      const agents = Object.values(ask(...question).results_by_node);
      return [...new Set(agents.map(({ byzantine_detected: liars }) => liars.join(' ')))];
    };
    expect(named(7, 2)).toEqual(['agent_0 agent_3']);
    expect(named(7, 3)).toEqual(['agent_0 agent_2 agent_4']);
    expect(named(10, 3, 'double-voter')).toEqual(['agent_0 agent_3 agent_6']);
    expect(named(7, 1, 'equivocating-leader')).toEqual(['agent_0']);
    // A silent or slow member signs nothing that could be evidence against it, so no member is named.
    expect(named(7, 2, 'silent')).toEqual(['']);
    expect(named(7, 2, 'slow-leader')).toEqual(['']);
    expect(named(7, 0)).toEqual(['']);
  });

  it('reaches agreement with 100 agents, of which 33 are Byzantine', () => {
    const { consensus_reached: reached, results_by_node: agents } = ask(100, 33, 'noise');
    expect([reached, Object.keys(agents).length]).toEqual([true, 67]);
  });

  it('shows honest agents disagreeing when f + 1 agents collude', () => {
    expect(ask(7, 3)).toMatchObject({ consensus_reached: false, analysis: { agreement: false } });
  });

  it('decides nothing when three of four agents are silent', () => {
    const { consensus_reached: reached, analysis } = ask(4, 3, 'silent');
    expect([reached, analysis]).toEqual([false, { agreement: true, total_decisions: 0, avg_latency_ms: null }]);
  });

  it('lets the user choose any Byzantine behaviour that the PBFT simulator implements', () => {
    expect(demoQuery.shape.strategy.unwrap().options.toSorted()).toEqual(['colluding', ...STRATEGIES_OF.pbft].sort());
  });

  it.each([
    [{ num_agents: 3 }, 'num_agents'],
    [{ num_agents: 101 }, 'num_agents'],
    [{ num_agents: 7, byzantine_count: 7 }, 'byzantine_count'],
    [{ byzantine_count: -1 }, 'byzantine_count'],
    [{ strategy: 'nonsense' }, 'strategy'],
    [{ seed: 4294967296 }, 'seed'],
  ])('rejects the invalid parameters %j', (query, field) => {
    expect(demoQuery.safeParse(query).error?.issues.map(({ path }) => path[0])).toEqual([field]);
  });
});

/** A fake worker thread that the test controls. */
class FakeThread extends EventEmitter implements DemoThread {
  readonly terminate = jest.fn();
}

describe('the queue that runs consensus demos in a worker thread', () => {
  let threads: FakeThread[];
  const stage = (runMaxMs?: number, restTimes = 0): DemoRunner => {
    const start = (): FakeThread => {
      const thread = new FakeThread();
      threads.push(thread);
      return thread;
    };
    return new DemoRunner(start, runMaxMs, restTimes);
  };
  const question = demoQuery.parse({});
  const answer = { seed: 1 } as DemoAnswer;
  beforeEach(() => (threads = []));

  afterEach(() => jest.useRealTimers());

  it('runs overlapping calls one after the other', async () => {
    jest.useFakeTimers();
    const room = stage();
    const first = room.run(question);
    const second = room.run(question);
    await jest.advanceTimersByTimeAsync(1_000);
    expect(threads).toHaveLength(1);
    threads[0]?.emit('message', answer);
    expect(await first).toBe(answer);
    expect(threads[0]?.terminate).toHaveBeenCalled();
    await jest.advanceTimersByTimeAsync(0);
    threads[1]?.emit('message', answer);
    expect(await second).toBe(answer);
  });

  it('delays a call until the cooldown after the previous run ends', async () => {
    jest.useFakeTimers();
    const room = stage(undefined, 1);
    const first = room.run(question);
    await jest.advanceTimersByTimeAsync(500);
    threads[0]?.emit('message', answer);
    await first;
    const second = room.run(question);
    await jest.advanceTimersByTimeAsync(499);
    expect(threads).toHaveLength(1);
    await jest.advanceTimersByTimeAsync(1);
    threads[1]?.emit('message', answer);
    expect(await second).toBe(answer);
  });

  it('refuses a call when the queue is full, and accepts one after a run ends', async () => {
    jest.useFakeTimers();
    const room = stage();
    const calls = Array.from({ length: DEMO_CALLS_MAX }, () => room.run(question));
    await expect(room.run(question)).rejects.toMatchObject({ status: 429, code: 'DEMO_BUSY' });
    for (let turn = 0; turn <= DEMO_CALLS_MAX; turn++) {
      await jest.advanceTimersByTimeAsync(0);
      threads[turn]?.emit('message', answer);
      expect(await calls[turn]).toBe(answer);
      if (turn === 0) calls.push(room.run(question));
    }
  });

  it.each([
    ['crashes', (thread: FakeThread) => thread.emit('error', new Error('out of memory')), /out of memory/],
    ['exits without a result', (thread: FakeThread) => thread.emit('exit'), /without a result/],
    ['takes too long', () => undefined, /took longer than 0.01 s/],
  ])('returns 503 when the worker thread %s, and accepts the next call', async (_, act, message) => {
    jest.useFakeTimers();
    const room = stage(10);
    for (let turn = 0; turn < 2; turn++) {
      const failure = room.run(question).catch((thrown: unknown) => thrown);
      await jest.advanceTimersByTimeAsync(1);
      const thread = threads[turn];
      if (thread !== undefined) act(thread);
      await jest.advanceTimersByTimeAsync(10);
      expect(await failure).toMatchObject({
        status: 503,
        code: 'DEMO_FAILED',
        message: expect.stringMatching(message) as string,
      });
      expect(thread?.terminate).toHaveBeenCalled();
    }
  });
});
