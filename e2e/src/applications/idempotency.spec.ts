import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type ConnectOptions, type SwarmClient } from '@concordat/client';
import { genesisFromJson } from '@concordat/protocol';
import { LocalUp } from '../testing/local-up';
import { type Ended, Shell } from '../testing/shell';
import { ROOT } from '../testing/swarm';
import { TASK_BOARD } from './app-swarm';

const INPUT = { title: 'é', claim_ms: 1000 };
const PYTHON = `
import asyncio, sys
from concordat_client import AsyncSwarm, StateError, Swarm
key, *servers = sys.argv[1:]
task = {"claim_ms": 1000.0, "title": "\\xe9"}
async def repeat():
    async with AsyncSwarm(*servers, unverified=True) as swarm:
        return await swarm.app("board").calls.post(task, idempotency_key=key)
try:
    print(Swarm(*servers, unverified=True).app("board").calls.post(task, idempotency_key=key, timeout=10)["id"], asyncio.run(repeat())["id"])
except StateError as error:
    print(error)`;

const clients: SwarmClient[] = [];
let up: LocalUp;
let operator: SwarmClient;
let proxyUrl: string;
/** What the proxy does with the response to the next call. */
let fault: 'reset' | 'silence' | undefined;

const proxy = createServer((incoming, outgoing) => {
  const { url = '', method, headers } = incoming;
  const own = url.endsWith('/apps/call') ? fault : undefined;
  if (own !== undefined) fault = undefined;
  const forwarded = request(up.urlOf('node-0') + url, { method, headers }, (response) => {
    if (own === undefined) response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
    else response.resume();
    if (own === 'reset') outgoing.destroy();
  });
  incoming.pipe(forwarded.on('error', () => outgoing.destroy()));
});

async function connected(options: ConnectOptions): Promise<SwarmClient> {
  const client = await connect(options);
  clients.push(client);
  return client;
}

const post = (client: SwarmClient, idempotencyKey: string): Promise<unknown> =>
  client.app('board').call('post', INPUT, { idempotencyKey, timeoutMs: 10_000 });
const lastId = async (): Promise<number> => Number((await operator.state.get('~app/board/last')).entry?.value ?? 0);
const run = (...args: string[]): Promise<Ended> =>
  new Shell([...args, '--swarm', up.folder], { HOME: up.folder, XDG_CONFIG_HOME: up.folder }).finish();

function python(...args: string[]): Promise<{ stdout: string; stderr: string }> {
  const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python') };
  return promisify(execFile)('python3', ['-B', '-c', ...args], { env });
}

const inPython = async (key: string, servers: string[]): Promise<string> =>
  (await python(PYTHON, key, ...servers)).stdout.trim();

async function overRest(member: string, header: string, fields = {}): Promise<[number, unknown]> {
  const response = await fetch(`${up.urlOf(member)}/api/v1/apps/call`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'Idempotency-Key': header },
    body: JSON.stringify({ app: 'board', function: 'post', input: INPUT, ...fields }),
  });
  return [response.status, await response.json()];
}

beforeAll(async () => {
  up = await LocalUp.start('--no-guards');
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  proxyUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  operator = await connected({ context: up.folder, keyFile: join(up.folder, 'operator.json') });
  await operator.apps.deploy('board', TASK_BOARD, { callers: 'anybody' });
});
afterAll(async () => {
  proxy.close().closeAllConnections();
  await Promise.all(clients.map((client) => client.close())).finally(() => up.stop());
});

describe('a post on the task board with an idempotency key', () => {
  it('adds one task through any member, transport and language', async () => {
    const id = (await lastId()) + 1;
    const [first, second] = await Promise.all([overRest('node-0', 'a\\b'), overRest('node-1', '"a\\\\b"')]);
    expect([first[0], second]).toEqual([200, first]);
    const { swarm } = genesisFromJson(JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8')));
    expect(
      await post(await connected({ servers: String(up.ready['nats_url']), swarm, unverified: true }), 'a\\b'),
    ).toMatchObject({ id });
    expect(await inPython('a\\b', [up.urlOf('node-2')])).toBe(`${id} ${id}`);
    expect(await overRest('node-3', 'a\\b', { input: {} })).toMatchObject([409, { error: { code: 'KEY_REUSED' } }]);
    expect(await lastId()).toBe(id);
  });

  it('is rejected with an invalid or contradicting header', async () => {
    const invalid = ['', '""', '"a', 'a, a', '"a", "a"', 'é', 'k'.repeat(513)].map((key) => overRest('node-0', key));
    for (const response of await Promise.all([...invalid, overRest('node-0', 'a', { idempotency_key: 'b' })]))
      expect(response).toMatchObject([400, { error: { code: 'INVALID_FIELD' } }]);
  });

  it('adds one task in two runs of the command, which does not create a signing key for it', async () => {
    const line = ['app', 'call', 'board', 'post', JSON.stringify(INPUT), '--idempotency-key', 'post-pr-17'];
    const refused = await run(...line);
    expect([refused.exitCode, refused.err]).toEqual([2, expect.stringContaining('requires a stored signing key')]);
    line.push('--key', join(up.folder, 'operator.json'));
    const first = await run(...line);
    expect(await run(...line)).toMatchObject({ exitCode: 0, out: first.out, err: '' });
    expect((await run('app', 'show', 'board')).out).toMatch(/idempotency keys.* of 128 ?MiB/);
  });

  it.each(['reset', 'silence'] as const)('is repeated by both clients after a %s', async (kind) => {
    const id = (await lastId()) + 1;
    const servers = [proxyUrl, proxyUrl.replace('127.0.0.1', 'localhost')];
    fault = kind;
    expect([await post(await connected({ servers, unverified: true }), kind), fault]).toMatchObject([
      { id },
      undefined,
    ]);
    fault = kind;
    expect([await inPython(`${kind} 2`, servers), fault]).toEqual([`${id + 1} ${id + 1}`, undefined]);
  });

  it('is sent without a signing key only if it cannot reach another party', async () => {
    expect(await run('client', 'quota', '--owners-by-party', 'on')).toMatchObject({ exitCode: 0 });
    const before = await lastId();
    const servers = [proxyUrl, proxyUrl.replace('127.0.0.1', 'localhost')];
    await expect(post(await connected({ servers, unverified: true }), 'party')).rejects.toThrow('belongs to one party');
    expect(await inPython('party', servers)).toContain('belongs to one party');
    expect(await lastId()).toBe(before);
    fault = 'reset';
    expect(await post(await connected({ servers: proxyUrl, unverified: true }), 'party')).toMatchObject({
      id: before + 1,
    });
    fault = 'reset';
    expect(await inPython('party', [proxyUrl])).toBe(`${before + 1} ${before + 1}`);
  });

  it('must name its member over NATS while each party has its own keys', async () => {
    const { swarm } = genesisFromJson(JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8')));
    const subject = `bft.${swarm}.api.state.app-call`;
    const call = JSON.stringify({ app: 'board', function: 'post', input: INPUT, idempotency_key: 'named' });
    const before = await lastId();
    expect(JSON.stringify(await run('lab', 'req', subject, call))).toContain(`${subject}.MEMBER`);
    expect(await lastId()).toBe(before);
    for (let count = 0; count < 2; count++)
      expect(await run('lab', 'req', `${subject}.node-1`, call)).toMatchObject({ exitCode: 0 });
    expect(await lastId()).toBe(before + 1);
  });
});
