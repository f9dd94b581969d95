import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { routeOf } from '@concordat/api/routes';
import { HISTORY, StateLink } from '../testing/state-link';
import type { ClientEndpoint } from './links/link';
import { createStateClient, type StateClient } from './state-client';

const { genesis } = HISTORY;
const ROUTES = ['state.submit', 'state.read', 'list_epochs'].map((name) => routeOf(name));

describe('the lightweight key-value client', () => {
  let members: StateLink;
  let client: StateClient | undefined;

  async function respond(request: IncomingMessage): Promise<unknown> {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://member');
    const nonce = /\/confirm\/(\w+)$/.exec(pathname)?.[1];
    if (nonce !== undefined) return members.confirm(nonce);
    const route = ROUTES.find(({ http }) => http === `${request.method} ${pathname}`);
    const body = JSON.parse((await text(request)) || '{}') as object;
    const question = { ...Object.fromEntries(searchParams), ...body };
    return members.ask(route?.verb as ClientEndpoint, question, { timeoutMs: 1_000 });
  }

  const server = createServer((request, response) => {
    respond(request).then(
      (answer) => response.end(JSON.stringify(answer)),
      () => response.writeHead(404).end(),
    );
  });

  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  beforeEach(() => {
    members = new StateLink();
    client = createStateClient(genesis, { servers: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
  });
  afterEach(async () => {
    await client?.close();
    jest.restoreAllMocks();
  });
  afterAll(() => {
    server.closeAllConnections();
    server.close();
  });

  it('reads back the value that it stored under a key', async () => {
    await client?.state.put('color', 'blue');
    expect(await client?.state.get('color')).toMatchObject({ entry: { value: 'blue' } });
  });

  it('rejects a value that the members did not sign', async () => {
    await client?.state.put('color', 'blue');
    // Each forged response uses up a third of the timeout.
    const now = performance.now.bind(performance);
    let skippedMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs);
    members.all(async ({ honest }) => {
      const forged = JSON.stringify(await honest()).replace('blue', 'pink');
      if (forged.includes('pink')) skippedMs += 20_000;
      return JSON.parse(forged) as unknown;
    });
    await expect(client?.state.get('color', { timeoutMs: 60_000 })).rejects.toThrow(/sign/);
  });

  it('revokes its leases when it closes', async () => {
    const lease = await client?.state.lease(10_000);
    expect(members.state.leases.get(lease?.id ?? 0)).toBeDefined();
    await client?.close();
    expect(members.state.leases.get(lease?.id ?? 0)).toBeUndefined();
  });

  it('cannot be created for a NATS address, or for a cluster that uses aggregate signatures', () => {
    const aggregated = { ...genesis, table: { ...genesis.table, certificateForm: 'bls-aggregate' as const } };
    expect(createStateClient(genesis, { servers: 'nats://127.0.0.1:1' })).toBeUndefined();
    expect(createStateClient(aggregated, { servers: 'http://127.0.0.1:1' })).toBeUndefined();
  });
});
