import { execFile } from 'node:child_process';
import { cpSync, existsSync, lstatSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { LocalUp } from '../src/testing/local-up';
import { GENEROUS_TIMEOUTS } from '../src/testing/timeouts';
import { USER_ENVIRONMENT } from '../src/testing/user-environment';

export const ROOT = resolve(__dirname, '../..');

/** Values from package.json, read directly so that they do not depend on the code under test. */
export const { version: VERSION, config: CONFIG } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  version: string;
  config: { imageRegistry: string };
};

/** Returns the path of an archive that `npm run pack` created. */
export const packed = (name: string, ending = '.tgz'): string =>
  join(ROOT, 'dist/packages', `${name}-${VERSION}${ending}`);

const FETCHED_PYTHON = join(ROOT, '.concordat/tools/python/bin');

/** Environment variables that would let an installation use files or settings of this checkout. */
const OF_CHECKOUT = /^(npm_config_(ignore_scripts|local_prefix)|NODE_PATH|PYTHONPATH)$/i;

/**
 * A directory in which a test installs and runs packages as a user would. It is outside the checkout, and its path
 * contains a space and an umlaut.
 */
export class EmptyFolder {
  private static readonly made: string[] = [];
  readonly path = mkdtempSync(join(tmpdir(), 'concordat für '));
  readonly env: NodeJS.ProcessEnv;

  constructor() {
    EmptyFolder.made.push(this.path);
    const inherited = (process.env['PATH'] ?? '')
      .split(delimiter)
      .filter((folder) => folder === FETCHED_PYTHON || !folder.startsWith(ROOT));
    this.env = {
      ...process.env,
      PATH: [this.file('bin'), this.file('node_modules/.bin'), dirname(process.execPath), ...inherited].join(delimiter),
      // An invalid URL, so that a command without a server option cannot reach a server that happens to run on this
      // machine.
      CONCORDAT_URL: 'nobody',
      XDG_CACHE_HOME: this.file('.cache'),
    };
  }

  /**
   * Returns a new directory with the command and the client. npm installs them once per run. Each directory gets a
   * copy, so that no suite can affect another.
   */
  static async withPackages(): Promise<EmptyFolder> {
    const shared = process.env['SHARED_INSTALLATION'];
    if (shared === undefined) throw new Error('SHARED_INSTALLATION is not set: run `npx nx run e2e:installed`');
    const modules = join(shared, 'node_modules');
    if (!existsSync(modules)) {
      const installed = await new EmptyFolder().install(packed('concordat'), packed('concordat-client'));
      renameSync(installed.file('node_modules'), modules);
    }
    const folder = new EmptyFolder();
    cpSync(modules, folder.file('node_modules'), { recursive: true, verbatimSymlinks: true });
    return folder;
  }

  static removeAll(): void {
    for (const path of EmptyFolder.made.splice(0)) rmSync(path, { recursive: true, force: true });
  }

  file(name: string): string {
    return join(this.path, name);
  }

  read(name: string): string {
    return readFileSync(this.file(name), 'utf8');
  }

  /** Runs a program and returns its standard output. If the program fails, rejects with all of its output. */
  run(command: string, ...args: readonly string[]): Promise<string> {
    return this.runWith(this.env, command, args);
  }

  private runWith(env: NodeJS.ProcessEnv, command: string, args: readonly string[]): Promise<string> {
    return new Promise((done, fail) => {
      execFile(command, args, { cwd: this.path, env }, (error, out) => {
        if (error === null) done(out.trim());
        else fail(new Error(`exit code ${String(error.code)}: ${error.message}${out}`));
      });
    });
  }

  /** Runs `npm install` with the user's configuration and cache. */
  async install(...args: readonly string[]): Promise<this> {
    const user = Object.entries(USER_ENVIRONMENT).filter(([name]) => !OF_CHECKOUT.test(name));
    const env = { ...Object.fromEntries(user), PATH: this.env['PATH'] };
    const options = ['--prefix', this.path, '--prefer-offline', '--no-audit', '--no-fund'];
    await this.runWith(env, 'npm', ['install', ...options, ...args]);
    return this;
  }

  /** Returns the number and total size of the installed packages. */
  footprint(): { readonly packages: number; readonly megabytes: number } {
    const paths = readdirSync(this.path, { recursive: true, encoding: 'utf8' }).filter((path) =>
      path.includes('node_modules/'),
    );
    return {
      packages: paths.filter((path) => /node_modules\/(@[^/]+\/)?[^/]+\/package\.json$/.test(path)).length,
      megabytes: paths.reduce((sum, path) => sum + lstatSync(this.file(path)).size, 0) / 1e6,
    };
  }

  /** Runs the installed `concordat up` with its default data directory and generous timeouts. */
  async up(...args: readonly string[]): Promise<LocalUp> {
    const launch = { command: 'concordat', args: [], cwd: this.path, env: { ...this.env, ...GENEROUS_TIMEOUTS } };
    return LocalUp.launch(launch, this.file('.concordat/local'), args);
  }
}
