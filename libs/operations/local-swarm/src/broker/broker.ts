import { existsSync, rmSync } from 'node:fs';
import { renameFile } from '@concordat/files';
import {
  connectBus,
  NatsServerError,
  type NatsBusOptions,
  type NatsServer,
  type NatsServerOptions,
} from '@concordat/nats';
import { CliError, EXIT, messageOf } from '@concordat/tooling';
import { type Reaper } from '../processes/reaper';
import { RestartPolicy } from '../processes/restart-policy';
import { StartWait } from '../start/start-wait';
import { brokerBinary, type BinaryOptions } from './broker-binary';
import { startServer } from './server-start';

/** The NATS server that a swarm uses. */
export interface Broker {
  readonly url: string;
  /** One sentence for each repair that was made at startup. */
  readonly repaired: readonly string[];
  /** Stops the broker, if this process started it. */
  stop(): Promise<void>;
}

/** An unexpected exit of the broker's process. */
export interface BrokerEnd {
  /** The delay before the restart. Undefined if the broker will not be restarted. */
  readonly restartInMs: number | undefined;
}

/** Parses a comma-separated list of addresses, as `--nats` accepts it. */
export const addressesOf = (urls: string): URL[] =>
  urls.split(',').map((url) => new URL(url.includes('://') ? url.trim() : `nats://${url.trim()}`));

/** Removes user names and passwords from addresses, because printed text ends up in logs. */
export const withoutSecrets = (urls: string): string => urls.replace(/[^/@,]*@/g, '');

const CONNECT_WAIT_MS = 3_000;
export const PREFERRED_PORT = 4222;

/** Uses a broker that is already running. Rejects with a CliError if the broker is unreachable. */
export async function useBroker(
  url: string,
  access: Pick<NatsBusOptions, 'credentials' | 'tls'> = {},
): Promise<Broker> {
  try {
    const bus = await connectBus({ url, ...access, name: 'concordat-up', waitOnFirstConnectMs: CONNECT_WAIT_MS });
    await bus.close();
  } catch (thrown) {
    throw new CliError(EXIT.unreachable, 'NATS_UNREACHABLE', `${messageOf(thrown)}.`, { cause: thrown });
  }
  return { url, repaired: [], stop: () => Promise.resolve() };
}

/** The options of `startBroker`. */
export interface BrokerOptions extends BinaryOptions {
  /** The required port. Starting fails if it is in use. */
  readonly port?: number | undefined;
  readonly anyPort: boolean;
  /** The JetStream storage directory. Without it, JetStream is disabled. */
  readonly storeDir?: string;
  readonly reaper: Reaper;
  readonly onEnd: (end: BrokerEnd) => void;
}

/**
 * Starts a nats-server on `port`. The default is 4222, or a free port if 4222 is in use or `anyPort` is set. Rejects
 * with a CliError on failure, or with the signal's reason.
 */
export async function startBroker(options: BrokerOptions): Promise<Broker> {
  const { port, anyPort } = options;
  const binary = await brokerBinary(options);
  try {
    const plan = { binary, ...(options.storeDir === undefined ? {} : { storeDir: options.storeDir }) };
    const startOn: StartOn = (chosen) => startServer({ ...plan, port: chosen }, options.reaper, new StartWait(options));
    const start = (): Promise<NatsServer> =>
      port === undefined && !anyPort ? startPreferred(startOn) : startOn(port ?? 'free');
    const { server, repaired } = await startOnStore(start, options.storeDir);
    return new OwnBroker(plan, server, { ...options, repaired });
  } catch (thrown) {
    options.signal?.throwIfAborted();
    if (thrown instanceof NatsServerError && thrown.code === 'port_in_use') {
      const message = `port ${String(port)} is in use: stop the program that listens on it, or choose another with --nats-port.`;
      throw new CliError(EXIT.no, 'PORT_IN_USE', message, { cause: thrown });
    }
    throw new CliError(EXIT.no, 'NATS_SERVER_FAILED', messageOf(thrown).replace(/\.?$/, '.'), { cause: thrown });
  }
}

/** Returns an unused path for a damaged store, so that earlier damaged stores are kept. */
function freeAside(storeDir: string): string {
  const first = `${storeDir}.damaged`;
  let name = first;
  for (let n = 2; existsSync(name); n++) name = `${first}-${String(n)}`;
  return name;
}

/**
 * Starts a server. If the server exits at startup, moves its JetStream store aside and retries with an empty one. This
 * is safe because the store contains only copies of decisions for late subscribers. If the retry also fails, the store
 * was not the cause and is moved back.
 */
async function startOnStore(
  start: () => Promise<NatsServer>,
  storeDir: string | undefined,
): Promise<{ readonly server: NatsServer; readonly repaired: readonly string[] }> {
  try {
    return { server: await start(), repaired: [] };
  } catch (thrown) {
    const isRefused = thrown instanceof NatsServerError && thrown.code === 'exited';
    if (!isRefused || storeDir === undefined || !existsSync(storeDir)) throw thrown;
    const aside = freeAside(storeDir);
    renameFile(storeDir, aside);
    try {
      const server = await start();
      return {
        server,
        repaired: [`nats-server could not open its store and started with an empty one; the old store is in ${aside}`],
      };
    } catch (again) {
      // This store was just created by the server that failed to start, so it contains no data.
      rmSync(storeDir, { recursive: true, force: true });
      renameFile(aside, storeDir);
      throw again;
    }
  }
}

type StartOn = (port: number | 'free') => Promise<NatsServer>;

async function startPreferred(startOn: StartOn): Promise<NatsServer> {
  try {
    return await startOn(PREFERRED_PORT);
  } catch (thrown) {
    if (thrown instanceof NatsServerError && thrown.code === 'port_in_use') return startOn('free');
    throw thrown;
  }
}

/** A nats-server that is restarted on the same port when it exits. */
class OwnBroker implements Broker {
  readonly url: string;
  readonly repaired: readonly string[];
  private readonly stopped = new AbortController();
  private restarting: Promise<void> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private readonly policy = new RestartPolicy();

  constructor(
    private readonly plan: NatsServerOptions,
    private server: NatsServer,
    private readonly options: Pick<BrokerOptions, 'reaper' | 'onEnd'> & Pick<Broker, 'repaired'>,
  ) {
    this.repaired = options.repaired;
    this.url = server.url;
    this.watch(server);
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    clearTimeout(this.timer);
    await this.restarting;
    await this.server.stop();
  }

  private watch(server: NatsServer): void {
    const startMs = performance.now();
    void server.exited.then(() => {
      if (!this.stopped.signal.aborted) this.onDeath(performance.now() - startMs);
    });
  }

  private onDeath(livedMs: number): void {
    const restartInMs = this.policy.onDeath(livedMs);
    this.options.onEnd({ restartInMs });
    if (restartInMs !== undefined) this.timer = setTimeout(() => void (this.restarting = this.restart()), restartInMs);
  }

  private async restart(): Promise<void> {
    const { signal } = this.stopped;
    try {
      const plan = { ...this.plan, port: this.server.port };
      this.server = await startServer(plan, this.options.reaper, new StartWait({ signal }));
      this.watch(this.server);
    } catch {
      if (!signal.aborted) this.onDeath(0);
    }
  }
}
