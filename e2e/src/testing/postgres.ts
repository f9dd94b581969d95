import { type ChildProcess, execFileSync, spawn, type SpawnOptions, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { Client } from 'pg';
import { ensuredPgBouncer, ensuredPostgres, type PostgresPrograms } from './ensured';
import { freePort } from './free-port';
import { USER_ENVIRONMENT } from './user-environment';

/** The unprivileged user that runs PostgreSQL when the tests run as root, because PostgreSQL refuses to run as root. */
const USER = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;

/**
 * Copies downloaded programs into `folder` if the server's user cannot access them, for example under root's home
 * directory.
 */
function reachable(programs: PostgresPrograms, folder: string): PostgresPrograms {
  const { bin, prefix, libraries = '', condaPackage } = programs;
  if (prefix === undefined || spawnSync('test', ['-x', bin], { ...USER }).status === 0) return programs;
  const copy = join(folder, 'programs');
  const create = ['create', '--yes', '--prefix', copy, '--override-channels', '--channel', 'conda-forge'];
  // The conda-forge programs have their installation path compiled in, so reinstall them instead of copying.
  if (condaPackage === undefined) execFileSync('cp', ['-R', prefix, copy]);
  else execFileSync('micromamba', [...create, condaPackage], { env: USER_ENVIRONMENT });
  execFileSync('chmod', ['-R', 'a+rX', copy]);
  return { bin: bin.replace(prefix, copy), libraries: libraries.replaceAll(prefix, copy) };
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-postgres-'));
  chmodSync(folder, 0o755);
  return folder;
}

const optionsFor = (cwd: string, libraries = ''): SpawnOptions => ({
  ...USER,
  cwd,
  env: { PATH: process.env['PATH'], LC_ALL: 'C', LD_LIBRARY_PATH: libraries },
});

/** A PostgreSQL server with its default settings, or a PgBouncer in front of one, on loopback, in a temporary folder. */
export class Postgres {
  readonly url: string;
  private server: ChildProcess | undefined;

  private constructor(
    private readonly spawnServer: () => ChildProcess,
    private readonly folder: string,
    private readonly port: string,
  ) {
    this.url = `postgresql://bank@127.0.0.1:${port}/postgres`;
  }

  static async start(): Promise<Postgres> {
    const folder = newFolder();
    const data = join(folder, 'data');
    mkdirSync(data);
    if (USER !== undefined) chownSync(data, USER.uid, USER.gid);
    const { bin, libraries } = reachable(ensuredPostgres(), folder);
    const options = optionsFor(folder, libraries);
    execFileSync(join(bin, 'initdb'), ['-D', data, '-U', 'bank', '-A', 'trust', '-E', 'UTF8', '--no-sync'], options);
    const port = String(await freePort());
    const line = ['-D', data, '-h', '127.0.0.1', '-p', port, '-k', ''];
    return new Postgres(() => spawn(join(bin, 'postgres'), line, { ...options, stdio: 'ignore' }), folder, port).run();
  }

  /** Starts a PgBouncer in transaction mode. All of its clients share one connection to this server. */
  async startPgBouncer(): Promise<Postgres> {
    const folder = newFolder();
    const { bin, libraries } = reachable(ensuredPgBouncer(), folder);
    const port = String(await freePort());
    const settings = `[databases]
postgres = host=127.0.0.1 port=${this.port} user=bank pool_mode=transaction pool_size=1
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = any
`;
    writeFileSync(join(folder, 'pool.ini'), settings);
    chmodSync(join(folder, 'pool.ini'), 0o644);
    const options = { ...optionsFor(folder, libraries), stdio: 'ignore' } as const;
    return new Postgres(() => spawn(join(bin, 'pgbouncer'), ['pool.ini'], options), folder, port).run();
  }

  /** Starts the process, also after {@link crash}, and waits until it accepts connections. */
  async run(): Promise<this> {
    this.server = this.spawnServer();
    try {
      await until('PostgreSQL answers', async () => {
        const client = new Client(this.url);
        await client.connect();
        await client.end();
        return true;
      });
    } catch (thrown) {
      await this.stop();
      throw thrown;
    }
    return this;
  }

  /** Ends the process without a clean shutdown, and keeps the data. */
  async crash(): Promise<void> {
    if (this.server?.kill('SIGQUIT') === true) await once(this.server, 'exit');
  }

  async stop(): Promise<void> {
    await this.crash();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
