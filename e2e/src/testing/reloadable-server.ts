import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { type NatsServer, startNatsServer } from '@concordat/nats';
import { until } from '@concordat/until';
import { natsServerBinary } from './swarm';

/** A nats-server whose configuration a test changes while it runs. */
export class ReloadableServer {
  private constructor(
    private readonly server: NatsServer,
    private readonly folder: string,
    private readonly lines: readonly string[],
  ) {}

  static async start(config: string): Promise<ReloadableServer> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-reload-'));
    writeFileSync(join(folder, 'included.conf'), config);
    // nats-server resolves an include path relative to its main configuration file. That file is in another directory
    // under the system's temporary directory.
    const include = `include "${relative(join(tmpdir(), 'server'), join(folder, 'included.conf'))}"`;
    const lines: string[] = [];
    const onLog = (line: string): void => void lines.push(line);
    const server = await startNatsServer({ binary: natsServerBinary(), config: include, onLog });
    return new ReloadableServer(server, folder, lines);
  }

  get url(): string {
    return this.server.url;
  }

  /** Replaces the configuration, and waits until the server has applied it. */
  async reload(config: string): Promise<void> {
    const reloads = (): number => this.lines.filter((line) => line.includes('Reloaded server configuration')).length;
    const before = reloads();
    writeFileSync(join(this.folder, 'included.conf'), config);
    process.kill(this.server.pid, 'SIGHUP');
    await until('the reload', () => reloads() > before);
  }

  async stop(): Promise<void> {
    await this.server.stop('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }
}
