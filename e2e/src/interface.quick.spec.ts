import { connectBus, type NatsBus } from '@concordat/nats';
import { SUBJECT_KINDS, subjectsOf } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Swarm } from './testing/swarm';
import { leakedKeys, wholeSwarm } from './testing/swarm-checks';
import { REQUEST_TIMEOUT_MS } from './testing/timeouts';

const json = (bytes: Uint8Array): Record<string, unknown> =>
  JSON.parse(Buffer.from(bytes).toString('utf8')) as Record<string, unknown>;
const text = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));

/**
 * For each engine: the view in which a swarm's first proposal is ordered, and the expected leader after a few
 * proposals.
 */
const ENGINES = [
  { engine: 'pbft', first: 0, leader: /^node-0$/ },
  { engine: 'hotstuff', first: 1, leader: /^node-[0-3]$/ },
] as const;

describe.each(ENGINES)('the API of a running swarm with $engine', ({ engine, first, leader }) => {
  let swarm: Swarm;
  let bus: NatsBus;

  beforeAll(async () => {
    swarm = await Swarm.start({ engine });
    bus = await connectBus({ url: swarm.nats.url, name: 'e2e' });
  });

  afterAll(async () => {
    await bus.close();
    await swarm.stop();
  });

  const ask = async (subject: string, body: unknown): Promise<Record<string, unknown>> =>
    json((await bus.request(subject, text(body), { timeoutMs: REQUEST_TIMEOUT_MS })).bytes);

  it('accepts a proposal at one member, and returns the decision at every member', async () => {
    const value = { action: 'update_strategy', parameters: { algorithm: 'advanced_planning' } };
    const { status, body } = await swarm
      .member(1)
      .post('/api/v1/propose', { value, category: 'strategy_change', priority: 'high' });
    expect(status).toBe(200);
    expect(body).toMatchObject({ current_view: first, leader_node: 'node-0', quorum_required: 3 });
    expect(body['proposal_id']).toMatch(new RegExp(`^node-1:${String(first)}:\\d+$`));
    expect(typeof body['estimated_time_ms']).toBe('number');
    for (const member of swarm.members) {
      const decided = await member.decided(body['proposal_id']);
      expect(decided).toMatchObject({
        proposal_id: body['proposal_id'],
        decided_value: value,
        view: first,
        byzantine_detected: [],
      });
      expect(decided['votes_received']).toBeGreaterThanOrEqual(3);
      expect(decided['certificate']).toMatchObject({ format: 'concordat.decision.v1' });
    }
  });

  it('returns history, cluster status, health and metrics', async () => {
    await swarm.decideEverywhere('for the history');
    const history = (await swarm.member(0).get('/api/v1/history?limit=1')).body;
    expect(history).toMatchObject({ success_rate: 1 });
    expect(history['recent_decisions']).toHaveLength(1);
    const cluster = await wholeSwarm(swarm.member(0));
    expect(cluster).toMatchObject({
      total_nodes: 4,
      healthy_nodes: 4,
      byzantine_nodes: 0,
      quorum: 3,
      current_leader: expect.stringMatching(leader) as string,
      view_changes_count: 0,
    });
    expect(cluster['node_statuses']).toHaveLength(4);
    const health = await swarm.member(2).healthy();
    expect(health).toMatchObject({
      status: 'healthy',
      node_id: 'node-2',
      leader_node: expect.stringMatching(leader) as string,
      is_leader: health['leader_node'] === 'node-2',
      byzantine_nodes: [],
      byzantine_threshold: 1,
    });
    const metrics = await (await fetch(`${swarm.member(0).url}/metrics`)).text();
    for (const name of [
      'byzantine_consensus_rounds',
      'byzantine_detections',
      'byzantine_view_changes',
      'consensus_latency_ms',
    ])
      expect(metrics).toContain(name);
  });

  it('answers both NATS requests that name a specific member and those that name none', async () => {
    const subjects = subjectsOf('e2e');
    const proposed = await ask(subjects.api('propose'), { value: 7, wait: true });
    expect(proposed).toMatchObject({ status: 'decided', decided_value: 7 });
    // Any member may respond to the requests below, and a member can learn of the decision later than the first one.
    for (const member of swarm.members) await member.decided(proposed['proposal_id']);
    expect(await ask(subjects.api('health', 'node-3'), {})).toMatchObject({ node_id: 'node-3' });
    expect(await ask(subjects.api('consensus'), { proposal_id: proposed['proposal_id'] })).toMatchObject({
      status: 'decided',
    });
    expect(await ask(subjects.api('why'), { proposal_id: proposed['proposal_id'] })).toMatchObject({
      need: 3,
      missing: [],
    });
    expect(await ask(subjects.api('cluster.status'), {})).toMatchObject({ total_nodes: 4 });
  });

  it.each([
    ['POST', '/api/v1/propose', '{"value":', 400],
    ['POST', '/api/v1/propose', '{}', 400],
    ['POST', '/api/v1/propose', '{"value":1,"category":"nonsense"}', 400],
    ['POST', '/api/v1/propose', '{"value":1,"priority":7}', 400],
    ['POST', '/api/v1/propose', '{"value":1,"timeout_ms":1}', 400],
    ['POST', '/api/v1/propose', '{"value":1,"require_unanimous":1}', 400],
    ['POST', '/api/v1/propose', '{"value":1,"surprise":true}', 400],
    ['GET', '/api/v1/consensus/node-0:0:999999999', undefined, 404],
    ['GET', '/api/v1/nowhere', undefined, 404],
    ['GET', '/api/v1/history?limit=minus', undefined, 400],
  ])(
    'answers a bad HTTP request with an error code and message (%s %s, body: %s, status: %i)',
    async (method, path, body, status) => {
      const init = body === undefined ? { method } : { method, body, headers: { 'content-type': 'application/json' } };
      const response = await fetch(`${swarm.member(0).url}${path}`, init);
      expect(response.status).toBe(status);
      const { error } = (await response.json()) as { error: { code: string; message: string } };
      expect(error.code).toMatch(/^[A-Z_]+$/);
      expect(error.message.length).toBeGreaterThan(5);
    },
  );

  it('counts and drops malformed messages on every consensus subject', async () => {
    const subjects = [
      ...SUBJECT_KINDS.map((kind) => `bft.e2e.consensus.node-3.${kind}`),
      ...SUBJECT_KINDS.map((kind) => `bft.e2e.direct.node-0.node-3.${kind}`),
    ];
    const payloads = [
      new Uint8Array(0),
      new Uint8Array([1]),
      new Uint8Array(100).fill(255),
      Buffer.from('{"json":true}'),
      new Uint8Array(500_000).fill(1),
    ];
    for (const subject of subjects) for (const payload of payloads) bus.publish(subject, payload);
    const counted = await until('refusals are counted', async () => {
      const metrics = await (await fetch(`${swarm.member(0).url}/metrics`)).text();
      const total = metrics
        .split('\n')
        .filter((line) => /rejections?.*\{.*(malformed|unsupported_version|unknown_kind)/.test(line))
        .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
      return total >= subjects.length * payloads.length ? total : undefined;
    });
    expect(counted).toBeGreaterThanOrEqual(subjects.length * payloads.length);
    await swarm.member(0).decide('still alive');
  });

  it("logs no member's private key", async () => {
    await swarm.member(0).decide('something to log');
    expect(leakedKeys(swarm)).toEqual([]);
  });
});
