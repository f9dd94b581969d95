import 'reflect-metadata';
import { VERSION } from '@concordat/api';
import { verifyDecision } from '@concordat/client/verify';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { type Category, InvariantError, PROTOCOL_VERSION, reject } from '@concordat/protocol';
import { HostStoppedError } from '@concordat/replica-host';
import { createMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { FakeMember } from '../testing/fake-member';
import { createHttpApp } from '../testing/http-app-of';

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown> & {
    readonly error?: { code: string; message: string; details?: { field: string }[] };
  };
  readonly type: string;
}

describe('the REST interface', () => {
  let member: FakeMember;
  let app: NestFastifyApplication;
  let logged: unknown[];
  let fatal: unknown[];

  beforeEach(async () => {
    member = new FakeMember();
    logged = [];
    fatal = [];
    app = await createHttpApp({
      member,
      metrics: createMetrics(undefined, { processMetrics: false }),
      logger: { error: (fields) => logged.push(fields) },
      onFatal: (error) => fatal.push(error),
    });
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
  });
  afterEach(() => app.close());

  async function call(
    method: 'GET' | 'POST' | 'PUT',
    url: string,
    payload?: unknown,
    type = 'application/json',
  ): Promise<Answer> {
    const sent =
      payload === undefined
        ? {}
        : {
            payload: typeof payload === 'string' ? payload : JSON.stringify(payload),
            headers: { 'content-type': type },
          };
    const response = await app.inject({ method, url, ...sent });
    const contentType = String(response.headers['content-type']);
    const body = contentType.includes('json') ? response.json<Answer['body']>() : { text: response.body };
    return { status: response.statusCode, body, type: contentType };
  }
  const propose = (payload: unknown, query = ''): Promise<Answer> => call('POST', `/api/v1/propose${query}`, payload);

  describe('proposing several values in one request', () => {
    const url = '/api/v1/propose-many?wait=true';

    it('returns each decided value verbatim, and includes only one copy of the signed request batch in the response', async () => {
      const payload = '{"values": [ 1234567890123456789 , {"a": "]"} ]}';
      const { body } = await app.inject({
        method: 'POST',
        url,
        payload,
        headers: { 'content-type': 'application/json' },
      });
      expect(body.match(/"decided_value":[^,]*/g)).toEqual([
        '"decided_value":1234567890123456789',
        '"decided_value":{"a": "]"}',
      ]);
      expect([body.match(/"certificate"/g)?.length, body.match(/"envelope"/g)?.length]).toEqual([2, 1]);
    });

    it.each([[[]], [1], [undefined], [Array(101).fill(1)], [[1, 'x'.repeat(70_000)]]])(
      'rejects the whole request if `values` is invalid (case %#)',
      async (values) => {
        const { status, body } = await call('POST', url, { values });
        expect([status, body.error?.message, member.state().executed]).toEqual([
          400,
          expect.stringContaining('values'),
          0,
        ]);
      },
    );

    it('responds with HTTP 200 and a per-value error if a value is rejected', async () => {
      member.verdict = reject('pool_full', 'full');
      expect(await call('POST', url, { values: [1] })).toMatchObject({
        status: 200,
        body: { results: [{ error: { status: 429, code: 'POOL_FULL' } }] },
      });
    });
  });

  it('accepts a proposal', async () => {
    const { status, body } = await propose({
      value: { action: 'x' },
      category: 'strategy_change',
      priority: 'high',
      proposer_id: 'me',
      timeout_ms: 1000,
      metadata: { a: 1 },
      require_unanimous: false,
    });
    expect(status).toBe(200);
    expect(body).toEqual({
      proposal_id: 'n1:2:1',
      current_view: 2,
      leader_node: 'n2',
      estimated_time_ms: 42,
      quorum_required: 3,
    });
  });

  it('returns the decision with a valid certificate when wait=true', async () => {
    const { body } = await propose({ value: { action: 'x' } }, '?wait=true');
    expect(body).toMatchObject({
      proposal_id: 'n1:2:1',
      quorum_required: 3,
      status: 'decided',
      decided_value: { action: 'x' },
      duration_ms: 5,
      view: 2,
      votes_received: 3,
      byzantine_detected: [],
    });
    const suite = signatureSuite('ed25519');
    const verdict = verifyDecision(body['certificate'], member.genesis, {
      hash: nativeHash,
      verifySignature: (...args) => suite.verify(...args),
    });
    expect(verdict).toMatchObject({ holds: true, decided_value: { action: 'x' }, proposal_id: 'n1:2:1' });
    const { proposal_id, current_view, leader_node, estimated_time_ms, quorum_required, ...fate } = body;
    expect((await call('GET', '/api/v1/consensus/n1:2:1')).body).toEqual({ proposal_id, ...fate });
    expect([current_view, leader_node, estimated_time_ms, quorum_required]).toEqual([2, 'n2', 42, 3]);
  });

  it('reports the phase and votes of an undecided proposal', async () => {
    member.decidesAtOnce = false;
    await propose({ value: 1, proposer_id: 'me' });
    const active = {
      proposal_id: 'n1:2:1',
      status: 'active',
      current_phase: 'prepare',
      votes_by_phase: { 'pre-prepare': 1, prepare: 2, commit: 0 },
      view: 2,
      proposer: 'me',
    };
    expect((await call('GET', '/api/v1/consensus/n1:2:1')).body).toEqual(active);
    const waiting = propose({ value: 2 }, '?wait=true');
    while (member.proposals.waiters === 0) await new Promise((resolve) => setImmediate(resolve));
    member.proposals.sweep(member.monotonicMs() + 32_000, member.now());
    expect((await waiting).body).toMatchObject({ proposal_id: 'n1:2:2', status: 'active', proposer: 'n1' });
  });

  it('returns edge-case JSON values unchanged', async () => {
    for (const value of [
      null,
      0,
      '',
      false,
      [],
      {},
      'ü\u0000\ud83d',
      JSON.parse('{"__proto__":{"a":1},"constructor":2}') as unknown,
      [[[1.5e-7]]],
    ]) {
      const text = JSON.stringify({ value });
      const { body } = await call('POST', '/api/v1/propose?wait=true', text);
      expect(JSON.stringify(body['decided_value'])).toBe(JSON.stringify(value));
    }
  });

  it('preserves the exact JSON text of a proposed value', async () => {
    const texts = ['1700000000000000003', '{ "a": 1.0,\n "a": -0 }', '1e999', '"\\ud83d \\/"', '{"$base64url": "AA"}'];
    for (const [index, text] of texts.entries()) {
      const payload = `\ufeff{"metadata":{}, "value": 0, "v\\u0061lue" :\n${text} }`;
      const headers = { 'content-type': 'application/json' };
      const answer = await app.inject({ method: 'POST', url: '/api/v1/propose?wait=true', payload, headers });
      expect(answer.body).toContain(`"decided_value":${text},"duration_ms"`);
      const asked = await app.inject(`/api/v1/consensus/n1:2:${index + 1}`);
      expect(asked.body).toContain(`"decided_value":${text},"duration_ms"`);
    }
    const history = await app.inject('/api/v1/history');
    for (const text of texts) expect(history.body).toContain(`"decided_value":${text},"view"`);
  });

  it('minifies a proposed JSON value that would otherwise exceed the size limit, and says so in the response', async () => {
    const long = await propose(`{"value":[${'0.0, '.repeat(20_000)}1700000000000000003]}`, '?wait=true');
    expect(long).toMatchObject({ status: 200, body: { value_compacted: true } });
    const { body } = await app.inject('/api/v1/consensus/n1:2:1');
    expect(body).toContain(`"decided_value":[${'0,'.repeat(20_000)}1700000000000000003],`);
    expect((await propose({ value: 'x'.repeat(65_535) })).body.error?.code).toBe('INVALID_FIELD');
  });

  it('uses value_encoding to distinguish binary values from JSON that looks like their encoding', async () => {
    const rest = { category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
    await member.gateway.propose({ ...rest, value: Uint8Array.of(0), timeoutMs: 1_000 });
    await propose({ value: { $base64url: 'AA' } }, '?wait=true');
    const answers = await Promise.all([1, 2].map((n) => call('GET', `/api/v1/consensus/n1:2:${n}`)));
    for (const { body } of answers) expect(body['decided_value']).toEqual({ $base64url: 'AA' });
    expect(answers.map(({ body }) => body['value_encoding'])).toEqual(['base64url', undefined]);
  });

  it('lists the history page by page', async () => {
    const empty = await call('GET', '/api/v1/history');
    expect(empty.body).toEqual({
      total_decisions: 0,
      success_rate: null,
      avg_duration_ms: null,
      decisions_per_view: {},
      recent_decisions: [],
      next_cursor: null,
    });
    for (const value of [1, 2, 3]) await propose({ value }, '?wait=true');
    const first = await call('GET', '/api/v1/history?limit=2');
    expect(first.body).toMatchObject({
      total_decisions: 3,
      success_rate: 1,
      avg_duration_ms: 5,
      decisions_per_view: { 2: 3 },
    });
    expect((first.body['recent_decisions'] as unknown[])[0]).toEqual({
      proposal_id: 'n1:2:3',
      category: 'general',
      decided_value: 3,
      view: 2,
      duration_ms: 5,
      vote_count: 3,
      byzantine_detected: [],
      timestamp: '2023-11-14T22:13:20.000Z',
    });
    const second = await call('GET', `/api/v1/history?cursor=${String(first.body['next_cursor'])}`);
    expect(second.body).toMatchObject({ recent_decisions: [{ proposal_id: 'n1:2:1' }], next_cursor: null });
  });

  it('filters the history by scope, and includes internal requests only with scope=all', async () => {
    const order = (category: Category): Promise<unknown> =>
      member.gateway.propose({
        ...{ value: new TextEncoder().encode('{}'), category, priority: 'normal', proposer: '' },
        ...{ metadata: new Uint8Array(0), timeoutMs: 1_000 },
      });
    for (const category of ['general', 'ballot', 'swarm_key', 'ballot_key', 'log_head', 'log_head'] as const) {
      await order(category);
      member.decide();
    }
    const listed = async (query: string): Promise<string[]> => {
      const { body } = await call('GET', `/api/v1/history${query}`);
      return (body['recent_decisions'] as { category: string }[]).map(({ category }) => category);
    };
    expect(await listed('?limit=2')).toEqual(['ballot', 'general']);
    expect(await listed('?limit=2&scope=requests')).toEqual(['ballot', 'general']);
    expect(await listed('?limit=2&scope=proposals')).toEqual(['general']);
    expect(await listed('?limit=5&scope=all')).toEqual(['log_head', 'log_head', 'ballot_key', 'swarm_key', 'ballot']);
  });

  it("reports the member's health and the cluster status", async () => {
    expect((await call('GET', '/api/v1/health')).body).toEqual({
      status: 'healthy',
      node_id: 'n1',
      release: VERSION,
      public_keys: [expect.stringMatching(/^[\w-]{43}$/)],
      current_view: 2,
      current_phase: 'idle',
      is_leader: false,
      leader_node: 'n2',
      byzantine_nodes: [],
      out_of_reach: [],
      total_nodes: 4,
      byzantine_threshold: 1,
      epoch: 0,
      epoch_ends_at: null,
      votes: true,
      isolated: false,
      reputation_score: 1,
      total_decisions: 0,
      protocol: PROTOCOL_VERSION,
      broker_problem: null,
      problems: [],
      swarm_id: member.swarmId,
      not_voting_because: null,
      clock: member.now(),
      time: member.now(),
      time_decided_in: null,
      clients: 0,
      clients_max: 20_000,
      oldest_waiting_ms: 0,
      consensus_history_size: 0,
    });
    member.reachable = [0, 2];
    member.proven = [0];
    const { body } = await call('GET', '/api/v1/cluster/status');
    expect(body).toEqual({
      fast_path_share: 0.75,
      memory: { limit_bytes: 2 ** 33, state_bytes_max: 2560 * 2 ** 20 },
      ticket_room: null,
      observers: [],
      disk: {
        accepts_writes: true,
        bytes_per_day: 2000,
        days_left: 3.5,
        free_bytes: 9000,
        limit_age_ms: null,
        limit_bytes: null,
        limit_sequences: null,
        reserve_bytes: 2000,
        used_bytes: 1000,
      },
      operator_threshold: 1,
      total_nodes: 4,
      healthy_nodes: 2,
      byzantine_nodes: 1,
      byzantine_threshold: 1,
      quorum: 3,
      can_tolerate_more_failures: false,
      consensus_possible: false,
      status: 'degraded',
      connectivity: {
        groups: [{ members: ['n0', 'n1', 'n2', 'n3'], weight: 4, quorum: true }],
        links_down: [{ from: 'n3', to: 'n1' }],
        one_way: [],
      },
      node_statuses: [
        {
          node_id: 'n0',
          state: 'byzantine',
          is_leader: false,
          reputation_score: 1,
          isolated: false,
          weight: 1,
          protocol: PROTOCOL_VERSION,
          total_decisions: 0,
          not_voting_because: 'evidence proves it Byzantine',
        },
        {
          node_id: 'n1',
          state: 'healthy',
          is_leader: false,
          reputation_score: 1,
          isolated: false,
          weight: 1,
          protocol: PROTOCOL_VERSION,
          total_decisions: 0,
          not_voting_because: null,
        },
        {
          node_id: 'n2',
          state: 'healthy',
          is_leader: true,
          reputation_score: 1,
          isolated: false,
          weight: 1,
          protocol: PROTOCOL_VERSION,
          total_decisions: 0,
          not_voting_because: null,
        },
        {
          node_id: 'n3',
          state: 'unreachable',
          is_leader: false,
          reputation_score: 1,
          isolated: false,
          weight: 1,
          protocol: PROTOCOL_VERSION,
          total_decisions: null,
          not_voting_because: 'it is unreachable',
        },
      ],
      current_leader: 'n2',
      current_view: 2,
      view_changes_count: 2,
      swarm: 'fake',
      swarm_id: member.swarmId,
      epoch: 0,
      epoch_ends_at: null,
      next_epoch: null,
      executed_sequence: 0,
      stable_sequence: 0,
      oldest_waiting: null,
      problems: [],
    });
  });

  it('rejects proposals and reports "partitioned" when the member cannot reach a quorum', async () => {
    member.reachable = [0];
    expect(await propose({ value: 1 })).toMatchObject({
      status: 503,
      body: { error: { code: 'NO_QUORUM', details: { heard: 2, quorum: 3 } } },
    });
    expect(await call('GET', '/api/v1/health')).toMatchObject({
      status: 503,
      body: { status: 'partitioned', node_id: 'n1', out_of_reach: ['n2', 'n3'] },
    });
  });

  it("rejects proposals and reports one-way links when no quorum receives the member's messages", async () => {
    member.missing = { 0: [1], 3: [1] };
    expect(await propose({ value: 1 })).toMatchObject({ status: 503, body: { error: { details: { heard: 2 } } } });
    const { body } = await call('GET', '/api/v1/cluster/status');
    expect(body).toMatchObject({
      status: 'partitioned',
      consensus_possible: true,
      connectivity: {
        groups: [{ members: ['n0', 'n1', 'n2', 'n3'], quorum: true }],
        one_way: [
          { from: 'n1', to: 'n0' },
          { from: 'n1', to: 'n3' },
        ],
      },
    });
  });

  it('explains at /why which votes a proposal lacks, and later that it is decided', async () => {
    member.decidesAtOnce = false;
    member.reachable = [2, 3];
    member.missing = { 2: [0], 3: [0] };
    await propose({ value: 1 });
    const { status, body } = await call('GET', '/api/v1/why?proposal_id=n1:2:1');
    expect(status).toBe(200);
    expect(body).toEqual({
      proposal_id: 'n1:2:1',
      status: 'active',
      phase: 'prepare',
      view: 2,
      leader: 'n2',
      sequence: 1,
      have: { members: ['n1', 'n2'], weight: 2 },
      need: 3,
      missing: [
        {
          node_id: 'n0',
          state: 'unreachable',
          why: 'no reachable member receives its messages: it is down or cut off',
        },
        { node_id: 'n3', state: 'healthy', why: 'it is reachable, but has not voted yet' },
      ],
      links_down: [
        { from: 'n0', to: 'n2' },
        { from: 'n0', to: 'n3' },
        { from: 'n0', to: 'n1' },
      ],
      timer: null,
      reasons: ["The proposal's sequence 1 still needs PREPARE votes from 1 member, out of n0, n3."],
      what_would_help: ['The phase completes with further votes from 1 member.'],
    });
    member.decide();
    expect((await call('GET', '/api/v1/why?proposal_id=n1:2:1')).body).toMatchObject({
      status: 'decided',
      sequence: 1,
      have: { weight: 3 },
      missing: [],
      reasons: ['The proposal is decided at sequence 1.'],
    });
  });

  it.each([
    ['pool_full', 429, 'POOL_FULL', undefined],
    ['deadline_out_of_bounds', 400, 'INVALID_FIELD', 'timeout_ms'],
    ['oversized', 413, 'PAYLOAD_TOO_LARGE', 'value'],
    ['nonce_used', 409, 'NONCE_USED', 'nonce'],
    ['redundant', 400, 'REDUNDANT', undefined],
  ] as const)("maps the request pool's rejection %s to status %i", async (code, status, name, field) => {
    member.verdict = reject(code, 'because');
    const answer = await propose({ value: 1 });
    expect(answer).toMatchObject({ status, body: { error: { code: name, message: 'because' } } });
    expect(answer.body.error?.details?.[0]?.field).toBe(field);
  });

  it('returns 429 when too many callers are waiting for decisions', async () => {
    member.decidesAtOnce = false;
    const waiting = [propose({ value: 1 }, '?wait=true'), propose({ value: 2 }, '?wait=true')];
    while (member.proposals.waiters < 2) await new Promise((resolve) => setImmediate(resolve));
    expect(await propose({ value: 3 }, '?wait=true')).toMatchObject({
      status: 429,
      body: { error: { code: 'POOL_FULL' } },
    });
    member.decide();
    for (const { body } of await Promise.all(waiting)) expect(body['status']).toBe('decided');
  });

  it('forwards validation requests to the validator service, and rejects an unknown kind', async () => {
    const body = { format: 'concordat.decision.v1' };
    const answer = await call('POST', '/api/v1/validate/certificate', body);
    expect(answer).toMatchObject({ status: 200, body: { kind: 'certificate', details: { question: body } } });
    const refused = await call('POST', '/api/v1/validate/opinion', body);
    expect(refused).toMatchObject({ status: 400, body: { error: { details: [{ field: 'kind' }] } } });
  });

  it('serves metrics as plain text', async () => {
    const { status, body, type } = await call('GET', '/metrics');
    expect([status, type]).toEqual([200, expect.stringContaining('text/plain')]);
    for (const name of [
      'byzantine_consensus_rounds',
      'byzantine_detections',
      'byzantine_view_changes',
      'consensus_latency_ms',
    ])
      expect(body['text']).toContain(name);
  });

  it('hides the details of an internal error from the caller, and treats an invariant violation as fatal to the member', async () => {
    const failWith = (error: Error): void => {
      member.gateway.propose = () => Promise.reject(error);
    };
    failWith(new Error('secret of the disk'));
    const answer = await propose({ value: 1 });
    expect(answer).toMatchObject({ status: 500, body: { error: { code: 'INTERNAL', message: 'internal error' } } });
    expect([logged.length, fatal.length]).toEqual([1, 0]);
    failWith(new InvariantError('broken'));
    await propose({ value: 1 });
    expect(fatal).toHaveLength(1);
    failWith(new HostStoppedError('stopped'));
    expect(await propose({ value: 1 })).toMatchObject({ status: 503, body: { error: { code: 'STOPPING' } } });
  });

  const deep = (levels: number): string => `{"value":${'['.repeat(levels)}${']'.repeat(levels)}}`;
  /**
   * Pads each row with undefined up to `length`. Otherwise `it.each` would pass its `done` callback as the missing
   * argument.
   */
  const whole = <T extends readonly unknown[]>(rows: readonly T[], length: number): T[] =>
    rows.map((row) => Array.from({ length }, (_, index) => row[index]) as unknown as T);

  const badBodies: readonly [string, unknown, number, string, string?][] = [
    ['an empty body', '', 400, 'MALFORMED_JSON', 'body'],
    ['truncated JSON', '{"value":', 400, 'MALFORMED_JSON', 'body'],
    ['a body that is not JSON', 'value=1', 400, 'MALFORMED_JSON', 'body'],
    ['an array as its body', [], 400, 'INVALID_FIELD', 'body'],
    ['a string as its body', '"x"', 400, 'INVALID_FIELD', 'body'],
    ['null as its body', 'null', 400, 'INVALID_FIELD', 'body'],
    ['no value', {}, 400, 'INVALID_FIELD', 'value'],
    ['an unknown field', { value: 1, weight: 5 }, 400, 'INVALID_FIELD', 'weight'],
    ['a __proto__ field', '{"value":1,"__proto__":{"a":1}}', 400, 'INVALID_FIELD', '__proto__'],
    ['an unknown category', { value: 1, category: 'x' }, 400, 'INVALID_FIELD', 'category'],
    ['an unknown priority', { value: 1, priority: 3 }, 400, 'INVALID_FIELD', 'priority'],
    ['an invalid proposer id', { value: 1, proposer_id: 'a b' }, 400, 'INVALID_FIELD', 'proposer_id'],
    ['an empty proposer', { value: 1, proposer_id: '' }, 400, 'INVALID_FIELD', 'proposer_id'],
    ['a timeout that is too short', { value: 1, timeout_ms: 999 }, 400, 'INVALID_FIELD', 'timeout_ms'],
    ['a timeout that is too long', { value: 1, timeout_ms: 60_001 }, 400, 'INVALID_FIELD', 'timeout_ms'],
    ['a string as timeout', { value: 1, timeout_ms: '1000' }, 400, 'INVALID_FIELD', 'timeout_ms'],
    ['a fractional timeout', { value: 1, timeout_ms: 1000.5 }, 400, 'INVALID_FIELD', 'timeout_ms'],
    ['metadata that is a list', { value: 1, metadata: [] }, 400, 'INVALID_FIELD', 'metadata'],
    ['too much metadata', { value: 1, metadata: { a: 'x'.repeat(9_000) } }, 400, 'INVALID_FIELD', 'metadata'],
    [
      'require_unanimous on a member without ballots',
      { value: 1, require_unanimous: true },
      400,
      'NOT_SUPPORTED',
      'require_unanimous',
    ],
    [
      'a string as require_unanimous',
      { value: 1, require_unanimous: 'true' },
      400,
      'INVALID_FIELD',
      'require_unanimous',
    ],
    ['a value that is too large', { value: 'x'.repeat(70_000) }, 400, 'INVALID_FIELD', 'value'],
    ['a value that is too large in UTF-8 only', { value: 'ü'.repeat(40_000) }, 400, 'INVALID_FIELD', 'value'],
    ['a body that is too large', { value: 'x'.repeat(1_000_000) }, 413, 'PAYLOAD_TOO_LARGE'],
    ['a value nested 65 levels deep', deep(65), 400, 'MALFORMED_JSON', 'body'],
    ['a value nested 50,000 levels deep', deep(50_000), 400, 'MALFORMED_JSON', 'body'],
    ['NaN as its value', '{"value":NaN}', 400, 'MALFORMED_JSON', 'body'],
  ];
  it.each(whole(badBodies, 5))('rejects a proposal with %s', async (_, payload, status, code, field) => {
    const answer = await propose(payload);
    expect(answer).toMatchObject({ status, body: { error: { code } } });
    expect(answer.body.error?.details?.[0]?.field).toBe(field);
    expect([logged, member.proposals.size]).toEqual([[], 0]);
  });

  it('accepts a value at the maximum nesting depth', async () => {
    expect(await call('POST', '/api/v1/propose', deep(64))).toMatchObject({ status: 200 });
  });

  const badCalls: readonly [string, 'GET' | 'POST' | 'PUT', string, number, string, string?][] = [
    ['an unknown route', 'GET', '/api/v1/nothing', 404, 'NOT_FOUND'],
    ['the root path', 'GET', '/', 404, 'NOT_FOUND'],
    ['an unsupported HTTP method', 'PUT', '/api/v1/history', 404, 'NOT_FOUND'],
    ['an invalid `wait` parameter', 'POST', '/api/v1/propose?wait=yes', 400, 'INVALID_FIELD', 'wait'],
    ['an unknown parameter of propose', 'POST', '/api/v1/propose?x=1', 400, 'INVALID_FIELD', 'x'],
    ['a repeated parameter', 'POST', '/api/v1/propose?wait=true&wait=true', 400, 'INVALID_FIELD', 'wait'],
    ['a malformed proposal id', 'GET', '/api/v1/consensus/abc', 400, 'INVALID_FIELD', 'proposal_id'],
    ['an id with a space', 'GET', '/api/v1/consensus/a%20b:0:1', 400, 'INVALID_FIELD', 'proposal_id'],
    [
      'an id with a number that is too large',
      'GET',
      '/api/v1/consensus/n1:0:99999999999999999999',
      400,
      'INVALID_FIELD',
      'proposal_id',
    ],
    ['an id that is very long', 'GET', `/api/v1/consensus/${'a'.repeat(300)}`, 414, 'URI_TOO_LONG'],
    ['invalid percent-encoding', 'GET', '/api/v1/consensus/%zz', 400, 'BAD_REQUEST'],
    ['an unknown id', 'GET', '/api/v1/consensus/n1:2:77', 404, 'UNKNOWN_PROPOSAL', 'proposal_id'],
    [
      'a proposal id of an unknown client',
      'GET',
      `/api/v1/consensus/${'a'.repeat(43)}:1`,
      404,
      'UNKNOWN_PROPOSAL',
      'proposal_id',
    ],
    ['a history limit of 0', 'GET', '/api/v1/history?limit=0', 400, 'INVALID_FIELD', 'limit'],
    ['a limit that is too high', 'GET', '/api/v1/history?limit=101', 400, 'INVALID_FIELD', 'limit'],
    ['a non-numeric history limit', 'GET', '/api/v1/history?limit=ten', 400, 'INVALID_FIELD', 'limit'],
    ['a bad cursor', 'GET', '/api/v1/history?cursor=zz', 400, 'INVALID_FIELD', 'cursor'],
    ['an unknown scope', 'GET', '/api/v1/history?scope=some', 400, 'INVALID_FIELD', 'scope'],
    ['an unknown parameter of history', 'GET', '/api/v1/history?page=2', 400, 'INVALID_FIELD', 'page'],
    ['/why without a proposal id', 'GET', '/api/v1/why', 400, 'INVALID_FIELD', 'proposal_id'],
    ['/why for an unknown proposal', 'GET', '/api/v1/why?proposal_id=n1:2:99', 404, 'UNKNOWN_PROPOSAL', 'proposal_id'],
    ['an unknown parameter of /why', 'GET', '/api/v1/why?proposal_id=n1:2:9&x=1', 400, 'INVALID_FIELD', 'x'],
    ['an unknown parameter of health', 'GET', '/api/v1/health?x', 400, 'INVALID_FIELD', 'x'],
    ['an unknown parameter of the status', 'GET', '/api/v1/cluster/status?x=', 400, 'INVALID_FIELD', 'x'],
  ];
  it.each(whole(badCalls, 6))('rejects %s', async (_, method, url, status, code, field) => {
    const answer = await call(method, url, method === 'POST' ? { value: 1 } : undefined);
    expect(answer).toMatchObject({ status, body: { error: { code } } });
    expect(answer.body.error?.details?.[0]?.field).toBe(field);
    expect(logged).toEqual([]);
  });

  it.each(['text/plain', 'application/x-www-form-urlencoded', 'multipart/form-data', 'application/xml', 'nonsense'])(
    'rejects the content type %s',
    async (type) => {
      expect(await call('POST', '/api/v1/propose', '{"value":1}', type)).toMatchObject({
        status: 415,
        body: { error: { code: 'UNSUPPORTED_MEDIA_TYPE' } },
      });
    },
  );
});
