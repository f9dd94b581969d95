import { startBroker, TemporarySwarm, type Broker, type TemporarySwarmOptions } from '@concordat/local-swarm';
import { cliMain } from '@concordat/tooling';
import { type BrokerProxy } from '../broker-proxy';
import { BareExchange } from './baseline/bare-exchange';
import { LoadProcess } from './load-process';
import { residentMb } from './machine';
import { type MeasuredMember } from './profile-usage';
import { type Resources, resourcesOf } from './resources';
import { type Scenario } from './scenarios';
import { openThrottledLink } from './throttled-link';

interface BenchSwarmOptions extends TemporarySwarmOptions {
  /**
   * The bandwidth of each member's broker connection, in kilobits per second in each direction. Undefined means
   * unlimited.
   */
  readonly linkKbit?: number;
}

/** A temporary swarm for one benchmark, with its load generators and its baseline processes. */
export class BenchSwarm extends TemporarySwarm<BenchSwarmOptions> {
  private bare: { readonly broker: Broker; readonly exchange: BareExchange } | undefined;
  /**
   * True after `stop` was called. `stop` cannot reach a process that is still starting, so each method that starts a
   * process checks this flag afterwards.
   */
  private hasStopped = false;
  private link: BrokerProxy | undefined;
  private readonly loads: LoadProcess[] = [];

  constructor(options: BenchSwarmOptions) {
    super('bench', options);
  }

  /** Starts the baseline next to the swarm, with a separate broker. Rejects in the same cases as `start`. */
  async startBaseline(signal: AbortSignal): Promise<Pick<BareExchange, 'cpuUs'>> {
    if (this.state === undefined) throw new Error('the swarm is not started');
    const { nodes, env } = this.options;
    const onEnd = (): void => this.fail('a baseline process exited during the benchmark.');
    const broker = await startBroker({ env, signal, anyPort: true, reaper: this.reaper, onEnd });
    if (this.hasStopped) {
      await broker.stop();
      throw new Error('the swarm was stopped');
    }
    const { genesisFile } = this.state;
    const exchange = new BareExchange({ cliMain, nodes, natsUrl: broker.url, genesisFile, folder: this.folder, onEnd });
    this.bare = { broker, exchange };
    await exchange.start();
    return exchange;
  }

  /**
   * Starts a load generator for one scenario, against the swarm or the baseline. The process idles between runs, and
   * stops with the swarm.
   */
  async loadFor(scenario: Scenario, on: 'swarm' | 'baseline' = 'swarm'): Promise<LoadProcess> {
    const broker = on === 'swarm' ? this.broker : this.bare?.broker;
    if (this.state === undefined || broker === undefined) throw new Error(`the ${on} is not started`);
    const plan = { scenario, natsUrl: broker.url, memberUrls: this.urls(), genesisFile: this.state.genesisFile };
    const load = await LoadProcess.start(cliMain, plan);
    this.loads.push(load);
    if (this.hasStopped) load.stop();
    return load;
  }

  /** Returns the URL and process id of each running member. */
  measured(): MeasuredMember[] {
    return this.members.flatMap(({ url, process: { pid } }) => (pid === undefined ? [] : [{ url, pid }]));
  }

  /** Returns the resources that the members have used so far. */
  resources(): Promise<Resources> {
    const folders = this.state?.members ?? [];
    return resourcesOf(this.urls().map((url, index) => ({ url, dataDir: folders[index]?.dataDir ?? '' })));
  }

  /** Returns the resident memory of each member, in MB. */
  memory(): Record<string, number | null> {
    return Object.fromEntries(
      this.members.map(({ nodeId, process: { pid } }) => [
        nodeId,
        pid === undefined ? null : (residentMb(pid) ?? null),
      ]),
    );
  }

  /** Stops all processes and deletes the swarm's directory. */
  override async stop(): Promise<void> {
    this.hasStopped = true;
    for (const load of this.loads) load.stop();
    this.bare?.exchange.stop();
    await this.bare?.broker.stop();
    await super.stop();
    this.link?.close();
  }

  protected override async wayTo({ url }: Broker): Promise<string> {
    const { linkKbit } = this.options;
    this.link = linkKbit === undefined ? undefined : await openThrottledLink(url, linkKbit);
    return this.link?.url ?? url;
  }
}
