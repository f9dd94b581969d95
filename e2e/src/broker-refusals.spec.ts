import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { ReloadableServer } from './testing/reloadable-server';
import { type MemberProcess, Swarm } from './testing/swarm';

type Permissions = Readonly<Record<'publish' | 'subscribe', readonly string[]>>;

/**
 * The broker permissions that `concordat setup provision` granted in release 0.2.0, with a shared inbox prefix. Never
 * update this file: newer releases must keep working without permissions for newer subjects.
 */
const RELEASED = JSON.parse(readFileSync(join(__dirname, 'testing/permissions-0.2.0.json'), 'utf8')) as Readonly<
  Record<string, Permissions>
>;
/** The limit on NATS subscriptions that docs/nats.md recommends to operators. */
const DOCUMENTED_LIMIT = 256;

function configOf({ limit = DOCUMENTED_LIMIT, without = '' }): string {
  const users = Object.entries(RELEASED).map(([user, { publish, subscribe }]) => ({
    ...{ user, password: 'secret' },
    permissions: { publish, subscribe: subscribe.filter((subject) => subject !== without) },
  }));
  const all = JSON.stringify([...users, { user: 'client', password: 'secret' }], undefined, 1).replaceAll(
    /\n\s*/g,
    '\n',
  );
  return `accounts { SWARM { limits { max_subscriptions: ${limit} }, users: ${all} } }`;
}

describe('a swarm whose NATS broker still uses the access rules of the older release 0.2.0', () => {
  let server: ReloadableServer;
  let swarm: Swarm;
  let guards: MemberProcess[];
  const urlOf = (user: string): string => server.url.replace('//', `//${user}:secret@`);
  const readiness = (process: MemberProcess, status: number, reason = ''): Promise<unknown> =>
    until(`/readyz of ${process.name} is ${status} ${reason}`, async () => {
      const answer = await process.get('/readyz');
      const reasons = answer.body['reasons'];
      return answer.status === status && String(reasons).includes(reason) ? reasons : undefined;
    });

  beforeAll(async () => {
    server = await ReloadableServer.start(configOf({}));
    swarm = await Swarm.start({
      nodes: 1,
      broker: { url: urlOf('validator'), stop: () => server.stop() },
      natsUrls: [urlOf('node-0')],
    });
    guards = await Promise.all([
      swarm.startValidator(),
      ...GUARD_ROLES.map((role) => swarm.startGuard(role, { NATS_URL: urlOf(role) })),
    ]);
  });
  afterAll(() => swarm.stop());

  it('passes the readiness checks of a member and of all monitoring services', async () => {
    for (const process of [swarm.member(0), ...guards]) expect(await readiness(process, 200)).toEqual([]);
  });

  it.each([50, 100])(
    'reports a member as not ready, with advice to raise the limit, if the broker allows only %d subscriptions',
    async (limit) => {
      const member = swarm.member(0);
      await member.end('SIGKILL');
      await server.reload(configOf({ limit }));
      member.start();
      const first = await until('the member listens', () => member.get('/readyz'));
      expect(first.status).toBe(503);
      await readiness(member, 503, 'raise max_subscriptions');
      const { body } = await member.get('/api/v1/health');
      expect(body).toMatchObject({ status: 'degraded', broker_problem: expect.stringContaining('limit') as string });
    },
  );

  it("reports a member as ready again once the broker's subscription limit is no longer too low", async () => {
    await server.reload(configOf({}));
    await readiness(swarm.member(0), 200);
    const asked = await concordat('lab', 'req', 'bft.e2e.api.cluster.status', '--nats', urlOf('client'));
    expect(asked.exitCode).toBe(0);
  });

  it('reports its monitoring services as not ready while the broker forbids them to subscribe to threat reports', async () => {
    await server.reload(configOf({ without: 'bft.e2e.threat.>' }));
    for (const guard of guards) {
      await readiness(guard, 503, 'bft.e2e.threat.>');
      expect(await guard.get('/health')).toMatchObject({
        status: 503,
        body: { status: 'deaf', broker_problem: expect.stringContaining('bft.e2e.threat.>') as string },
      });
    }
    await server.reload(configOf({}));
    for (const guard of guards) await readiness(guard, 200);
  });
});
