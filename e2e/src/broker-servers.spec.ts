import { connect } from '@concordat/client';
import { type EngineName, genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { freePort } from './testing/free-port';
import { untilQuiet } from './testing/quiet';
import { ReloadableServer } from './testing/reloadable-server';
import { type MemberProcess, Swarm } from './testing/swarm';

const VOTES = ['consensus.*', 'direct.*.*'].flatMap((way) =>
  ['prepare', 'commit', 'vote'].map((kind) => `bft.e2e.${way}.${kind}`),
);

/**
 * The subjects that a NATS server drops: `routed` on its links to other servers, and `local` on its links to its own
 * clients.
 */
interface Drops {
  readonly routed?: readonly string[];
  readonly local?: readonly string[];
}

/** Returns the NATS servers that a process has connected to, in order. */
const serversOf = (process: MemberProcess): string[] =>
  [...process.log().matchAll(/"kind":"connected","server":"([^"]+)"/g)].map(([, server]) => `nats://${server ?? ''}`);

/**
 * Four members on a cluster of three NATS servers. Two members prefer the first server, on which the test drops
 * messages.
 */
class Cluster {
  private constructor(
    readonly swarm: Swarm,
    private readonly servers: readonly ReloadableServer[],
    private readonly configOf: (index: number, drops: Drops) => string,
  ) {}

  static async start(engine: EngineName): Promise<Cluster> {
    const ports = [await freePort(), await freePort(), await freePort()];
    const routes = JSON.stringify(ports.map((port) => `nats-route://127.0.0.1:${port}`));
    const deny = (subjects: readonly string[] = []): string => `{ deny: ${JSON.stringify(['nothing', ...subjects])} }`;
    const configOf = (index: number, { routed, local }: Drops): string => `
      cluster {
        name: c, listen: "127.0.0.1:${String(ports[index])}", routes: ${routes}
        permissions { import: ${deny(routed)}, export: ${deny(routed)} }
      }
      authorization { users: [{ user: any, password: any, permissions: { publish: ${deny(local)}, subscribe: ${deny(local)} } }] }
      no_auth_user: any`;
    const servers = await Promise.all(ports.map((_, index) => ReloadableServer.start(configOf(index, {}))));
    const urls = servers.map(({ url }) => url);
    const natsUrls = [0, 0, 1, 2].map((own) => [...urls.slice(own), ...urls.slice(0, own)].join());
    const stop = async (): Promise<void> => {
      await Promise.all(servers.map((server) => server.stop()));
    };
    return new Cluster(
      await Swarm.start({ timeouts: 'production', engine, natsUrls, broker: { url: urls.join(), stop } }),
      servers,
      configOf,
    );
  }

  get first(): string {
    return this.servers[0]?.url ?? '';
  }

  /** Sets the subjects that the first server drops. */
  async drop(drops: Drops): Promise<void> {
    await this.servers[0]?.reload(this.configOf(0, drops));
  }

  /**
   * Whether member 0 or member 1 has moved from the first NATS server to another one. One move is enough to restore a
   * quorum.
   */
  get isFirstLeft(): boolean {
    return [0, 1].some((index) => serversOf(this.swarm.member(index)).at(-1) !== this.first);
  }

  /** Sends proposals to member 2, whose NATS server drops nothing, until one is decided. */
  async decides(): Promise<unknown> {
    const { status } = await until('a decision', () => this.swarm.member(2).decide(1));
    return status;
  }
}

describe('a swarm with PBFT on three NATS servers', () => {
  let cluster: Cluster;
  let guard: MemberProcess;
  beforeAll(async () => {
    cluster = await Cluster.start('pbft');
    guard = await cluster.swarm.startValidator();
  });
  afterAll(() => cluster.swarm.stop());
  const onFirst = (): MemberProcess[] => [cluster.swarm.member(0), cluster.swarm.member(1), guard];
  const untilOnFirst = (isOn: boolean): Promise<boolean> =>
    until(`all are ${isOn ? 'on' : 'off'} the first server`, () =>
      onFirst().every((each) => (serversOf(each).at(-1) === cluster.first) === isOn),
    );

  it('moves members and monitoring services off a server that is partitioned while idle, and keeps deciding', async () => {
    await untilOnFirst(true);
    await untilQuiet(cluster.first, cluster.swarm.genesis);
    await cluster.drop({ routed: ['bft.>', '_INBOX.>'] });
    expect(await cluster.decides()).toBe('decided');
    await untilOnFirst(false);
    await cluster.swarm.healthy();
  });

  it('responds to a client and the CLI that first connect to the partitioned server', async () => {
    const client = await connect({ servers: cluster.first, genesis: genesisToJson(cluster.swarm.genesis) });
    try {
      expect((await client.decide('through another server')).value).toBe('through another server');
    } finally {
      await client.close();
    }
    const asked = await concordat('req', 'bft.e2e.api.health', '--nats', cluster.first);
    expect(asked).toMatchObject({ exitCode: 0, body: { total_nodes: 4 } });
  });

  it('reconnects to the preferred server after the partition heals', async () => {
    await cluster.drop({});
    await untilOnFirst(true);
    expect((await cluster.swarm.member(0).decide(2))['status']).toBe('decided');
  });

  it('switches servers and decides when a server forwards heartbeats but drops votes', async () => {
    await cluster.drop({ local: VOTES });
    expect([await cluster.decides(), cluster.isFirstLeft]).toEqual(['decided', true]);
  });
});

it('a HotStuff swarm switches NATS servers and decides when a server forwards heartbeats but drops votes', async () => {
  const cluster = await Cluster.start('hotstuff');
  try {
    await cluster.drop({ local: VOTES });
    expect([await cluster.decides(), cluster.isFirstLeft]).toEqual(['decided', true]);
  } finally {
    await cluster.swarm.stop();
  }
});
