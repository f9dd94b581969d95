import { execFile } from 'node:child_process';
import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { freePort } from '../src/testing/free-port';
import { LocalUp } from '../src/testing/local-up';

export const ROOT = resolve(__dirname, '../..');

/** Read here, so that the code under test has no say in it. */
export const { version: VERSION, config: CONFIG } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  version: string;
  config: { imageRegistry: string };
};

/** The path of what `npm run pack` made. */
export const packed = (name: string, ending = '.tgz'): string =>
  join(ROOT, 'dist/packages', `${name}-${VERSION}${ending}`);

/** Settings that would lend an installation something of this checkout. */
const OF_CHECKOUT = /^(npm_config_(ignore_scripts|local_prefix)|NODE_PATH|PYTHONPATH)$/i;

/** Where a user installs and runs something: outside of the checkout, with a space and an umlaut in its path. */
export class EmptyFolder {
  private static readonly made: string[] = [];
  readonly path = mkdtempSync(join(tmpdir(), 'concordat für '));
  readonly env: NodeJS.ProcessEnv;

  /** `node` is the Node.js that the PATH leads to. */
  constructor(node = process.execPath) {
    EmptyFolder.made.push(this.path);
    const inherited = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => !folder.startsWith(ROOT));
    this.env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !OF_CHECKOUT.test(name))),
      PATH: [this.file('bin'), this.file('node_modules/.bin'), dirname(node), ...inherited].join(delimiter),
      // A command that names no server is to ask none that happens to run on this machine.
      CONCORDAT_URL: 'nobody',
      XDG_CACHE_HOME: this.file('.cache'),
    };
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

  /** The standard output of a program. Rejects with all that it said when it fails. */
  run(command: string, ...args: readonly string[]): Promise<string> {
    return new Promise((done, fail) => {
      execFile(command, args, { cwd: this.path, env: this.env }, (error, out) => {
        if (error === null) done(out.trim());
        else fail(new Error(`exit code ${String(error.code)}: ${error.message}${out}`));
      });
    });
  }

  async install(...args: readonly string[]): Promise<this> {
    await this.run('npm', 'install', '--prefix', this.path, '--prefer-offline', '--no-audit', '--no-fund', ...args);
    return this;
  }

  /** What is installed here. */
  footprint(): { readonly packages: number; readonly megabytes: number } {
    const paths = readdirSync(this.path, { recursive: true, encoding: 'utf8' }).filter((path) =>
      path.includes('node_modules/'),
    );
    return {
      packages: paths.filter((path) => /node_modules\/(@[^/]+\/)?[^/]+\/package\.json$/.test(path)).length,
      megabytes: paths.reduce((sum, path) => sum + lstatSync(this.file(path)).size, 0) / 1e6,
    };
  }

  /** `concordat up` of what is installed here, with its data where it has them by default. */
  async up(...args: readonly string[]): Promise<LocalUp> {
    const ports = ['--nats-port', await freePort(), '--guards-port', await freePort()].map(String);
    const launch = { command: 'concordat', args: [], cwd: this.path, env: this.env };
    return LocalUp.launch(launch, this.file('.concordat/local'), [...ports, ...args]);
  }
}
