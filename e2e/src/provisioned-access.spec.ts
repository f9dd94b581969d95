import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { freePort } from './testing/free-port';
import { Provisioned } from './testing/provisioned';
import { MemberProcess } from './testing/swarm';

let provisioned: Provisioned;
let member: MemberProcess;
let port: number;
let approverPort: number;
/** The member's address for clients, which this machine cannot reach. */
let inside: string;

const read = (file: string): string => readFileSync(file, 'utf8');
const forwarded = (line: string) => concordat(...line.split(' '), `--member=node-0=${inside}`, '--context=forwarded');

async function statusAt(at: number, path: string, headers = {}): Promise<number | undefined> {
  const ca = read(provisioned.file('client', 'ca.pem'));
  const request = get({ host: '127.0.0.1', port: at, path, ca, headers, agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return response.resume().statusCode;
}

beforeAll(async () => {
  provisioned = await Provisioned.start(1);
  port = await freePort();
  approverPort = await freePort();
  inside = `https://127.0.0.1:${await freePort()}`;
  const url = `https://127.0.0.1:${port}`;
  const folder = provisioned.file('data', 'node-0');
  mkdirSync(folder, { recursive: true });
  member = new MemberProcess('node-0', url, folder, {
    ...provisioned.settings('node-0'),
    NODE_ID: 'node-0',
    HTTP_PORT: String(port),
    APPROVER_PORT: String(approverPort),
    API_TOKENS_FILE: provisioned.file('node-0', 'tokens.json'),
  });
  member.start();
  await until('the member is ready', async () => (await statusAt(port, '/readyz')) === 200);
  await concordat(
    'context',
    'add',
    'forwarded',
    '--from',
    provisioned.file('operator', 'context.json'),
    '--server',
    url,
  );
});
afterAll(async () => {
  await member.end('SIGTERM');
  await provisioned.stop();
});

describe('an operator who reaches a provisioned swarm only through a context', () => {
  it("admits a client, whose context has the clients' address and no token", async () => {
    expect(await forwarded('client grant payer')).toMatchObject({ exitCode: 0 });
    expect(JSON.parse(read('payer/context.json'))).toMatchObject({ servers: [], members: [{ url: inside }] });
    expect(read('payer/context.json')).not.toContain('token');
  });

  it("refreshes a directory of another swarm only if it has the client's key, and removes its pin", async () => {
    const context = read('payer/context.json');
    writeFileSync('payer/context.json', context.replace(/"swarm_id": "\w+"/, '"swarm_id": "00", "pin_epoch": "7"'));
    await forwarded('client grant other');
    expect(JSON.stringify(await forwarded('client refresh other --out payer'))).toContain(
      'is not the key of node-0/other',
    );
    expect(JSON.stringify(await forwarded('client refresh unknown --out payer'))).toContain(
      'no record of an active client',
    );
    expect(await forwarded('client refresh payer')).toMatchObject({ exitCode: 0 });
    expect(read('payer/context.json')).toBe(context);
  });

  it('cannot combine the context with the directory of another swarm', async () => {
    await concordat('setup', 'provision', '--out', 'second', '--nodes', '1');
    expect(JSON.stringify(await forwarded('party revoke payer --dir second'))).toContain(
      'is not one of the swarm in second',
    );
  });

  it('cannot ask for a token with a grant', async () => {
    const refusal = await concordat(
      'client',
      'grant',
      'web',
      '--with-token',
      `--member=node-0=${inside}`,
      '--context=forwarded',
    );
    expect(JSON.stringify(refusal)).toContain('only a party issues a token');
  });

  it.each(['client revoke node-0/other', 'guard dismiss orchestrator'])('runs `%s` as the operator', async (line) => {
    expect(await concordat(...line.split(' '), '--context=forwarded')).toMatchObject({ exitCode: 0 });
  });

  it('revokes the client', async () => {
    expect(await forwarded('party revoke payer')).toMatchObject({ exitCode: 0 });
    expect(JSON.stringify(await forwarded('client refresh payer --out again'))).toContain(
      'no record of an active client',
    );
  });
});

describe("the approvers' port", () => {
  it.each([
    ['/approve', 200, 200],
    ['/api/v1/approver/budgets', 401, 401],
    ['/', 200, 404],
    ['/metrics', 200, 404],
    ['/api/v1/cluster/status', 401, 404],
    ['/api/v1/apps/..%2F..%2F..%2Fapprove%2Fx', 401, 404],
  ])('responds to %s, which has the status %i at the main port, with %i', async (path, main, own) => {
    expect([await statusAt(port, path), await statusAt(approverPort, path)]).toEqual([main, own]);
  });

  it('refuses WebSockets', async () => {
    const upgrade = (at: number) => statusAt(at, '/ws/node-0', { connection: 'upgrade', upgrade: 'websocket' });
    expect([await upgrade(port), await upgrade(approverPort)]).toEqual([401, 404]);
  });
});
