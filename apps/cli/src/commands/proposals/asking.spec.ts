import fs, { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '@concordat/tooling';
import { FakeServer, temporaryFolder, type FakeAnswer, type Routes } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

const accepted = {
  proposal_id: 'node-1:0:7',
  current_view: 0,
  leader_node: 'node-0',
  estimated_time_ms: 4,
  quorum_required: 3,
};
const decided = {
  proposal_id: 'node-1:0:7',
  status: 'decided',
  decided_value: { action: 'go' },
  duration_ms: 3.5,
  view: 0,
  votes_received: 3,
  byzantine_detected: [],
  certificate: { format: 'concordat.decision.v1' },
};
const active = {
  proposal_id: 'node-1:0:8',
  status: 'active',
  current_phase: 'PREPARE',
  votes_by_phase: { prepare: 2 },
  view: 0,
};
const clusterStatus = {
  disk: { used_bytes: 3 << 20, free_bytes: 2 ** 30, accepts_writes: true, days_left: 90 },
  epoch: 2,
  stable_sequence: 128,
  current_view: 0,
  next_epoch: { epoch: 3, first_sequence: 321, table: '' },
  total_nodes: 2,
  healthy_nodes: 2,
  status: 'healthy',
  byzantine_nodes: 0,
  byzantine_threshold: 0,
  quorum: 2,
  can_tolerate_more_failures: false,
  consensus_possible: true,
  node_statuses: [
    { node_id: 'node-0', state: 'healthy', is_leader: true, reputation_score: 1, total_decisions: 9 },
    { node_id: 'node-1', state: 'healthy', is_leader: false, reputation_score: 1, total_decisions: 9 },
  ],
  current_leader: 'node-0',
  view_changes_count: 0,
};
const history = {
  total_decisions: 1,
  recent_decisions: [
    {
      proposal_id: 'node-1:0:7',
      decided_value: 'x\u001b[31m',
      view: 0,
      duration_ms: 2,
      vote_count: 3,
      timestamp: '2026-01-01T00:00:00.000Z',
    },
  ],
  success_rate: 1,
  avg_duration_ms: 2,
  next_cursor: null,
};

const why = {
  proposal_id: 'node-1:0:8',
  status: 'active',
  phase: 'prepare',
  view: 0,
  leader: 'node-0',
  sequence: 9,
  have: { members: ['node-0', 'node-1'], weight: 2 },
  need: 3,
  missing: [
    { node_id: 'node-2', state: 'unreachable', why: 'it is down' },
    { node_id: 'node-3', state: 'healthy', why: 'it is late' },
  ],
  links_down: [{ from: 'node-2', to: 'node-1' }],
  timer: {
    timer: 'progress',
    started_at: '2026-01-01T00:00:00.000Z',
    length_ms: 500,
    runs_out_in_ms: 120,
    is_own: false,
  },
  reasons: ['A vote is missing.', 'The leader is slow.'],
  what_would_help: ['Start node-2.'],
};

describe('proposal and status commands', () => {
  const folder = temporaryFolder();
  let server: FakeServer;
  let proposeAnswer: FakeAnswer;
  let statusAnswer: FakeAnswer;
  const routes: Routes = {
    'POST /api/v1/propose': () => proposeAnswer,
    'GET /api/v1/consensus/node-1%3A0%3A7': () => ({ body: decided }),
    'GET /api/v1/consensus/node-1%3A0%3A8': () => ({ body: active }),
    'GET /api/v1/why': ({ url }) =>
      url.endsWith('%3A8')
        ? { body: why }
        : {
            body: {
              ...why,
              status: 'decided',
              reasons: ['It is decided, at sequence 9.'],
              missing: [],
              links_down: [],
              what_would_help: [],
              timer: null,
            },
          },
    'GET /api/v1/history': () => ({ body: history }),
    'GET /api/v1/cluster/status': () => statusAnswer,
  };

  beforeAll(async () => {
    server = await FakeServer.listen(routes);
  });
  beforeEach(() => {
    server.requests.length = 0;
    proposeAnswer = { body: accepted };
    statusAnswer = { body: clusterStatus };
  });
  afterAll(async () => {
    await server.close();
    folder.remove();
  });

  const ask = (...args: string[]): ReturnType<typeof run> => {
    const showsDecisions = ['submit', 'decide', 'get', 'history'].some((word) => args.slice(0, 2).includes(word));
    return run(showsDecisions ? [...args, '--unverified'] : args, { CONCORDAT_URL: server.url });
  };

  it.each(['decide x', 'proposal submit x --wait', 'proposal get node-1:0:7', 'proposal history'])(
    '`%s` needs either a genesis or --unverified',
    async (line) => {
      const words = [...line.split(' '), '--server', server.url];
      const missing = await run(words);
      expect([missing.exitCode, missing.out]).toEqual([EXIT.usage, '']);
      expect(missing.err).toMatch(/no genesis was found.*--unverified/s);
      const both = await run([...words, '--unverified', '--genesis', 'genesis.json']);
      expect([both.exitCode, both.err]).toEqual([EXIT.usage, expect.stringContaining('cannot be used with')]);
    },
  );

  const values = [
    { text: '{"action":"go"}', value: { action: 'go' } },
    { text: '12', value: 12 },
    { text: 'null', value: null },
    { text: 'plain words', value: 'plain words' },
    { text: '{"action":', value: '{"action":' },
  ];
  it('`proposal submit --unanimous` waits for the outcome and, if the proposal is rejected, names the member that did not approve', async () => {
    const rejected = { ...active, status: 'rejected', reason: 'not approved by node-2', missing: ['node-2'] };
    proposeAnswer = { body: { ...accepted, ...rejected } };
    const { exitCode, out } = await ask('proposal', 'submit', 'x', '--unanimous');
    expect(server.requests[0]).toMatchObject({
      url: '/api/v1/propose?wait=true',
      body: { value: 'x', require_unanimous: true },
    });
    expect([exitCode, out]).toEqual([EXIT.no, expect.stringMatching(/reason\s+not approved by node-2/) as string]);
  });

  it.each(values)(
    '`propose` sends its command-line argument to the server as the proposed value (argument: $text)',
    async ({ text, value }) => {
      const { exitCode, out } = await ask('proposal', 'submit', text, '--json');
      expect({ exitCode, out: JSON.parse(out) as unknown }).toEqual({ exitCode: EXIT.done, out: accepted });
      expect(server.requests).toEqual([{ method: 'POST', url: '/api/v1/propose', body: { value } }]);
    },
  );

  it('`propose` sends all its options in the request', async () => {
    const options = ['--category', 'configuration', '--priority', 'high', '--proposer', 'me', '--timeout', '2s'];
    await ask('proposal', 'submit', 'x', ...options);
    const expected = { value: 'x', category: 'configuration', priority: 'high', proposer_id: 'me', timeout_ms: 2000 };
    expect(server.requests.map(({ body }) => body)).toEqual([expected]);
  });

  it('`proposal submit --wait` prints the decision', async () => {
    proposeAnswer = { body: { ...accepted, ...decided } };
    const { exitCode, out } = await ask('proposal', 'submit', 'x', '--wait');
    expect(server.requests[0]?.url).toBe('/api/v1/propose?wait=true');
    expect(exitCode).toBe(EXIT.done);
    expect(out).toMatchInlineSnapshot(`
      "proposal          node-1:0:7
      status            decided
      value             {"action":"go"}
      view              0
      votes             3
      duration          3.5 ms
      proven Byzantine  none
      certificate       save it with --cert FILE
      verified          no, because of --unverified
      "
    `);
  });

  it.each([
    { status: 'decided', options: [], exitCode: EXIT.done },
    { status: 'decided', options: ['--wait', '--json', '--priority', 'high'], exitCode: EXIT.done },
    { status: 'expired', options: ['--timeout', '2s'], exitCode: EXIT.no },
  ])(
    '`decide` behaves exactly like `proposal submit --wait` (proposal outcome: $status, options: $options)',
    async ({ status, options, exitCode }) => {
      proposeAnswer = { body: { ...accepted, ...decided, status } };
      const ofDecide = await ask('decide', 'x', ...options);
      expect(ofDecide).toEqual(await ask('proposal', 'submit', 'x', '--wait', ...options));
      expect(ofDecide.exitCode).toBe(exitCode);
      expect(server.requests[0]?.url).toBe('/api/v1/propose?wait=true');
      expect(server.requests[0]).toEqual(server.requests[1]);
    },
  );

  it("`proposal submit --cert` writes the decision's certificate to a file", async () => {
    proposeAnswer = { body: decided };
    const file = join(folder.path, 'decided.json');
    expect((await ask('proposal', 'submit', 'x', '--cert', file)).exitCode).toBe(EXIT.done);
    expect(readFileSync(file, 'utf8')).toBe(`${JSON.stringify(decided.certificate, null, 2)}\n`);
  });

  it('`proposal get --cert` writes the certificate of an earlier decision to a file', async () => {
    const file = join(folder.path, 'earlier.json');
    const { out } = await ask('proposal', 'get', 'node-1:0:7', '--cert', file);
    expect(out).toContain(`certificate       ${file}`);
    expect(readFileSync(file, 'utf8')).toBe(`${JSON.stringify(decided.certificate, null, 2)}\n`);
  });

  it('`proposal submit --cert` proposes nothing if the file cannot be written', async () => {
    const { exitCode, err } = await ask('proposal', 'submit', 'x', '--cert', join(folder.path, 'missing', 'c.json'));
    expect([exitCode, err, server.requests]).toEqual([EXIT.usage, expect.stringContaining('ENOENT'), []]);
  });

  it('`proposal submit --cert` prints the certificate if the disk is full after the decision', async () => {
    proposeAnswer = { body: decided };
    const full = jest.spyOn(fs, 'fsyncSync').mockImplementation(() => {
      throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    });
    const { exitCode, err } = await ask('proposal', 'submit', 'x', '--cert', join(folder.path, 'full.json'));
    full.mockRestore();
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain('node-1:0:7 is decided, but its certificate cannot be written');
    expect(err).toContain(JSON.stringify(decided.certificate));
  });

  it('`proposal submit --cert` exits with code 1 and writes no file when the proposal is not decided', async () => {
    proposeAnswer = { body: { ...decided, status: 'expired' } };
    const file = join(folder.path, 'expired.json');
    expect((await ask('proposal', 'submit', 'x', '--cert', file)).exitCode).toBe(EXIT.no);
    expect(existsSync(file)).toBe(false);
  });

  it.each([
    ['node-1:0:7', EXIT.done],
    ['node-1:0:8', EXIT.no],
    ['node-1:0:9', EXIT.no],
  ])('`get` succeeds only for a decided proposal: %s exits with code %i', async (id, exitCode) => {
    expect((await ask('proposal', 'get', id)).exitCode).toBe(exitCode);
  });

  it('`why` explains why a proposal is not decided', async () => {
    const { exitCode, out } = await ask('proposal', 'why', 'node-1:0:8');
    expect(server.requests[0]?.url).toBe('/api/v1/why?proposal_id=node-1%3A0%3A8');
    expect(exitCode).toBe(EXIT.no);
    expect(out).toMatchInlineSnapshot(`
      "proposal    node-1:0:8
      status      active
      because     A vote is missing.
      and         The leader is slow.
      would help  Start node-2.
      phase       prepare
      sequence    9
      view        0, led by node-0
      have        2 of 3: node-0, node-1
      timer       the leader's timeout for an older request expires in 120 ms
      links down  node-2 to node-1
      ┌─────────┬─────────────┬────────────┐
      │ missing │ state       │ why        │
      ├─────────┼─────────────┼────────────┤
      │ node-2  │ unreachable │ it is down │
      │ node-3  │ healthy     │ it is late │
      └─────────┴─────────────┴────────────┘
      "
    `);
    const asJson = await ask('proposal', 'why', 'node-1:0:8', '--json');
    expect(JSON.parse(asJson.out)).toEqual(why);
  });

  it('`why` reports a decided proposal, and exits with code 0', async () => {
    const { exitCode, out } = await ask('proposal', 'why', 'node-1:0:7');
    expect(exitCode).toBe(EXIT.done);
    expect(out).toContain('It is decided, at sequence 9.');
    expect(out).not.toContain('missing');
  });

  it('`status` shows which links between members are down', async () => {
    const connectivity = { links_down: [{ from: 'node-1', to: 'node-0' }] };
    statusAnswer = { body: { ...clusterStatus, status: 'partitioned', connectivity } };
    const { out } = await ask('status');
    expect(out).toContain('contacted member   partitioned');
    expect(out).toContain('links down         node-1 to node-0');
  });

  it('`status` shows which member does not vote, and why', async () => {
    const [first, ...others] = clusterStatus.node_statuses;
    const why = 'its clock is 3 hours ahead of the others';
    const nodes = [{ ...first, state: 'wrong-clock', not_voting_because: why }, ...others];
    statusAnswer = { body: { ...clusterStatus, node_statuses: nodes } };
    expect((await ask('status')).out).toContain(`not voting         node-0: ${why}`);
  });

  it('`status` lists the members, and exits with code 1 when consensus is impossible', async () => {
    const possible = await ask('status');
    expect(possible.exitCode).toBe(EXIT.done);
    expect(possible.out).toMatchInlineSnapshot(`
      "members            2 of 2 healthy
      decisions          possible
      contacted member   healthy
      quorum             2
      faults tolerated   0
      can lose one more  no
      leader             node-0
      epoch              2; epoch 3 begins with sequence 321
      view changes       0
      proven Byzantine   0
      disk               3.0 MiB used, 1.0 GiB free
      retention          keeps all decisions
      disk days left     90 at 0.0 MiB per day
      ┌────────┬─────────┬────────┬────────────┬──────────┬───────────┐
      │ node   │ state   │ role   │ reputation │ isolated │ decisions │
      ├────────┼─────────┼────────┼────────────┼──────────┼───────────┤
      │ node-0 │ healthy │ leader │ 1          │ no       │ 9         │
      │ node-1 │ healthy │ member │ 1          │ no       │ 9         │
      └────────┴─────────┴────────┴────────────┴──────────┴───────────┘
      "
    `);
    statusAnswer = { body: { ...clusterStatus, consensus_possible: false } };
    expect((await ask('status')).exitCode).toBe(EXIT.no);
  });

  it('`history` escapes terminal control characters in decided values', async () => {
    const { exitCode, out } = await ask('proposal', 'history', '--limit', '3', '--cursor', 'c d');
    expect(server.requests[0]?.url).toBe('/api/v1/history?scope=proposals&limit=3&cursor=c%20d');
    expect(exitCode).toBe(EXIT.done);
    expect(out).toContain('x\\u001b[31m');
    expect(out).not.toContain('\u001b');
  });

  const failures = [
    { name: 'a bad request', status: 400, code: 'INVALID_VALUE', exitCode: EXIT.usage },
    { name: 'too large a request', status: 413, code: 'TOO_LARGE', exitCode: EXIT.usage },
    { name: 'a not-found error', status: 404, code: 'NOT_FOUND', exitCode: EXIT.no },
    { name: 'a full request pool', status: 429, code: 'POOL_FULL', exitCode: EXIT.no },
    { name: 'no quorum', status: 503, code: 'NO_QUORUM', exitCode: EXIT.no },
  ];
  it.each(failures)(
    "`propose` prints the server's error and exits with the matching code ($name: HTTP $status, exit code $exitCode)",
    async ({ status, code, exitCode }) => {
      proposeAnswer = { status, body: { error: { code, message: 'because' } } };
      const answer = await ask('proposal', 'submit', 'x', '--json');
      expect({ ...answer, err: JSON.parse(answer.err) as unknown }).toEqual({
        exitCode,
        out: '',
        err: { error: { code, message: `${server.url}: because` } },
      });
    },
  );

  it('`status` detects a server that is not a Concordat member', async () => {
    for (const body of ['<html>', '{"hello":"world"}']) {
      statusAnswer = { body };
      const { exitCode, err } = await ask('status');
      expect(exitCode).toBe(EXIT.unreachable);
      expect(err).toMatch(/does not respond like a Concordat member.*use the command of its release/);
    }
  });

  it('`status` explains how to start a swarm when the connection is refused', async () => {
    const gone = await FakeServer.listen({});
    const { url } = gone;
    await gone.close();
    const { exitCode, err } = await run(['status', '--server', url]);
    expect(exitCode).toBe(EXIT.unreachable);
    expect(err).toBe(
      `concordat: cannot connect to ${url} (ECONNREFUSED): start a swarm with \`concordat up\`, or select another server with --server.\n`,
    );
  });
});
