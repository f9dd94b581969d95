import { once } from 'node:events';
import { createServer } from 'node:net';
import { until } from '@concordat/until';
import { freePort } from './free-port';
import { MemberProcess, Swarm } from './swarm';

it('freePort returns distinct ports to concurrent callers, even if the ports are still unused', async () => {
  expect(new Set(await Promise.all(Array.from({ length: 100 }, freePort))).size).toBe(100);
});

it('freePort skips a port that is in use after it wraps around its port range', async () => {
  const taken = await freePort();
  const server = createServer();
  await once(server.listen(taken, '127.0.0.1'), 'listening');
  try {
    for (let asked = 0; asked < 500; asked++) expect(await freePort()).not.toBe(taken);
  } finally {
    server.close();
  }
});

describe('a test member whose port is used by another member', () => {
  let swarm: Swarm;

  beforeEach(async () => {
    swarm = await Swarm.start({ nodes: 1 });
  });
  afterEach(async () => {
    await swarm.stop();
    jest.restoreAllMocks();
  });

  it('is not considered healthy when the other member answers the health check in its place', async () => {
    const absent = new MemberProcess('node-1', swarm.member(0).url, swarm.folder, {});
    await expect(absent.healthy()).rejects.toThrow('node-0 answers in the place of node-1');
  });

  it('exits, and the test harness prints the EADDRINUSE error', async () => {
    const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    const second = await swarm.add('node-1');
    second.start({ HTTP_PORT: new URL(swarm.member(0).url).port });
    await until('it ends', () => second.unexpectedExits[0]);
    expect(write).toHaveBeenCalledWith(expect.stringMatching(/^node-1 ended by itself: exit code 2.*EADDRINUSE/s));
  });
});
