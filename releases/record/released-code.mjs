import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureNatsServer } from '../../scripts/ensure.mjs';
import { buildRelease } from '../build.mjs';
import { loadSources } from '../load-sources.mjs';

/** @import { ChildProcess } from 'node:child_process' */
/** @import { Source } from '../load-sources.mjs' */

/** The longest retention that all settings allow. Nothing that a test needs may expire sooner. */
export const KEEP_DAYS = 3_650;
export const KEEP_MS = KEEP_DAYS * 86_400_000;

/** The command, the client and the libraries of a release. Only they write the data of its recording. */
export class ReleasedCode {
  /**
   * @param {{ name: string, commit: string }} release
   * @param {string} home the home directory of all commands, so that they use none of the user's keys and contexts
   */
  constructor(release, home) {
    this.name = release.name;
    this.checkout = buildRelease(release);
    this.cli = join(this.checkout, 'dist/apps/cli/main.cjs');
    this.client = createRequire(import.meta.url)(join(this.checkout, 'dist/client/index.cjs'));
    this.home = home;
    this.options = { cwd: home, env: { PATH: process.env.PATH, HOME: home, NATS_SERVER_BIN: ensureNatsServer() } };
  }

  /** Runs a command, and returns its output. Throws if it fails. @param {string[]} args @returns {string} */
  run(...args) {
    const options = { ...this.options, encoding: /** @type {const} */ ('utf8') };
    const { status, stdout, stderr } = spawnSync(process.execPath, [this.cli, ...args], options);
    if (status !== 0) throw new Error(`concordat ${args.join(' ')} failed: ${stdout}${stderr}`);
    return stdout;
  }

  /** Runs a command with `--json`, and returns its result. @param {string[]} args @returns {any} */
  json(...args) {
    return JSON.parse(this.run(...args, '--json'));
  }

  /** Starts a command. @param {readonly string[]} args @param {'pipe' | 'ignore'} stdout @returns {ChildProcess} */
  start(args, stdout = 'ignore') {
    return spawn(process.execPath, [this.cli, ...args], { ...this.options, stdio: ['ignore', stdout, 'inherit'] });
  }

  /**
   * Connects to a local swarm with one of the keys in its directory.
   *
   * @param {LocalSwarm} swarm
   * @param {string} keyFile
   */
  connect({ folder, urls }, keyFile) {
    const genesis = JSON.parse(readFileSync(join(folder, 'genesis.json'), 'utf8'));
    return this.client.connect({ servers: urls, genesis, keyFile: join(folder, keyFile) });
  }

  /**
   * Starts a granted ticket and ends it as `done`. No store records the run, so only the members remember it.
   *
   * @param {any} executor a client of the release
   * @param {string} kind
   * @param {number} id
   * @param {object} args the ticket's arguments
   */
  async finish(executor, kind, id, args) {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-store-'));
    try {
      const store = await this.client.fileStore(folder);
      await this.client.withTicket(executor, { kind, store }, () => null)(id, args);
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  /** Loads modules that the release's packages do not export. @param {string} topic @param {readonly Source[]} sources */
  load(topic, sources) {
    return loadSources(this.checkout, `${this.name}-${topic}`, sources);
  }
}

/** @typedef {{ folder: string, urls: readonly string[] }} LocalSwarm the directory and the members of a running swarm */

/** Stops a command, unless it has exited. @param {ChildProcess} child */
export async function end(child) {
  if (child.kill('SIGTERM')) await once(child, 'exit');
}

/**
 * Calls a member over HTTP. Rejects unless the call succeeds.
 *
 * @param {string} url
 * @param {string} path
 * @param {object} [body]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<any>}
 */
export async function ask(url, path, body, headers = {}) {
  const init = body && { method: 'POST', body: JSON.stringify(body) };
  const answer = await fetch(`${url}${path}`, { ...init, headers: { 'content-type': 'application/json', ...headers } });
  const output = await answer.json();
  if (!answer.ok) throw new Error(`${path}: ${JSON.stringify(output)}`);
  return output;
}

/** Writes what a later version must find in the recorded data. @param {string} file @param {unknown} expected */
export const writeExpected = (file, expected) => writeFileSync(file, `${JSON.stringify(expected, null, 1)}\n`);
