import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Mounts a tmpfs in a private namespace, which ends with the returned process. Undefined if that is not permitted. */
async function mount(folder: string, mebibytes: number): Promise<ChildProcess | undefined> {
  const script = `mount -t tmpfs -o size=${mebibytes}m tmpfs "$0" && echo mounted && exec cat`;
  const holder = spawn('unshare', ['--map-root-user', '--mount', 'sh', '-c', script, folder]);
  const mounted = once(holder.stdout, 'data').then(() => holder);
  const ended = once(holder, 'exit').then(() => undefined);
  return Promise.race([mounted, ended]).catch(() => undefined);
}

/** A data directory that a test can fill: a real file system if the machine permits one, otherwise an injected ENOSPC. */
export class SmallDisk {
  private constructor(
    private readonly folder: string,
    private readonly holder: ChildProcess | undefined,
  ) {}

  static async create(mebibytes: number): Promise<SmallDisk> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-disk-'));
    return new SmallDisk(folder, await mount(folder, mebibytes));
  }

  get path(): string {
    return this.holder?.pid === undefined ? this.folder : `/proc/${this.holder.pid}/root${this.folder}`;
  }

  /** The environment of a process that uses the disk. */
  get environment(): Readonly<Record<string, string>> {
    const injection = { NODE_OPTIONS: `--require ${JSON.stringify(join(__dirname, 'disk-quota.cjs'))}` };
    return { DATA_DIR: this.path, ...(this.holder === undefined ? injection : {}) };
  }

  /** Uses up all free space. */
  fill(): void {
    const { path } = this;
    if (this.holder === undefined) {
      const logs = readdirSync(path).filter((name) => name.endsWith('.log'));
      writeFileSync(join(path, 'quota'), String(logs.reduce((sum, name) => sum + statSync(join(path, name)).size, 0)));
      return;
    }
    try {
      for (;;) appendFileSync(join(path, 'filler'), Buffer.alloc(1 << 20));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    }
  }

  /** Frees the space that `fill` has used. */
  release(): void {
    for (const name of ['quota', 'filler']) rmSync(join(this.path, name), { force: true });
  }

  remove(): void {
    this.holder?.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
