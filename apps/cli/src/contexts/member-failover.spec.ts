import { EXIT, writeContextFile } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { type Captured, run } from '../testing/captured';
import { contextSwarm, type ContextSwarm } from '../testing/context-swarm';

const STATUS = { UNAUTHENTICATED: 401, ACCESS_ENDED: 403, OTHER_PARTY: 403, NO_QUORUM: 503, INTERNAL: 500 };
type Behaviour = keyof typeof STATUS | 'up' | 'down';

const top = temporaryFolder();
let swarm: ContextSwarm;
let servers: FakeServer[];

beforeAll(async () => {
  swarm = await contextSwarm(top.path, 'joint');
  await swarm.server.close();
});
afterEach(() => Promise.all(servers.map((server) => server.close())));
afterAll(top.remove);

function member(behaviour: Behaviour): Promise<FakeServer> {
  const identity = () => ({ body: { swarm_id: swarm.context.swarmId } });
  const answer = () =>
    behaviour === 'up' || behaviour === 'down'
      ? { body: {} }
      : { status: STATUS[behaviour], body: { error: { code: behaviour, message: `refused with ${behaviour}` } } };
  return FakeServer.listen({
    'GET /api/v1/health': identity,
    'GET /api/v1/cluster/status': identity,
    'GET /readyz': () => ({ body: { ready: true, reasons: [] } }),
    'GET /api/v1/ballots': answer,
    'POST /api/v1/propose': answer,
  });
}

/** Runs a command against four members, of which the first receives the context's token. */
async function against(behaviours: readonly Behaviour[], line: string): Promise<Captured> {
  servers = await Promise.all(behaviours.map(member));
  const members = servers.map(({ url }, index) => ({ nodeId: `p${index}`, url }));
  writeContextFile(swarm.file, { ...swarm.context, servers: [servers[0]!.url], members });
  for (const [index, server] of servers.entries()) if (behaviours[index] === 'down') await server.close();
  return run([...line.split(' '), '--context', swarm.file], { HOME: top.path });
}

describe('a command whose context lists the members of several parties', () => {
  it('sends the token only to its own member, and each other member its own proof', async () => {
    const { exitCode, err } = await against(['NO_QUORUM', 'UNAUTHENTICATED', 'ACCESS_ENDED', 'up'], 'ballot list');
    expect([exitCode, err]).toEqual([EXIT.done, expect.stringContaining(`using the member at ${servers[3]!.url}`)]);
    const received = servers.map(({ authorizations }) => [
      ...new Set(authorizations.flatMap((header) => header?.split('.')[2] ?? header ?? [])),
    ]);
    expect(received).toEqual([['Bearer token-of-joint'], ['p1'], ['p2'], ['p3']]);
  });

  it('does not repeat a write that a member may have executed', async () => {
    const { err } = await against(['INTERNAL', 'INTERNAL', 'INTERNAL', 'INTERNAL'], 'proposal submit 1');
    expect(err).toContain('may have been executed');
    expect(servers.flatMap(({ requests }) => requests).filter(({ method }) => method === 'POST')).toHaveLength(1);
  });

  it('says why each unreachable member failed', async () => {
    const { err } = await against(['down', 'down', 'down', 'down'], 'ballot list');
    expect(err.match(/ECONNREFUSED/g)).toHaveLength(4);
  });

  it.each<[Behaviour[], string]>([
    [['down', 'ACCESS_ENDED', 'ACCESS_ENDED', 'down'], 'refused with ACCESS_ENDED'],
    [['UNAUTHENTICATED', 'down', 'down', 'down'], 'refused with UNAUTHENTICATED'],
    [['down', 'NO_QUORUM', 'down', 'ACCESS_ENDED'], 'refused with NO_QUORUM'],
    [['down', 'UNAUTHENTICATED', 'UNAUTHENTICATED', 'UNAUTHENTICATED'], 'ECONNREFUSED'],
    [['down', 'OTHER_PARTY', 'OTHER_PARTY', 'OTHER_PARTY'], 'ECONNREFUSED'],
  ])('reports the cause, and not the last failure, of %j', async (behaviours, cause) => {
    expect((await against(behaviours, 'proposal submit 1 --proposer me')).err).toContain(cause);
  });
});
