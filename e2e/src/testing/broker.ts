import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNatsServer, type NatsServer } from '@concordat/nats';
import { freePort } from './free-port';
import { natsServerBinary } from './swarm';

/** A nats-server with JetStream that a test can kill, wipe, and restart on the same port. */
export class Broker {
  /** The number of times that the broker was killed and its data wiped. */
  crashes = 0;

  private constructor(
    private server: NatsServer,
    private readonly folder: string,
  ) {}

  static async start(): Promise<Broker> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-broker-'));
    return new Broker(await launch(await freePort(), folder), folder);
  }

  get url(): string {
    return this.server.url;
  }

  get port(): number {
    return this.server.port;
  }

  /** Kills the broker and deletes all of its data. */
  async crash(): Promise<void> {
    await this.server.stop('SIGKILL');
    const store = storeOf(this.folder);
    if (readdirSync(store).length === 0) throw new Error('the broker kept nothing that could be wiped');
    rmSync(store, { recursive: true });
    this.crashes += 1;
  }

  /** Restarts the broker on the same port, without data. */
  async restart(): Promise<void> {
    this.server = await launch(this.port, this.folder);
  }

  async stop(): Promise<void> {
    await this.server.stop('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }
}

const storeOf = (folder: string): string => join(folder, 'store');

function launch(port: number, folder: string): Promise<NatsServer> {
  mkdirSync(storeOf(folder), { recursive: true });
  return startNatsServer({ binary: natsServerBinary(), port, storeDir: storeOf(folder) });
}
