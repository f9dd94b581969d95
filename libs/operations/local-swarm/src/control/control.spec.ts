import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { ControlClient, ControlServer } from './control';
import { controlPath, isUp } from './control-socket';

const WAY = 'nats://127.0.0.1:7';

describe("the control socket of a local cluster's supervisor", () => {
  const folder = temporaryFolder();
  const detours = new Map<string, string | undefined>();
  let server: ControlServer;

  beforeEach(async () => {
    detours.clear();
    server = await ControlServer.listen(folder.path);
  });
  afterEach(() => server.close());
  afterAll(folder.remove);

  const open = (): void =>
    server.open({
      natsUrl: 'nats://127.0.0.1:4222',
      nodeIds: ['node-0', 'node-1'],
      detour: (nodeId, url) => {
        detours.set(nodeId, url);
        return Promise.resolve();
      },
      replace: () => Promise.reject(new Error('nobody is to be replaced')),
      add: () => Promise.reject(new Error('nobody is to be added')),
      page: { parse: () => undefined, handle: () => Promise.reject(new Error('there is no page')) },
    });

  it('switches a member back to its original message broker when the client that rerouted it disconnects', async () => {
    open();
    const client = await ControlClient.connect(folder.path);
    expect(await client.detour({})).toBe('nats://127.0.0.1:4222');
    await client.detour({ 'node-1': WAY });
    expect([...detours]).toEqual([['node-1', WAY]]);
    client.close();
    await until('the member is back', () => detours.get('node-1') === undefined);
  });

  it("undoes a member's rerouting to another broker when the client asks, and not a second time when the client disconnects", async () => {
    open();
    const client = await ControlClient.connect(folder.path);
    await client.detour({ 'node-1': WAY });
    await client.detour({ 'node-1': null });
    expect([...detours]).toEqual([['node-1', undefined]]);
    detours.clear();
    client.close();
    const next = await ControlClient.connect(folder.path);
    await next.detour({ 'node-1': WAY });
    expect([...detours]).toEqual([['node-1', WAY]]);
    next.close();
  });

  it('refuses to reroute a member to another message broker while a different client has that member rerouted', async () => {
    open();
    const [one, other] = [await ControlClient.connect(folder.path), await ControlClient.connect(folder.path)];
    await one.detour({ 'node-1': WAY });
    await expect(other.detour({ 'node-1': WAY })).rejects.toThrow('node-1 is already rerouted by another command');
    await other.detour({ 'node-0': WAY });
    one.close();
    other.close();
  });

  it.each([
    ['an unknown member', { 'node-9': WAY }, 'this swarm has no member node-9'],
    ['a member to a remote host', { 'node-1': 'nats://example.org:4222' }, 'must be on this machine'],
  ])('refuses to reroute %s', async (_, asked, says) => {
    open();
    const client = await ControlClient.connect(folder.path);
    await expect(client.detour(asked)).rejects.toThrow(says);
    expect(detours.size).toBe(0);
    client.close();
  });

  it('rejects commands while the cluster is starting', async () => {
    const client = await ControlClient.connect(folder.path);
    await expect(client.detour({})).rejects.toThrow('the swarm is not up yet');
    client.close();
  });

  it('prevents a second supervisor from starting in the same data directory', async () => {
    await expect(ControlServer.listen(folder.path)).rejects.toMatchObject({ code: 'ALREADY_UP', exitCode: EXIT.no });
  });

  it('gives clients a "not running" error after the supervisor was killed, and can be replaced by a new supervisor\'s socket', async () => {
    const left = join(folder.path, 'left');
    mkdirSync(left);
    const script = `require('node:net').createServer().listen(process.argv[1], () => process.kill(process.pid, 'SIGKILL'))`;
    spawnSync(process.execPath, ['-e', script, controlPath(left)]);
    expect(existsSync(controlPath(left))).toBe(true);
    await expect(ControlClient.connect(left)).rejects.toMatchObject({ code: 'NOT_UP', exitCode: EXIT.unreachable });
    await (await ControlServer.listen(left)).close();
  });

  it('is accessible only to its owner, even with umask 0', async () => {
    const open = join(folder.path, 'open');
    mkdirSync(open, { mode: 0o777 });
    const before = process.umask(0);
    try {
      const listening = await ControlServer.listen(open);
      expect(statSync(controlPath(open)).mode & 0o077).toBe(0);
      expect(process.umask(0)).toBe(0);
      await listening.close();
    } finally {
      process.umask(before);
    }
  });

  it('works in a directory with a very long path', async () => {
    const long = join(folder.path, 'x'.repeat(200));
    mkdirSync(long);
    const listening = await ControlServer.listen(long);
    expect([statSync(join(long, 'up.sock')).isSocket(), await isUp(long)]).toEqual([true, true]);
    await expect(ControlServer.listen(long)).rejects.toMatchObject({ code: 'ALREADY_UP' });
    await listening.close();
    expect([existsSync(long), existsSync(join(listening.path, '../..')), await isUp(long)]).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('rejects commands during shutdown, and makes a new supervisor wait until the shutdown is complete', async () => {
    open();
    server.beginStop();
    const next = ControlServer.listen(folder.path);
    const client = await ControlClient.connect(folder.path);
    await expect(client.detour({})).rejects.toThrow('the swarm is stopping');
    await server.close();
    server = await next;
    expect(await isUp(folder.path)).toBe(true);
  });
});
