import type { EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { freePort } from './free-port';
import { Link } from './link';
import { ReloadableServer } from './reloadable-server';
import { type MemberProcess, Swarm } from './swarm';

/** The subjects of all votes. */
export const VOTES = ['consensus.*', 'direct.*.*'].flatMap((way) =>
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
export const serversOf = (process: MemberProcess): string[] =>
  [...process.log().matchAll(/"kind":"connected","server":"([^"]+)"/g)].map(([, server]) => `nats://${server ?? ''}`);

/**
 * Four members on a cluster of three NATS servers. Two members prefer the first server, on which the test drops
 * messages.
 */
export class BrokerCluster {
  private dropsRouted = false;

  private constructor(
    readonly swarm: Swarm,
    private readonly servers: readonly ReloadableServer[],
    private readonly configOf: (index: number, drops: Drops) => string,
    private readonly links: readonly Link[],
  ) {}

  static async start(engine: EngineName): Promise<BrokerCluster> {
    const ports = [await freePort(), await freePort(), await freePort()];
    const links = await Promise.all(ports.slice(1).map((port) => Link.open(port)));
    // The first server reaches the others only through the links. All servers advertise a closed port, because they
    // would otherwise add direct routes.
    const routes = [links.map(({ url }) => url), [`nats://127.0.0.1:${String(ports[2])}`], []];
    const closedPort = await freePort();
    const deny = (subjects: readonly string[] = []): string => `{ deny: ${JSON.stringify(['nothing', ...subjects])} }`;
    const configOf = (index: number, { routed, local }: Drops): string => `
      cluster {
        name: c, listen: "127.0.0.1:${String(ports[index])}", advertise: "127.0.0.1:${closedPort}"
        routes: ${JSON.stringify(routes[index])}
        permissions { import: ${deny(routed)}, export: ${deny(routed)} }
      }
      authorization { users: [{ user: any, password: any, permissions: { publish: ${deny(local)}, subscribe: ${deny(local)} } }] }
      no_auth_user: any`;
    const servers = await Promise.all(ports.map((_, index) => ReloadableServer.start(configOf(index, {}))));
    const urls = servers.map(({ url }) => url);
    const natsUrls = [0, 0, 1, 2].map((own) => [...urls.slice(own), ...urls.slice(0, own)].join());
    const stop = async (): Promise<void> => {
      await Promise.all(servers.map((server) => server.stop()));
      await Promise.all(links.map((link) => link.close()));
    };
    return new BrokerCluster(
      await Swarm.start({ timeouts: 'production', engine, natsUrls, broker: { url: urls.join(), stop } }),
      servers,
      configOf,
      links,
    );
  }

  get first(): string {
    return this.servers[0]?.url ?? '';
  }

  /** Sets the subjects that the first server drops. */
  async drop(drops: Drops): Promise<void> {
    await this.servers[0]?.reload(this.configOf(0, drops));
    if (drops.routed === undefined && !this.dropsRouted) return;
    this.dropsRouted = drops.routed !== undefined;
    // From version 2.10 on, a reload updates the subscriptions of only one route. A new route gets the permissions in
    // all versions.
    for (const link of this.links) link.heal('reset');
    await until('the new routes', () => this.links.every(({ connections }) => connections > 0));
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
