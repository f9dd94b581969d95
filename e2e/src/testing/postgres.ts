import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { Client } from 'pg';
import { ensuredPostgres, type PostgresPrograms } from './ensured';
import { freePort } from './free-port';

/** The unprivileged user that runs PostgreSQL when the tests run as root, because PostgreSQL refuses to run as root. */
const USER = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;

/**
 * Copies downloaded programs into `folder` if the server's user cannot access them, for example under root's home
 * directory.
 */
function reachable(programs: PostgresPrograms, folder: string): PostgresPrograms {
  const { bin, prefix, libraries = '', condaPackage } = programs;
  if (prefix === undefined || spawnSync('test', ['-x', join(bin, 'initdb')], { ...USER }).status === 0) return programs;
  const copy = join(folder, 'programs');
  const create = ['create', '--yes', '--prefix', copy, '--override-channels', '--channel', 'conda-forge'];
  // The conda-forge programs have their installation path compiled in, so reinstall them instead of copying.
  if (condaPackage === undefined) execFileSync('cp', ['-R', prefix, copy]);
  else execFileSync('micromamba', [...create, condaPackage]);
  execFileSync('chmod', ['-R', 'a+rX', copy]);
  return { bin: bin.replace(prefix, copy), libraries: libraries.replaceAll(prefix, copy) };
}

/** A PostgreSQL server with its default settings, on loopback, in a temporary folder. */
export class Postgres {
  private constructor(
    private readonly server: ChildProcess,
    private readonly folder: string,
    readonly url: string,
  ) {}

  static async start(): Promise<Postgres> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-postgres-'));
    chmodSync(folder, 0o755);
    const data = join(folder, 'data');
    mkdirSync(data);
    if (USER !== undefined) chownSync(data, USER.uid, USER.gid);
    const { bin, libraries = '' } = reachable(ensuredPostgres(), folder);
    const options = {
      ...USER,
      cwd: folder,
      env: { PATH: process.env['PATH'], LC_ALL: 'C', LD_LIBRARY_PATH: libraries },
    };
    execFileSync(join(bin, 'initdb'), ['-D', data, '-U', 'bank', '-A', 'trust', '-E', 'UTF8', '--no-sync'], options);
    const port = String(await freePort());
    const line = ['-D', data, '-h', '127.0.0.1', '-p', port, '-k', ''];
    const server = spawn(join(bin, 'postgres'), line, { ...options, stdio: 'ignore' });
    const postgres = new Postgres(server, folder, `postgresql://bank@127.0.0.1:${port}/postgres`);
    try {
      await until('PostgreSQL answers', async () => {
        const client = new Client(postgres.url);
        await client.connect();
        await client.end();
        return true;
      });
    } catch (thrown) {
      await postgres.stop();
      throw thrown;
    }
    return postgres;
  }

  async stop(): Promise<void> {
    if (this.server.kill('SIGQUIT')) await once(this.server, 'exit');
    rmSync(this.folder, { recursive: true, force: true });
  }
}
