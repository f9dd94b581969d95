import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Collector } from './testing/collector';
import { DirectLoad } from './testing/direct-load';
import { expectAllThere } from './testing/load';
import { ReadinessWatch, ready } from './testing/readiness';
import { Swarm } from './testing/swarm';

/** Far fewer sequences than the 128 by which a ready member may lag. */
const SPREAD_MAX = 8;

describe('tracing and graceful shutdown', () => {
  let swarm: Swarm;
  let watcher: SwarmClient;
  const stops: (() => Promise<unknown>)[] = [];
  let collector: Collector;
  beforeAll(async () => {
    collector = await Collector.start();
    // With slow heartbeats, a member that stalls briefly does not count as unreachable, which would affect readiness.
    const environment = { STATUS_INTERVAL_MS: '500', TRACES_URL: collector.url, TRACES_RATIO: '1' };
    swarm = await Swarm.start({ environment });
    watcher = await connect({ servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) });
  });
  afterAll(async () => {
    await Promise.all(stops.map((stop) => stop()));
    await watcher.close();
    await swarm.stop();
    collector.stop();
  });

  /** Watches all decisions, through whichever member is available. */
  function follow(): { readonly cursors: readonly number[]; readonly seen: ReadonlySet<string> } {
    const cursors: number[] = [];
    const seen = new Set<string>();
    const ended = new AbortController();
    const watching = (async () => {
      for await (const { cursor, decisions } of watcher.watch({ after: 0, signal: ended.signal })) {
        cursors.push(cursor);
        for (const { value } of decisions) seen.add(JSON.stringify(value));
      }
    })();
    stops.push(() => {
      ended.abort();
      return watching.catch(() => undefined);
    });
    return { cursors, seen };
  }

  /** Returns by how many sequences the last member is behind the first. */
  async function spreadOfExecution(): Promise<number> {
    const responses = await Promise.all(swarm.members.map((member) => member.get('/api/v1/cluster/status')));
    const executed = responses.map(({ body }) => Number(body['executed_sequence']));
    return Math.max(...executed) - Math.min(...executed);
  }

  it("the trace of a proposal links the caller's span to spans from all four members", async () => {
    const [cause, caller] = ['a'.repeat(32), 'b'.repeat(16)];
    const headers = { traceparent: `00-${cause}-${caller}-01` };
    const { body } = await swarm.member(1).post('/api/v1/propose?wait=true', { value: 'traced' }, headers);
    const spans = await until('four members have told what they did', () => {
      const [root] = collector.spans.filter(({ links = [] }) => links.some(({ spanId }) => spanId === caller));
      const trace = collector.spans.filter(({ traceId }) => traceId === root?.traceId);
      return trace.filter(({ name }) => name === 'order').length === 4 ? trace : undefined;
    });
    const named = (name: string) => spans.filter((span) => span.name === name);
    const [root] = named('proposal');
    expect(root?.attributes).toContainEqual({
      key: 'concordat.proposal_id',
      value: { stringValue: body['proposal_id'] },
    });
    expect(named('order').map(({ parentSpanId }) => parentSpanId)).toEqual(Array(4).fill(root?.spanId));
    const nodes = named('order').flatMap(({ attributes }) => attributes.filter(({ key }) => key === 'concordat.node'));
    expect(new Set(nodes.map(({ value }) => value['stringValue'])).size).toBe(4);
    expect(named('prepare').length).toBeGreaterThanOrEqual(3);
  });

  it('a rolling restart under load loses no decision or response, and keeps a quorum ready', async () => {
    const followed = follow();
    const readiness = new ReadinessWatch(swarm.members);
    const load = new DirectLoad(swarm.members, 2);
    stops.push(
      () => readiness.stop(),
      () => load.stop(),
    );
    for (const member of swarm.members) {
      await load.more();
      await member.end('SIGTERM');
      const { looks } = readiness;
      await until('readiness is polled while the member is down', () => readiness.looks > looks + 5);
      member.start();
      await ready(member);
      // A ready member may lag by up to a window, and then fall behind again. The chart has `minReadySeconds` for this.
      await until(`${member.name} has caught up`, async () => (await spreadOfExecution()) <= SPREAD_MAX);
    }
    await load.more();
    await Promise.all([load.stop(), readiness.stop()]);
    expect(load.unanswered).toEqual([]);
    expect(swarm.members.map(({ unexpectedExits }) => unexpectedExits)).toEqual([[], [], [], []]);
    expect(readiness.worst).toHaveLength(1);
    await expectAllThere(swarm.member(0), load.acknowledged);
    await until('the watcher has seen all that was acknowledged', () =>
      load.acknowledged.every(({ value }) => followed.seen.has(JSON.stringify(value))),
    );
    expect(followed.cursors).toEqual(followed.cursors.map((_, index) => index + 1));
  });

  it('members and monitoring services keep serving during the shutdown delay, until a second SIGTERM', async () => {
    // The delay is longer than the test's timeout, so only the second signal can stop the process.
    const delay = { SHUTDOWN_DELAY_MS: '600000' };
    const member = swarm.member(3);
    await member.end('SIGTERM');
    member.start(delay);
    // If this test fails, kill these processes, so that the cleanup does not wait for their shutdown delay.
    stops.push(() => member.end('SIGKILL'));
    await ready(member);
    const guards = [await swarm.startGuard('security-monitor', delay), await swarm.startGuard('memory-logger', delay)];
    for (const guard of guards) stops.push(() => guard.end('SIGKILL'));
    for (const service of [member, ...guards]) {
      const ended = service.end('SIGTERM');
      const why = await until('it says that it stops', async () => {
        const { status, body } = await service.get('/readyz');
        return status === 503 ? body['reasons'] : undefined;
      });
      expect(why).toContain('it is about to stop');
      if (service === member) expect(await member.decide('sent to who stops')).toMatchObject({ status: 'decided' });
      else expect(await service.get('/health')).toMatchObject({ status: 200 });
      await Promise.all([ended, service.end('SIGTERM')]);
    }
    // SIGINT (Ctrl-C) skips the shutdown delay.
    member.start();
    await ready(member);
    await member.end('SIGINT');
    expect([member, ...guards].flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
  });
});
