import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { FakeChild } from '../testing/fake-child';
import { ServiceGroup, type ServiceName } from './service-group';

const folder = temporaryFolder();
let stop: AbortController;
const isReady = jest.fn<Promise<boolean>, []>();
let children: FakeChild[];
afterEach(() => {
  stop.abort();
  jest.useRealTimers();
});
afterAll(folder.remove);

function run(...names: readonly ServiceName[]): Promise<number> {
  stop = new AbortController();
  children = [];
  const specs = names.map((name) => ({
    name,
    directory: '.',
    watched: [join(folder.path, name)],
    reload: { fixedPart: (text: string) => text.replace(/users:.*/, ''), isReady },
    settings: () => ({}),
  }));
  return new ServiceGroup(specs, {
    spawn: ({ name }) => {
      children.push(new FakeChild({ nodeId: name, logFile: '', env: {} }, Promise.resolve(undefined)));
      return children.at(-1)!;
    },
    reaper: { watch: jest.fn(), forget: jest.fn() },
    output: { event: jest.fn() },
  }).run({ signal: stop.signal, onForceStop: jest.fn() });
}

describe('the supervisor of a group of service processes', () => {
  it("exits with a crashed service's exit code instead of restarting it, if that service is the only one in the group", async () => {
    const ended = run('member');
    children[0]?.end(2, null);
    expect([await ended, children.length]).toEqual([2, 1]);
  });

  it('restarts only the service whose watched file has changed', async () => {
    const ended = run('broker', 'member');
    writeFileSync(join(folder.path, 'broker'), 'changed');
    await until('a restart', () => children[2]);
    expect(children.map(({ signals }) => signals)).toEqual([['SIGTERM'], [], []]);
    stop.abort();
    expect(await ended).toBe(0);
  });

  it('signals a service instead of restarting it if only the reloadable part has changed, once it is ready', async () => {
    writeFileSync(join(folder.path, 'broker'), 'routes users: a');
    isReady.mockResolvedValue(false);
    void run('broker');
    const kill = jest.spyOn(children[0]!, 'kill').mockReturnValueOnce(true);
    writeFileSync(join(folder.path, 'broker'), 'routes users: a b');
    await until('a check of the service', () => isReady.mock.calls.length > 0);
    expect(kill).not.toHaveBeenCalled();
    isReady.mockResolvedValue(true);
    await until('a signal', () => kill.mock.calls.length > 0);
    expect([kill.mock.calls, children.length]).toEqual([[['SIGHUP']], 1]);
  });

  it.each([
    ['member', 7, 2],
    ['validator', 8, 0],
  ] as const)(
    'gives up on a consensus member after seven crashes, but keeps restarting a monitoring service (%s: %i starts)',
    async (name, starts, exitCode) => {
      const ended = run('broker', name);
      jest.useFakeTimers();
      for (let failures = 0; failures < 7; failures++) {
        children.at(-1)?.end(2, null);
        await jest.advanceTimersByTimeAsync(16_000);
      }
      stop.abort();
      expect([children.length - 1, await ended]).toEqual([starts, exitCode]);
    },
  );
});
