import { freePort } from './free-port';
import { MemberProcess, Swarm } from './swarm';
import { until } from './until';

it('freePort never returns the same port twice, even if the port is still unused', async () => {
  const ports = new Set<number>();
  for (let asked = 0; asked < 1_000; asked++) ports.add(await freePort());
  expect(ports.size).toBe(1_000);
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

  it('fails its health check when the other member responds', async () => {
    const absent = new MemberProcess('node-1', swarm.member(0).url, swarm.folder, {});
    await expect(absent.healthy()).rejects.toThrow('node-0 answers in the place of node-1');
  });

  it('exits, and the test harness prints the EADDRINUSE error', async () => {
    const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    const second = await swarm.add('node-1');
    second.start({ HTTP_PORT: new URL(swarm.member(0).url).port });
    await until('it ends', 20_000, () => Promise.resolve(second.unexpectedExits[0]));
    expect(write).toHaveBeenCalledWith(expect.stringMatching(/^node-1 ended by itself: exit code 2.*EADDRINUSE/s));
  });
});
