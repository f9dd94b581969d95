import { once } from 'node:events';
import { until } from '@concordat/until';
import { WebSocket } from 'ws';
import { type LocalUp, type UpReady } from '../testing/local-up';
import { type Answer } from '../testing/swarm';
import { GENEROUS_TIMEOUTS } from '../testing/timeouts';
import { A_NUMBER, containing, recommendedIn, send, startUp, type } from './new-user';

type Frame = Record<string, unknown>;

const PROPOSAL = {
  value: { action: 'update_strategy', parameters: { algorithm: 'advanced_planning' } },
  category: 'strategy_change',
  priority: 'high',
};
const VOTE = { voter: 'agent_1', proposal_id: 'primary:0:123', vote_type: 'commit', phase: 'commit', view: 0 };
const SCORE = { node_id: 'agent_3', behavior_score: 0.95, reason: 'consistent_voting' };
const JOIN = { node_id: 'new_agent', capabilities: ['edge_deployment', 'gpu_acceleration'], initial_reputation: 1.0 };

let up: LocalUp;

const api = (path: string, body?: object, node = 'node-0'): Promise<Answer> =>
  send(`${up.urlOf(node)}/api/v1${path}`, body);
const clusterStatus = async (node?: string): Promise<Answer['body']> =>
  (await api('/cluster/status', undefined, node)).body;

/** Opens the WebSocket of `agent_1`, and closes it after `use`. `next` waits for the first frame of a type. */
async function asAgent(use: (write: (frame: Frame) => void, next: (type: string) => Promise<Frame>) => Promise<void>) {
  const socket = new WebSocket(`${up.urlOf('node-0').replace('http', 'ws')}/ws/agent_1`);
  const frames: Frame[] = [];
  socket.on('message', (data: Buffer) => frames.push(JSON.parse(data.toString()) as Frame));
  await once(socket, 'open');
  try {
    await use(
      (frame) => socket.send(JSON.stringify(frame)),
      (wanted) => until(`a frame of type ${wanted}`, () => frames.find((frame) => frame['type'] === wanted)),
    );
  } finally {
    socket.terminate();
  }
}

beforeAll(async () => {
  up = await startUp('local', GENEROUS_TIMEOUTS);
});
afterAll(() => up.stop());

describe('the API examples of specification A, on a default local swarm', () => {
  it('A1: a proposal is accepted, decided, and listed in the history', async () => {
    const { status, body } = await api('/propose', PROPOSAL);
    expect([status, body]).toMatchObject([200, { leader_node: 'node-0', quorum_required: 3 }]);
    const id = String(body['proposal_id']);
    const decision = await until('the proposal is decided', async () => {
      const found = (await api(`/consensus/${id}`)).body;
      return found['status'] === 'decided' && found;
    });
    expect(decision['decided_value']).toEqual(PROPOSAL.value);
    expect((await api('/history')).body['recent_decisions']).toContainEqual(
      expect.objectContaining({ proposal_id: id, category: 'strategy_change', decided_value: PROPOSAL.value }),
    );
  });

  it('A2: the demo reaches consensus among seven agents, of which two lie', async () => {
    expect((await api('/demo/multi-agent?num_agents=7&byzantine_count=2')).body).toMatchObject({
      consensus_reached: true,
      scenario: { can_tolerate: 2 },
      analysis: { avg_latency_ms: A_NUMBER },
    });
  });

  it('A3: the health check responds, with the three headers', async () => {
    const response = await fetch(`${up.urlOf('node-0')}/api/v1/health`);
    expect([response.status, await response.json()]).toMatchObject([200, { status: 'healthy' }]);
    expect(Object.fromEntries(response.headers)).toMatchObject({
      'x-request-id': expect.stringMatching(/^[\w-]{36}$/) as string,
      'x-consensus-view': '0',
      'x-node-state': 'healthy',
    });
  });

  it.each([
    ['byzantine_consensus_rounds', 'counter', /^byzantine_consensus_rounds [1-9]/m],
    ['byzantine_detections', 'counter', /^byzantine_detections\{.*\} 0$/m],
    ['consensus_latency_ms', 'histogram', /^consensus_latency_ms_count [1-9]/m],
    ['byzantine_view_changes', 'counter', /^byzantine_view_changes 0$/m],
  ])('A4: the metric %s is a %s', async (name, kind, sample) => {
    const text = await (await fetch(`${up.urlOf('node-0')}/metrics`)).text();
    expect(text).toContain(`# TYPE ${name} ${kind}\n`);
    expect(text).toMatch(sample);
  });

  it('A5: an unsigned vote is rejected with advice, and the WebSocket goes on to deliver decisions', async () => {
    const refusal = { code: 'VOTE_UNSIGNED', message: expect.stringMatching(/propose it.*open a ballot/) as string };
    expect(await api('/vote', VOTE)).toMatchObject({ status: 401, body: { error: refusal } });
    await asAgent(async (write, next) => {
      write({ type: 'vote', vote: VOTE });
      expect(await next('error')).toMatchObject(refusal);
      write({ type: 'propose', ...PROPOSAL, wait: true });
      expect(await next('result')).toMatchObject({ status: 'decided', decided_value: PROPOSAL.value });
      expect(await next('decided')).toMatchObject({ cursor: A_NUMBER });
    });
  });

  it('A5: an admitted agent votes in a ballot', async () => {
    expect(await type('concordat client grant agent-1')).toMatchObject({ exitCode: 0 });
    const opened = await type('concordat ballot open Commit? --open --voter node-0/agent-1 --json');
    const { ballot } = JSON.parse(opened.text) as { readonly ballot: string };
    const cast = await type(`concordat ballot cast ${ballot} approve --open --context agent-1/context.json`);
    expect(cast).toMatchObject({ exitCode: 0 });
    const tally = await type(`concordat ballot tally ${ballot} --json`);
    expect(JSON.parse(tally.text)).toMatchObject({ holds: true, outcome: { status: 'approved' } });
  });

  it('A6: a heartbeat is acknowledged', () =>
    asAgent(async (write, next) => {
      write({ type: 'heartbeat' });
      expect(await next('heartbeat_ack')).toMatchObject({ view: 0 });
    }));

  it('A7: an unsigned view change is rejected, and the recommended command replaces the leader', () =>
    asAgent(async (write, next) => {
      write({ type: 'view_change' });
      const error = await next('error');
      expect(error).toMatchObject({ code: 'VIEW_CHANGE_UNSIGNED' });
      await until('the orchestrator accepts', async () => (await type(recommendedIn(error['message']))).exitCode === 0);
      expect(await next('view_change')).toMatchObject({ view: 1 });
    }));

  it('A8: a node that joins without a key is an observer at every member, also after a restart', async () => {
    const { status, body } = await api('/cluster/join', JOIN);
    expect([status, body]).toMatchObject([200, { status: 'observer', next_step: containing('has no vote') }]);
    const observers = [{ node_id: 'new_agent', capabilities: JOIN.capabilities, proposal_id: body['proposal_id'] }];
    expect(await clusterStatus()).toMatchObject({ observers, total_nodes: 4, consensus_possible: true });
    for (const { node_id: node } of (up.ready as UpReady).nodes)
      await until(`${node} lists the observer`, async () => {
        expect(await clusterStatus(node)).toMatchObject({ observers, healthy_nodes: 4 });
        return true;
      });
    expect((await type('concordat status')).text).toMatch(/^observers +new_agent$/m);
    await up.end();
    up = await startUp('local', GENEROUS_TIMEOUTS, '--no-guards');
    expect(await clusterStatus()).toMatchObject({ observers });
  });

  it('A8: the command in the response makes the observer a voting member', async () => {
    const { body } = await api('/cluster/join', JOIN);
    expect(await type(recommendedIn(body['next_step']))).toMatchObject({ exitCode: 0 });
    await until('new_agent is a healthy member', async () => {
      expect(await clusterStatus()).toMatchObject({ observers: [], total_nodes: 5, healthy_nodes: 5 });
      return true;
    });
  });

  it('A9: a score for agent_3 is rejected with advice, and accepted once agent_3 is a member', async () => {
    const message = containing('agent_3 is not a member: use one of node-0, node-1');
    expect(await api('/reputation/update', SCORE)).toMatchObject({ status: 409, body: { error: { message } } });
    expect(await type('concordat member add-node --node-id agent_3 --detach')).toMatchObject({ exitCode: 0 });
    expect(await api('/reputation/update', SCORE)).toMatchObject({ status: 200, body: { new_reputation: 0.985 } });
  });
});
