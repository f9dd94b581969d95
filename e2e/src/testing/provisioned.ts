import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  brokerAccess,
  type BusStatus,
  connectBus,
  type NatsBus,
  type NatsServer,
  startNatsServer,
} from '@concordat/nats';
import { concordat } from './command-line';
import { freePort } from './free-port';
import { natsServerBinary } from './swarm';

/** The name of the provisioned swarm. `SERVER` is the name of its only NATS server. */
export const SWARM = 'locked';
const SERVER = 'broker';

/** A swarm's identities, created by `concordat setup provision`, and a broker that authenticates them. */
export class Provisioned {
  private constructor(
    readonly folder: string,
    private nats: NatsServer,
    private readonly lines: string[],
  ) {}

  /** Provisions the identities and starts the broker. `more` contains additional options for `setup provision`. */
  static async start(nodes: number, more: readonly string[] = []): Promise<Provisioned> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-locked-'));
    const names = ['--swarm', SWARM, '--nodes', String(nodes), '--nats-server', SERVER, ...more];
    const made = await concordat(
      'setup',
      'provision',
      '--out',
      folder,
      ...names,
      '--nats-store',
      join(folder, 'streams'),
    );
    if (made.exitCode !== 0) throw new Error(JSON.stringify(made.body));
    const lines: string[] = [];
    return new Provisioned(folder, await launch(folder, await freePort(), lines), lines);
  }

  /** The broker's log output. */
  get brokerLog(): string {
    return this.lines.join('\n');
  }

  /** Stops the broker until `restartBroker`. */
  stopBroker(): Promise<void> {
    return this.nats.stop();
  }

  /** Restarts the broker on the same port. */
  async restartBroker(): Promise<void> {
    this.nats = await launch(this.folder, this.nats.port, this.lines);
  }

  /** The broker's URL, with the `tls:` scheme. */
  get natsUrl(): string {
    return this.nats.url.replace('nats:', 'tls:');
  }

  /** Returns the path of one of an identity's files. */
  file(identity: string, name: string): string {
    return join(this.folder, identity, name);
  }

  /** Returns the settings for an identity's process. */
  settings(identity: string): Readonly<Record<string, string>> {
    return {
      NATS_URL: this.natsUrl,
      NATS_NKEY_FILE: this.file(identity, 'nats.nk'),
      NATS_TLS_CA_FILE: this.file(identity, 'ca.pem'),
      HTTP_TLS_CERT_FILE: this.file(identity, 'tls.pem'),
      HTTP_TLS_KEY_FILE: this.file(identity, 'tls-key.pem'),
      GENESIS_FILE: this.file(identity, 'genesis.json'),
      KEY_FILE: this.file(identity, 'key.json'),
      APPOINTMENT_FILE: this.file(identity, 'appointment.json'),
      DATA_DIR: join(this.folder, 'data', identity),
    };
  }

  /** Connects as the given identity. `refused` is called with every subject that the broker denies. */
  connect(identity: string, refused: (subject: string) => void = () => undefined): Promise<NatsBus> {
    const onStatus = (status: BusStatus): void => {
      if (status.kind === 'fault' && status.code === 'permission_denied') refused(status.subject ?? status.reason);
    };
    const files = { nkeyFile: this.file(identity, 'nats.nk'), caFile: this.file(identity, 'ca.pem') };
    return connectBus({ ...brokerAccess(files), url: this.natsUrl, name: identity, onStatus });
  }

  async stop(): Promise<void> {
    await this.nats.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

const launch = (folder: string, port: number, lines: string[]): Promise<NatsServer> =>
  startNatsServer({
    ...{ binary: natsServerBinary(), port, config: configIn(join(folder, SERVER)) },
    onLog: (line) => lines.push(line),
  });

/**
 * Returns the generated server configuration without its listen addresses and with absolute file paths, so that the
 * test can choose the port and the working directory.
 */
function configIn(folder: string): string {
  const text = readFileSync(join(folder, 'nats-server.conf'), 'utf8');
  return text
    .replace(/^(listen|http): .*$/gm, '')
    .replace(/^( *(?:cert|key|ca)_file: )"(.*)"$/gm, (_, key: string, name: string) => `${key}"${join(folder, name)}"`);
}
