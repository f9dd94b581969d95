import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, EXIT } from '../errors';
import { startBroker, type Broker } from '../swarm/broker';
import { cliMain, memberMain } from '../swarm/bundles';
import { startReaper, type Reaper } from '../swarm/reaper';
import { describeEnd, LocalSwarm } from '../swarm/local-swarm';
import { spawnFrom } from '../swarm/member-process';
import { freePorts } from '../swarm/ports';
import { openSwarmState, type SwarmState } from '../swarm/state-folder';
import { memberEnvironment, type SwarmForm } from '../swarm/swarm-form';
import { BareExchange } from './baseline/bare-exchange';
import { LoadProcess } from './load-process';
import { residentMb } from './machine';
import { type MeasuredMember } from './profile-usage';
import { type Resources, resourcesOf } from './resources';
import { type Scenario } from './scenarios';
import { openThinLink, type ThinLink } from './thin-link';

const START_TIMEOUT_MS = 30_000;

/** A swarm for one bench: real processes and their own nats-server, in a temporary folder that goes with it. */
export class BenchSwarm {
  private swarm: LocalSwarm | undefined;
  private broker: Broker | undefined;
  private bare: { readonly broker: Broker; readonly exchange: BareExchange } | undefined;
  /** What is still starting then has to end itself. */
  private hasStopped = false;
  private link: ThinLink | undefined;
  private readonly loads: LoadProcess[] = [];
  private state: SwarmState | undefined;
  private readonly reaper: Reaper;
  private readonly failed = new AbortController();
  /** Where it keeps its state. */
  readonly folder: string;

  constructor(
    private readonly options: {
      readonly nodes: number;
      readonly form: SwarmForm;
      /** The temporary folder is made in here. */
      readonly dir: string;
      readonly env: Readonly<Record<string, string | undefined>>;
      /** What the members' connections to the broker carry, in kilobits per second each way; undefined for all they can. */
      readonly linkKbit?: number;
    },
  ) {
    this.folder = mkdtempSync(join(options.dir, 'concordat-bench-'));
    this.reaper = startReaper(cliMain);
  }

  /** Starts all of it. Rejects with a CliError, or with the signal's reason. */
  async start(signal: AbortSignal): Promise<void> {
    const { nodes, form, env, linkKbit } = this.options;
    const state = openSwarmState({ folder: this.folder, swarm: 'bench', nodes, form });
    this.state = state;
    const onEnd = (): void => this.fail('nats-server ended while it was needed.');
    const broker = await startBroker({ env, signal, anyPort: true, reaper: this.reaper, onEnd });
    this.broker = broker;
    this.link = linkKbit === undefined ? undefined : await openThinLink(broker.url, linkKbit);
    this.swarm = new LocalSwarm({
      state,
      broker: { url: this.link?.url ?? broker.url },
      reaper: this.reaper,
      httpPorts: await freePorts(nodes, '127.0.0.1'),
      // A line per request would be measured with the rest.
      env: { LOG_LEVEL: 'warn', ...memberEnvironment(form, env) },
      spawn: spawnFrom(memberMain()),
      restarts: false,
      onMemberRestart: () => undefined,
      onMemberEnd: (end) => this.fail(`${end.nodeId} ended while it was needed (${describeEnd(end)}).`),
    });
    await this.swarm.start({ timeoutMs: START_TIMEOUT_MS, signal, onHealthy: () => undefined });
  }

  /** Starts the baseline beside the swarm, with a broker of its own. Rejects as `start` does. */
  async startBaseline(signal: AbortSignal): Promise<Pick<BareExchange, 'cpuUs'>> {
    if (this.state === undefined) throw new Error('the swarm is not started');
    const { nodes, env } = this.options;
    const onEnd = (): void => this.fail('a process of the baseline ended while it was needed.');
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

  /** A load process for one scenario, on the swarm or on the baseline; it idles between its runs, and ends with the swarm. */
  async loadFor(scenario: Scenario, on: 'swarm' | 'baseline' = 'swarm'): Promise<LoadProcess> {
    const broker = on === 'swarm' ? this.broker : this.bare?.broker;
    if (this.state === undefined || broker === undefined) throw new Error(`the ${on} is not started`);
    const plan = { scenario, natsUrl: broker.url, memberUrls: this.urls(), genesisFile: this.state.genesisFile };
    const load = await LoadProcess.start(cliMain, plan);
    this.loads.push(load);
    if (this.hasStopped) load.stop();
    return load;
  }

  /** `work`, unless a process of the swarm ends before: then its failure. */
  async whileAlive<T>(work: Promise<T>): Promise<T> {
    const { signal } = this.failed;
    let onFailure: (() => void) | undefined;
    const failure = new Promise<never>((_, reject) => {
      onFailure = () => reject(signal.reason as CliError);
      if (signal.aborted) onFailure();
      else signal.addEventListener('abort', onFailure);
    });
    try {
      return await Promise.race([work, failure]);
    } finally {
      if (onFailure !== undefined) signal.removeEventListener('abort', onFailure);
    }
  }

  /** Where its members listen. */
  urls(): string[] {
    return (this.swarm?.members ?? []).map(({ url }) => url);
  }

  /** Its members, as they are measured. */
  measured(): MeasuredMember[] {
    return (this.swarm?.members ?? []).flatMap(({ url, process: { pid } }) =>
      pid === undefined ? [] : [{ url, pid }],
    );
  }

  /** What its members have used by now. */
  resources(): Promise<Resources> {
    const folders = this.state?.members ?? [];
    return resourcesOf(this.urls().map((url, index) => ({ url, dataDir: folders[index]?.dataDir ?? '' })));
  }

  /** Resident memory of each member in MB. */
  memory(): Record<string, number | null> {
    const members = this.swarm?.members ?? [];
    return Object.fromEntries(
      members.map(({ nodeId, process: { pid } }) => [nodeId, pid === undefined ? null : (residentMb(pid) ?? null)]),
    );
  }

  /** Ends all of it and deletes the folder. */
  async stop(): Promise<void> {
    this.hasStopped = true;
    for (const load of this.loads) load.stop();
    this.bare?.exchange.stop();
    await this.bare?.broker.stop();
    await this.swarm?.stop();
    this.link?.close();
    await this.broker?.stop();
    this.reaper.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  private fail(message: string): void {
    this.failed.abort(new CliError(EXIT.no, 'SWARM_FAILED', message));
  }
}
