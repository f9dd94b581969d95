import { FakeServer } from '@concordat/tooling/testing';
import { type LocalMember, type LocalSwarm } from '../local-swarm';
import { MemberProcess } from '../processes/member-process';
import { FakeChild } from '../testing/fake-child';
import { statusesOf } from './member-status';
import { missingOf, missingText } from './missing';

/** A fake member: either its health response, or the number of times that its process has exited. */
type Member =
  { readonly ready: boolean; readonly votes?: boolean; readonly isolated?: boolean } | { readonly deaths: number };

function runningProcess(nodeId: string): MemberProcess {
  const spec = { nodeId, logFile: '/dev/null', env: {} };
  const ignore = (): void => undefined;
  const made = new MemberProcess(spec, {
    spawn: () => new FakeChild(spec, Promise.resolve(undefined)),
    restarts: () => true,
    onStart: ignore,
    onGone: ignore,
    onEnd: ignore,
  });
  made.start();
  return made;
}

describe('the status of the members of a local swarm', () => {
  const servers: FakeServer[] = [];
  // Fake the request timeouts, so that a slow response does not count as a missing member.
  beforeEach(() => jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask', 'performance'] }));
  afterEach(async () => {
    jest.useRealTimers();
    await Promise.all(servers.splice(0).map((server) => server.close()));
  });

  async function swarmOf(members: readonly Member[]): Promise<LocalSwarm> {
    const made = await Promise.all(
      members.map(async (member, index): Promise<LocalMember> => {
        const nodeId = `node-${index}`;
        const process = runningProcess(nodeId);
        if ('deaths' in member) {
          const failing = await FakeServer.listen({});
          servers.push(failing);
          return { nodeId, url: failing.url, process };
        }
        const { ready, votes = true, isolated = false } = member;
        const reasons = ready ? [] : ['it exchanges messages with no quorum'];
        const server = await FakeServer.listen({
          'GET /readyz': () => ({ status: ready ? 200 : 503, body: { ready, reasons } }),
          'GET /api/v1/health': () => ({ body: { status: 'degraded', votes, isolated } }),
        });
        servers.push(server);
        return { nodeId, url: server.url, process };
      }),
    );
    const deathsOf = (nodeId: string): unknown => {
      const member = members[Number(nodeId.slice(5))];
      return member !== undefined && 'deaths' in member
        ? { count: member.deaths, reason: 'its log is damaged' }
        : undefined;
    };
    return { members: made, deathsOf, onReady: () => undefined } as unknown as LocalSwarm;
  }
  const said = async (members: readonly Member[]): Promise<string[]> =>
    missingOf(await statusesOf(await swarmOf(members)), 'here').map(missingText);

  it('skips members that are excluded for misbehaviour or keep crashing, and explains how to recover each', async () => {
    const ready = { ready: true };
    const isolated = { ready: false, votes: false, isolated: true };
    expect(await said([ready, ready, ready, ready, ready, isolated, { deaths: 2 }])).toEqual([
      'node-5 is not participating: it is isolated, because evidence proved it Byzantine; give it a new key so that it can vote again: concordat member replace-node --node-id node-5 --data here',
      'node-6 is not participating: its log is damaged; if its key or its data are lost or damaged, replace it: concordat member replace-node --node-id node-6 --data here',
    ]);
  });

  it('reports why each member is not participating if there is no quorum', async () => {
    const alone = { ready: false };
    expect(await said([alone, alone, { deaths: 1 }, { deaths: 2 }])).toEqual([
      'node-0 is not participating: it exchanges messages with no quorum',
      'node-1 is not participating: it exchanges messages with no quorum',
      'node-2 is not participating: its log is damaged',
      expect.stringContaining('node-3 is not participating: its log is damaged; if its key'),
    ]);
  });
});
