import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect as dial, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { connect, type NatsConnection } from 'nats';
import { WebSocket } from 'ws';
import { Swarm, type MemberProcess } from './testing/swarm';
import { REQUEST_TIMEOUT_MS } from './testing/timeouts';

const TOKENS = { planner: 'a-planner', eye: 'an-eye' } as const;
const FLOOD = 400;
/** The maximum growth of a member's memory while all misbehaving clients are active. */
const GROWTH_MB_MAX = 150;

/**
 * Tests clients that stall, are slow, are unauthorized, or send malformed, oversized or too many requests. Each gets an
 * error, and other clients are not affected.
 */
describe('a member with misbehaving clients', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-hostile-'));
  const open: (() => void)[] = [];
  let swarm: Swarm;
  let member: MemberProcess;
  let bus: NatsConnection;

  beforeAll(async () => {
    const entry = (name: keyof typeof TOKENS, role: string) => ({
      ...{ name, role },
      token_sha256: createHash('sha256').update(TOKENS[name]).digest('hex'),
    });
    const file = join(folder, 'tokens.json');
    writeFileSync(file, JSON.stringify([entry('planner', 'proposer'), entry('eye', 'reader')]));
    // Limit the size of V8's young generation, as `concordat` and the container images do. With the default size,
    // the young generation alone can exceed this test's memory limit.
    const NODE_OPTIONS = '--max-semi-space-size=8';
    swarm = await Swarm.start({
      environment: { API_TOKENS_FILE: file, CLIENT_REQUESTS_PER_SECOND: '25', NODE_OPTIONS },
    });
    member = swarm.member(0);
    bus = await connect({ servers: swarm.nats.url });
  });
  afterAll(async () => {
    for (const end of open) end();
    await bus.close();
    await swarm.stop();
    rmSync(folder, { recursive: true });
  });

  const post = (body: string, token?: string): Promise<Response> =>
    fetch(`${member.url}/api/v1/propose?wait=true`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
      body,
    });
  const codeOf = async (response: Response): Promise<string> =>
    ((await response.json()) as { readonly error: { readonly code: string } }).error.code;
  /** Asserts that a well-behaved client is served, despite the other clients. */
  async function servesOthers(): Promise<void> {
    const answer = await until('a decision for somebody else', async () => {
      const reply = await bus.request('bft.e2e.api.propose', JSON.stringify({ value: 'fine', wait: true }), {
        timeout: REQUEST_TIMEOUT_MS,
      });
      const body = reply.json<{ readonly status?: string }>();
      return body.status === 'decided' ? body : undefined;
    });
    expect(answer).toMatchObject({ status: 'decided' });
  }
  const residentMb = (): number =>
    Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${String(member.pid)}/status`, 'utf8'))?.[1]) / 1_024;

  async function socket(path = '/ws/somebody', token: string = TOKENS.planner): Promise<WebSocket> {
    const headers = { authorization: `Bearer ${token}` };
    const client = new WebSocket(member.url.replace('http', 'ws') + path, { headers });
    open.push(() => client.terminate());
    await new Promise<void>((resolve, reject) => client.once('open', resolve).once('error', reject));
    return client;
  }
  const heard = (client: WebSocket, type: string): Promise<Record<string, unknown>> =>
    new Promise((resolve) =>
      client.on('message', (bytes: Buffer) => {
        const frame = JSON.parse(bytes.toString()) as Record<string, unknown>;
        if (frame['type'] === type) resolve(frame);
      }),
    );
  const raw = (): Socket => {
    const { hostname, port } = new URL(member.url);
    const client = dial(Number(port), hostname).on('error', () => undefined);
    open.push(() => client.destroy());
    return client;
  };

  it.each<[string, () => Promise<string>, string]>([
    ['HTTP, malformed', async () => codeOf(await post('{', TOKENS.planner)), 'MALFORMED_JSON'],
    [
      'HTTP, oversized',
      async () => codeOf(await post(`"${'x'.repeat(600_000)}"`, TOKENS.planner)),
      'PAYLOAD_TOO_LARGE',
    ],
    ['HTTP, no token', async () => codeOf(await post('{"value":1}')), 'UNAUTHENTICATED'],
    ['HTTP, insufficient role', async () => codeOf(await post('{"value":1}', TOKENS.eye)), 'FORBIDDEN'],
    [
      'WebSocket, malformed',
      async () => {
        const client = await socket();
        client.send('{');
        return String((await heard(client, 'error'))['code']);
      },
      'MALFORMED_JSON',
    ],
    [
      'WebSocket, oversized',
      async () => {
        const client = await socket();
        client.send('x'.repeat(600_000));
        return new Promise((resolve) => client.once('close', (code) => resolve(String(code))));
      },
      '1009',
    ],
    ['WebSocket, unknown token', () => socket('/ws/x', 'nobody').then(() => 'open', String), '401'],
    [
      'WebSocket, insufficient role',
      async () => {
        const client = await socket('/ws/x', TOKENS.eye);
        client.send('{"type":"propose","value":1}');
        return String((await heard(client, 'error'))['code']);
      },
      'FORBIDDEN',
    ],
    [
      'NATS, malformed',
      async () =>
        (await bus.request('bft.e2e.api.propose', '{', { timeout: REQUEST_TIMEOUT_MS })).json<{
          error: { code: string };
        }>().error.code,
      'MALFORMED_JSON',
    ],
    [
      'NATS, oversized',
      async () => {
        const payload = JSON.stringify({ value: 'x'.repeat(600_000) });
        return (await bus.request('bft.e2e.api.propose', payload, { timeout: REQUEST_TIMEOUT_MS })).json<{
          error: { code: string };
        }>().error.code;
      },
      'INVALID_FIELD',
    ],
  ])('returns an error for a bad request, and still serves other clients: %s', async (_, misbehave, code) => {
    expect(await misbehave()).toContain(code);
    await servesOthers();
  });

  it('keeps serving other clients with bounded memory during request floods and stalled connections', async () => {
    const before = residentMb();
    // Open two kinds of connections: some never finish sending their request, and the others never read their
    // responses.
    for (let client = 0; client < 100; client++) {
      raw().write('POST /api/v1/propose HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 500000\r\n\r\n{');
      raw().pause().write('GET /metrics HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n'.repeat(200));
    }
    const deaf = await Promise.all(Array.from({ length: 20 }, () => socket('/ws/deaf')));
    for (const client of deaf) client.pause();
    const frames = await socket('/ws/flood');
    let answered = 0;
    frames.on('message', (bytes: Buffer) => (answered += bytes.toString().includes('heartbeat_ack') ? 1 : 0));
    for (let frame = 0; frame < FLOOD; frame++) frames.send('{"type":"heartbeat"}');
    const answers = await Promise.all(Array.from({ length: FLOOD }, () => post('{"value":1}', TOKENS.planner)));
    // On an overloaded machine, a member may briefly lose contact with a quorum and return NO_QUORUM.
    const told = await Promise.all(
      answers.map(async (answer) => (answer.status === 503 ? codeOf(answer) : answer.status)),
    );
    expect([...new Set(told)].filter((answer) => answer !== 'NO_QUORUM').sort()).toEqual([200, 429]);
    const asked = Array.from({ length: 20 * FLOOD }, () =>
      bus.request('bft.e2e.api.health.node-0', '{}', { timeout: REQUEST_TIMEOUT_MS }),
    );
    await servesOthers();
    expect((await Promise.all(asked)).length).toBe(20 * FLOOD);
    // The member must delay frames that exceed the per-second limit, and must not drop them.
    await until('every frame is answered', () => answered === FLOOD);
    expect(residentMb() - before).toBeLessThan(GROWTH_MB_MAX);
    await servesOthers();
  });
});
