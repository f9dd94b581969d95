import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApiError } from '@concordat/api';
import { issueCertificate } from '@concordat/nats/testing';
import { proxyToMembers } from './proxy-to-members';

const REQUEST = [
  'GET /ws/page-1?events=decided HTTP/1.1',
  'Host: guard:1',
  'Origin: http://guard:1',
  'Connection: Upgrade',
  'Upgrade: websocket',
];

describe('the WebSocket proxy from a guard (monitoring service) to members', () => {
  const servers: Server[] = [];
  const listen = async (server: Server): Promise<string> => {
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  afterEach(() => {
    for (const server of servers.splice(0)) server.close();
  });

  /** Returns a fake member that reports the upgrade request's URL and headers, and then echoes all data. */
  const member = (): Server =>
    createServer().on('upgrade', ({ url, headers }: IncomingMessage, socket: NodeJS.ReadWriteStream) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
      socket.write(`${url} for ${headers.host} from ${headers.origin};`);
      socket.pipe(socket);
    });

  /** Returns everything that a watcher receives until `last` arrives or the connection closes. */
  async function watch(members: readonly string[], last: string, asked = REQUEST): Promise<string> {
    const guard = createServer();
    proxyToMembers(guard, members, ({ headers }) => {
      if (headers.authorization === 'Bearer no') throw new ApiError(401, 'UNAUTHENTICATED', 'who are you');
      return Promise.resolve({ name: '', role: 'proposer' });
    });
    const watcher = connect(Number(new URL(await listen(guard)).port), '127.0.0.1');
    watcher.write(`${asked.join('\r\n')}\r\n\r\nearly words;`);
    let heard = '';
    for await (const chunk of watcher) {
      heard += String(chunk);
      if (heard.includes(last)) break;
    }
    return heard;
  }

  it('connects to the first member that responds, and forwards data in both directions', async () => {
    const dead = createServer();
    const gone = await listen(dead);
    dead.close();
    const heard = await watch([gone, await listen(member())], 'early words;');
    expect(heard).toMatch(
      /^HTTP\/1\.1 101 .*\r\n\r\n\/ws\/page-1\?events=decided for guard:1 from http:\/\/guard:1;early words;$/s,
    );
  });

  it("skips a member that returns 502, and keeps the path prefix of a member's URL", async () => {
    const down = await listen(createServer((_, response) => response.writeHead(502).end()));
    expect(await watch([down, `${await listen(member())}/swarm`], 'early words;')).toContain('/swarm/ws/page-1?');
  });

  it("verifies a member's own address, with the authority that NODE_EXTRA_CA_CERTS contains now", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-proxy-'));
    const { certFile } = await issueCertificate(folder, ['old']);
    const env = jest.replaceProperty(process, 'env', { ...process.env, NODE_EXTRA_CA_CERTS: certFile });
    try {
      const renewed = await issueCertificate(folder, ['127.0.0.1']);
      const url = await listen(createHttpsServer(renewed, (_, response) => response.end('verified')));
      const members = [url.replace('http:', 'https:')];
      expect(await watch(members, 'verified')).toContain('no member responds');
      writeFileSync(certFile, renewed.cert);
      expect(await watch(members, 'verified')).toContain('verified');
    } finally {
      env.restore();
      rmSync(folder, { recursive: true });
    }
  });

  it("forwards a member's 401 response", async () => {
    const refusing = createServer((_, response) => response.writeHead(401).end('who are you'));
    expect(await watch([await listen(refusing)], 'who are you')).toMatch(/^HTTP\/1\.1 401 .*who are you/s);
  });

  it('returns 503 if its list of members to connect to is empty', async () => {
    expect(await watch([], 'never')).toMatch(/^HTTP\/1\.1 503 /);
  });

  it.each([
    ['//', 404],
    ['//10.0.0.5:80/admin', 404],
    ['http://127.0.0.1:1/ws/a', 404],
    ['/api/v1/health', 404],
    ['/ws/a/../../metrics', 404],
  ])('returns 404 for the path %s', async (path, status) => {
    const asked = [`GET ${path} HTTP/1.1`, ...REQUEST.slice(1)];
    expect(await watch([await listen(member())], 'early words;', asked)).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
  });

  it('rejects an upgrade request for an invalid token (401), but not for carrying Trailer and Content-Length headers', async () => {
    const members = [await listen(member())];
    expect(await watch(members, 'never', [...REQUEST, 'Authorization: Bearer no'])).toMatch(/^HTTP\/1\.1 401 /);
    expect(await watch(members, 'early words;', [...REQUEST, 'Trailer: x', 'Content-Length: 0'])).toMatch(
      /early words;$/,
    );
  });
});
