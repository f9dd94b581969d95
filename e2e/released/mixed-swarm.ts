import { connect } from '@concordat/client';
import { type EngineName, genesisToJson, PROTOCOL_VERSION } from '@concordat/protocol';
import { until } from '@concordat/until';
import { signersOf } from '../src/testing/certificates';
import { DirectLoad } from '../src/testing/direct-load';
import { expectAllThere } from '../src/testing/load';
import { ready } from '../src/testing/readiness';
import { Swarm, type MemberProcess } from '../src/testing/swarm';
import { decidedAt, settledSequence, wholeSwarm } from '../src/testing/swarm-checks';
import { UPGRADE_TIMEOUTS } from '../src/testing/timeouts';
import { clientOf, programOf, type Release } from './builds';
import { ClientLoad } from './client-load';
import { recordUpgrade } from './upgrades';

/** Defines the tests of a rolling upgrade from a release. Each test continues where the previous one ended. */
export function testRollingUpgrade(release: Release, engine: EngineName, pauseMs = 0): void {
  const { protocol } = release;
  let swarm: Swarm;
  let load: DirectLoad | undefined;
  let clientLoads: readonly ClientLoad[] = [];
  beforeAll(async () => {
    const program = programOf(release, 'consensus-node');
    swarm = await Swarm.start({ engine, program, protocol, environment: UPGRADE_TIMEOUTS });
  });
  afterAll(async () => {
    await Promise.all([load, ...clientLoads].map(async (each) => each?.stop()));
    await swarm.stop();
  });

  const restart = async (member: MemberProcess): Promise<void> => {
    member.start();
    await ready(member);
    // The next member may stop only after the others have noticed that this one is back.
    for (const witness of swarm.members) await wholeSwarm(witness);
  };

  /** Upgrades members one at a time, while callers over HTTP and the clients of both versions make calls. */
  const upgradeUnderLoad = async (members: readonly MemberProcess[]): Promise<void> => {
    const direct = (load = new DirectLoad(swarm.members, 1, pauseMs));
    clientLoads = await Promise.all(
      [clientOf(release).connect, connect].map((each) => ClientLoad.start(each, swarm, pauseMs)),
    );
    const loads = [direct, ...clientLoads];
    for (const member of members) {
      await Promise.all(loads.map((each) => each.more()));
      await member.end('SIGTERM');
      member.install();
      await restart(member);
      direct.forgetResetsOf(member);
    }
    await Promise.all(loads.map((each) => each.more()));
    await Promise.all(loads.map((each) => each.stop()));
    expect(clientLoads.map(({ failures }) => failures)).toEqual([[], []]);
    expect(direct.unanswered).toEqual([]);
    for (const member of swarm.members) await expectAllThere(member, direct.acknowledged);
  };

  /** Tests a stored key and a contended lock, using two clients that `connectTo` creates. */
  const useSharedState = async (connectTo: typeof connect, name: string, more: object = {}): Promise<void> => {
    const options = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis), ...more };
    const [first, second] = await Promise.all([connectTo(options), connectTo(options)]);
    try {
      const revision = await first.state.put(name, 'written');
      expect(await second.state.get(name)).toMatchObject({ entry: { value: 'written', revision } });
      const held = await first.state.lock(name);
      const waiting = second.state.lock(name);
      const queued = until('the second client is queued', async () => {
        const { body } = await swarm.member(0).get(`/api/v1/state/lock?name=${name}`);
        return (body['lock'] as { readonly waiting: number }).waiting === 1;
      });
      const [next] = await Promise.all([waiting, queued.then(() => held.release())]);
      expect(next.fence).toBeGreaterThan(held.fence);
      await next.release();
    } finally {
      await Promise.all([first.close(), second.close()]);
    }
  };

  it('serves the current client before any member is upgraded', async () => {
    for (const servers of [swarm.members.map(({ url }) => url), swarm.nats.url]) {
      for (const genesis of [genesisToJson(swarm.genesis), undefined]) {
        const agent = await connect({
          servers,
          genesis,
          unverified: genesis === undefined,
          swarm: swarm.genesis.swarm,
        });
        const decisions = await Promise.all([1, 2, 3].map((value) => agent.decide(value))).finally(() => agent.close());
        expect(decisions.map(({ value }) => value)).toEqual([1, 2, 3]);
      }
    }
    await useSharedState(connect, 'before');
    await useSharedState(connect, 'unsigned', { genesis: undefined, unverified: true });
    await useSharedState(connect, 'nats', {
      genesis: undefined,
      unverified: true,
      servers: swarm.nats.url,
      swarm: swarm.genesis.swarm,
    });
  });

  it('fails no call while two of four members are upgraded', () => upgradeUnderLoad(swarm.members.slice(0, 2)));

  it('serves keys and locks to clients of both versions', async () => {
    const released = clientOf(release);
    await useSharedState(released.connect, 'released');
    await useSharedState(connect, 'current');
    await useSharedState(connect, 'unsigned', { genesis: undefined, unverified: true });
  });

  it('forms a quorum of mixed versions when a member is killed, and the member votes after its restart', async () => {
    const leader = await swarm.leader();
    // Kill members one at a time, including at least one of each version. The remaining three members always include
    // both versions.
    for (const index of new Set([leader, 0, 3])) {
      const killed = swarm.member(index);
      await killed.end('SIGKILL');
      const others = swarm.members.filter((member) => member !== killed);
      for (const member of others) {
        const decided = await until('the others decide', () => member.decide({ without: killed.name }));
        expect([...signersOf(decided)].sort()).toEqual(others.map(({ name }) => name));
      }
      await restart(killed);
      await until(`${killed.name} votes again`, async () =>
        signersOf(await killed.decide({ with: killed.name })).includes(killed.name),
      );
    }
  });

  it('fails no call while the other two members are upgraded', () => upgradeUnderLoad(swarm.members.slice(2)));

  it("keeps its protocol and serves the release's client until `member upgrade`", async () => {
    const { node_statuses: statuses } = await wholeSwarm(swarm.member(0));
    expect(statuses).toMatchObject(swarm.members.map(() => ({ protocol })));
    await useSharedState(clientOf(release).connect, 'released-at-upgraded');
  });

  it("fails no call of this version's client while it switches to the newest protocol", async () => {
    load = new DirectLoad(swarm.members, 1, pauseMs);
    const clientLoad = await ClientLoad.start(connect, swarm, pauseMs);
    clientLoads = [clientLoad];
    for (const member of protocol < PROTOCOL_VERSION ? swarm.members : []) {
      await recordUpgrade(swarm, member);
    }
    await Promise.all([load.more(), clientLoad.more()]);
    await Promise.all([load.stop(), clientLoad.stop()]);
    expect(clientLoad.failures).toEqual([]);
    expect(load.unanswered).toEqual([]);
    for (const member of swarm.members) await expectAllThere(member, load.acknowledged);
    const agent = await connect({ servers: swarm.member(0).url, genesis: genesisToJson(swarm.genesis) });
    const signed = engine === 'pbft' ? 'prepares' : 'votes';
    await until(`a client verifies ${signed}`, async () => signed in (await agent.decide('after')).certificate).finally(
      () => agent.close(),
    );
    await useSharedState(connect, 'upgraded');
  });

  it('ends with the same decisions at all members, and no evidence of misbehaviour', async () => {
    await settledSequence(swarm);
    const [first, ...others] = await Promise.all(swarm.members.map((member) => decidedAt(swarm, member)));
    expect(first?.length).toBeGreaterThan(20);
    for (const told of others) expect(told).toEqual(first);
    for (const member of swarm.members)
      expect((await member.get('/api/v1/evidence')).body).toEqual({ evidence: [], next: null });
    expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
  });
}
