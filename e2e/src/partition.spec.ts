import { until } from '@concordat/until';
import { Broker } from './testing/broker';
import { Link } from './testing/link';
import { Swarm, type Answer } from './testing/swarm';

const PHASE_TIMEOUT_MS = 15_000;

interface Why {
  readonly status: string;
  readonly leader: string;
  readonly have: { readonly weight: number };
  readonly need: number;
  readonly missing: readonly { readonly node_id: string; readonly state: string }[];
  readonly links_down: readonly { readonly from: string; readonly to: string }[];
  readonly timer: { readonly timer: string; readonly runs_out_in_ms: number } | null;
  readonly reasons: readonly string[];
  readonly what_would_help: readonly string[];
}

describe('network partitions between member processes', () => {
  let swarm: Swarm;
  let links: Link[];

  beforeAll(async () => {
    const broker = await Broker.start();
    links = await Promise.all([0, 1, 2, 3].map(() => Link.open(broker.port)));
    // Use a phase timeout longer than the time needed to detect a silent member. The test can then query the swarm
    // before a silent leader is replaced. With slow heartbeats, a member still accepts proposals for 5 s after a cut.
    const environment = { PHASE_TIMEOUT_MS: String(PHASE_TIMEOUT_MS), STATUS_INTERVAL_MS: '500' };
    swarm = await Swarm.start({ broker, natsUrls: links.map(({ url }) => url), environment });
  });
  afterAll(async () => {
    await swarm.stop();
    await Promise.all(links.map((link) => link.close()));
  });
  /** Heals all links after each test. The members must recover without intervention. */
  afterEach(async () => {
    for (const link of links) link.heal();
    await swarm.healthy();
    await swarm.decideEverywhere('healed');
  });

  const link = (index: number): Link => {
    const found = links[index];
    if (found === undefined) throw new Error(`no link ${String(index)}`);
    return found;
  };
  const status = (index: number): Promise<Answer> => swarm.member(index).get('/api/v1/cluster/status');
  const propose = async (index: number, value: unknown): Promise<string> => {
    const { body } = await swarm.member(index).post('/api/v1/propose', { value, timeout_ms: 60_000 });
    return String(body['proposal_id']);
  };
  const why = async (index: number, id: string): Promise<Why> => {
    const { body } = await swarm.member(index).get(`/api/v1/why?proposal_id=${id}`);
    return body as unknown as Why;
  };
  /** Polls a member's `why` endpoint until one of the reasons contains `words`, and returns that response. */
  const because = (index: number, id: string, words: string): Promise<Why> =>
    until(`member ${String(index)} says: ${words}`, async () => {
      const answer = await why(index, id);
      return answer.reasons.some((reason) => reason.includes(words)) ? answer : undefined;
    });
  const health = (index: number, expected: string): Promise<Answer> =>
    until(`member ${String(index)} is ${expected}`, async () => {
      const answer = await swarm.member(index).get('/api/v1/health');
      return answer.body['status'] === expected ? answer : undefined;
    });
  const decidedEverywhere = (id: string): Promise<unknown> =>
    Promise.all(swarm.members.map((member) => member.decided(id)));

  it('a disconnected member reports the partition, and recovers when the link heals', async () => {
    link(3).swallow(['in', 'out']);
    const id = await propose(3, 'from the island');
    // Wait until member 3 reports all three peers as unreachable. It already reports a lost quorum after two peers, and
    // the third peer may time out slightly later.
    const cut = await until('member 3 misses all others', async () => {
      const { status: code, body } = await swarm.member(3).get('/api/v1/health');
      const missing = body['out_of_reach'] as readonly string[];
      return missing.length === 3 ? { code, status: body['status'], missing } : undefined;
    });
    expect(cut).toEqual({ code: 503, status: 'partitioned', missing: ['node-0', 'node-1', 'node-2'] });
    expect((await swarm.member(3).post('/api/v1/propose', { value: 1 })).status).toBe(503);
    const answer = await because(3, id, 'This member is cut off');
    expect(answer).toMatchObject({ status: 'active', need: 3 });
    expect(answer.reasons[0]).toContain('The other members may be able to decide without it.');
    expect(answer.what_would_help).toContain("Repair this member's connection to the NATS server.");
    await swarm.member(0).decide('without it');
    const others = await until('the others miss it', async () => {
      const { body } = await status(0);
      const { groups } = body['connectivity'] as { groups: unknown };
      return JSON.stringify(groups).includes('node-3') ? undefined : body;
    });
    expect(others).toMatchObject({ status: 'degraded', consensus_possible: true, healthy_nodes: 3 });
    link(3).heal();
    expect((await health(3, 'healthy')).body['out_of_reach']).toEqual([]);
    await decidedEverywhere(id);
    expect(await why(0, id)).toMatchObject({ status: 'decided', missing: [], timer: null });
  });

  it('a member that can receive but not send reports a partition, and the others keep deciding', async () => {
    link(2).swallow(['out']);
    await health(2, 'partitioned');
    const body = await until('member 2 knows that nobody hears it', async () => {
      const { body: said } = await status(2);
      const { one_way: oneWay } = said['connectivity'] as { one_way: { from: string; to: string }[] };
      const deaf = ['node-0', 'node-1', 'node-3'].every((name) =>
        oneWay.some(({ from, to }) => from === 'node-2' && to === name),
      );
      return deaf ? said : undefined;
    });
    expect(body).toMatchObject({ consensus_possible: true });
    await swarm.member(1).decide('without the mute one');
    link(2).heal();
    await health(2, 'healthy');
  });

  it('a proposal that lacks a quorum gets a diagnostic report naming the unreachable members, and is decided once they reconnect', async () => {
    for (const index of [2, 3]) link(index).swallow(['in', 'out']);
    const id = await propose(1, 'half');
    const answer = await until('member 1 has both votes, and misses both other members', async () => {
      const said = await because(1, id, 'No other group has a quorum');
      return said.have.weight >= 2 && said.missing.every(({ state }) => state === 'unreachable') && said;
    });
    expect(answer).toMatchObject({ status: 'active', have: { weight: 2 }, need: 3 });
    expect(answer.missing.map(({ node_id: name, state }) => [name, state])).toEqual([
      ['node-2', 'unreachable'],
      ['node-3', 'unreachable'],
    ]);
    expect(answer.links_down).toEqual(expect.arrayContaining([{ from: 'node-3', to: 'node-1' }]));
    expect(answer.what_would_help[0]).toBe('Restore at least 1 member from among node-2, node-3.');
    expect((await status(1)).body).toMatchObject({ status: 'partitioned', consensus_possible: false });
    for (const index of [2, 3]) link(index).heal();
    await decidedEverywhere(id);
  });

  it('a proposal expires if its deadline passes while there is no quorum', async () => {
    const leader = await swarm.leader(1);
    const [witness, other] = [(leader + 1) % 4, (leader + 2) % 4];
    const away = [leader, other];
    for (const index of away) link(index).swallow(['in', 'out']);
    const { body } = await swarm.member(witness).post('/api/v1/propose', { value: 'too late', timeout_ms: 1_000 });
    const id = String(body['proposal_id']);
    expect((await because(witness, id, "The proposal's deadline has passed")).status).toBe('active');
    for (const index of away) link(index).heal();
    const answer = await until('it is ordered', async () => {
      const said = await why(witness, id);
      return said.status === 'expired' ? said : undefined;
    });
    expect(answer).toMatchObject({ status: 'expired', missing: [] });
    expect(answer.reasons[0]).toContain('The proposal was ordered after its deadline');
  });

  it("if the leader is unreachable, a pending proposal's diagnostic report names that leader, its successor and the time until the view change", async () => {
    const leader = await swarm.leader(1);
    const witness = (leader + 1) % 4;
    const name = `node-${String(leader)}`;
    await swarm.member(leader).end('SIGKILL');
    const id = await propose(witness, 'leaderless');
    const answer = await because(witness, id, `The leader ${name} is unreachable from this member.`);
    expect(answer.leader).toBe(name);
    expect(answer.timer).toMatchObject({ timer: 'progress' });
    expect(answer.timer?.runs_out_in_ms).toBeLessThan(PHASE_TIMEOUT_MS);
    expect(answer.what_would_help[0]).toContain(`to the leader node-${String(witness)}`);
    await until('the next leader has it decided', async () => (await why(witness, id)).status === 'decided');
    swarm.member(leader).start();
  });
});
