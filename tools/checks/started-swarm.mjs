import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

/** @import { Readable } from 'node:stream' */

/**
 * The `ready` event of `concordat up --json`.
 *
 * @typedef {{ pid: number, nodes: { pid: number }[], guards: { pid: number }[] }} Ready
 */

/** These ports lie above the default ports, and below those of the end-to-end tests and the ephemeral ones. */
const FIRST_PORT = 14_000;
const END_PORT = 15_000;
/** The offset of each option in a block of ports. The first port marks the block as claimed. */
const PORT_OFFSETS = { '--nats-port': 1, '--port': 2, '--guards-port': 6 };
const BLOCK_PORTS = 10;

/** The only variables that the swarm inherits. Others could select a developer's swarm or change a member's settings. */
const INHERITED = ['PATH', 'NATS_SERVER_BIN', 'BUILT_WORKSPACE'];

/** The categories of the requests that members submit by themselves. */
const OWN_CATEGORIES = ['swarm_key', 'ballot_key', 'log_head'];

/** Returns options with free ports. The block stays claimed until this process exits, so that other gates skip it. */
async function portOptions() {
  for (let first = FIRST_PORT; first < END_PORT; first += BLOCK_PORTS) {
    const servers = Array.from({ length: BLOCK_PORTS }, (_, offset) =>
      createServer()
        .unref()
        .listen(first + offset, '127.0.0.1'),
    );
    const results = await Promise.allSettled(servers.map((server) => once(server, 'listening')));
    const isFree = results.every(({ status }) => status === 'fulfilled');
    for (const server of servers.slice(isFree ? 1 : 0)) server.close();
    if (isFree) return Object.entries(PORT_OFFSETS).flatMap(([option, offset]) => [option, String(first + offset)]);
  }
  throw new Error(`there are no ${BLOCK_PORTS} consecutive free ports from ${FIRST_PORT} to ${END_PORT}`);
}

/**
 * Returns the directory in which to create the swarm. That is `.concordat`, as for a new user, unless the developer has
 * a swarm there: the developer's commands and clients would then have to choose between two swarms.
 *
 * @param {string} root @param {string} home
 */
function parentFolder(root, home) {
  const swarms = join(root, '.concordat');
  mkdirSync(swarms, { recursive: true });
  return readdirSync(swarms).some((name) => existsSync(join(swarms, name, 'genesis.json'))) ? home : swarms;
}

/** @param {Readable} stdout @returns {Promise<Ready>} */
const readyEvent = (stdout) =>
  new Promise((resolve) => {
    createInterface({ input: stdout }).on('line', (line) => {
      if (line.includes('"event":"ready"')) resolve(JSON.parse(line));
    });
  });

/** A swarm that `npm start` runs in the checkout, with its own home directory, data directory and ports. */
export class StartedSwarm {
  #root;
  #home = mkdtempSync(join(tmpdir(), 'concordat-start-'));
  #folder;
  /** @type {Ready | undefined} */
  #ready;
  /** Resolves with the exit code of `npm start`, after `concordat up` has also exited. @type {Promise<unknown> | undefined} */
  #ended;
  #isRunning = false;
  /** The cache in which `concordat up` records the swarm. A command with this XDG_CACHE_HOME finds the swarm. */
  cache = join(this.#home, '.cache');
  #env = { ...Object.fromEntries(INHERITED.map((name) => [name, process.env[name]])), HOME: this.#home, CI: 'true' };

  /** @param {string} root the repository's root */
  constructor(root) {
    this.#root = root;
    this.#folder = mkdtempSync(join(parentFolder(root, this.#home), 'gate-'));
  }

  /** Runs `npm start`, and waits until the swarm is up. */
  async start() {
    const args = ['start', '--silent', '--', '--json', '--data', this.#folder, ...(await portOptions())];
    const child = spawn('npm', args, { cwd: this.#root, env: this.#env, stdio: ['ignore', 'pipe', 'inherit'] });
    this.#isRunning = true;
    this.#ended = once(child, 'close')
      .then(([code, signal]) => code ?? signal, String)
      .finally(() => (this.#isRunning = false));
    const failure = this.#ended.then((code) => Promise.reject(new Error(`npm start ended early (${String(code)})`)));
    this.#ready = await Promise.race([readyEvent(child.stdout), failure]);
  }

  /** Decides a value, and returns the id of its proposal. @param {string} value @returns {Promise<string>} */
  async decide(value) {
    return (await this.#concordat('decide', value)).proposal_id;
  }

  /** Returns the parts of the swarm that no test may change. */
  async snapshot() {
    const { nodes = [], guards = [] } = this.#ready ?? {};
    const read = (/** @type {string} */ name) => readFileSync(join(this.#folder, name), 'utf8');
    /** @type {{ recent_decisions: { category: string }[] }} */
    const history = await this.#concordat('proposal', 'history', '--all', '--limit', '100');
    return {
      files: readdirSync(this.#folder),
      genesis: read('genesis.json'),
      addresses: read('addresses.json'),
      exited: [...nodes, ...guards].filter(({ pid }) => !exists(pid)),
      requests: history.recent_decisions.filter(({ category }) => !OWN_CATEGORIES.includes(category)),
    };
  }

  /** Runs `concordat down`, and throws unless `npm start` then succeeds. */
  async down() {
    const { was_running: wasRunning } = await this.#concordat('down');
    if (!wasRunning) throw new Error('concordat down found no running swarm');
    const code = await this.#ended;
    if (code !== 0) throw new Error(`npm start failed after concordat down (${String(code)})`);
  }

  /** Stops the swarm if it still runs, and deletes its files. */
  async remove() {
    // The signal goes to `concordat up`, because the shell between npm and the script may not forward it.
    if (this.#isRunning && this.#ready && exists(this.#ready.pid)) process.kill(this.#ready.pid, 'SIGTERM');
    await this.#ended;
    for (const folder of [this.#folder, this.#home]) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }

  /** Runs a command on this swarm, and returns its JSON output. @param {readonly string[]} args */
  async #concordat(...args) {
    const command = ['apps/cli/bin/concordat.cjs', ...args, '--swarm', this.#folder, '--json'];
    const { stdout } = await promisify(execFile)(process.execPath, command, { cwd: this.#root, env: this.#env });
    return JSON.parse(stdout);
  }
}

/** @param {number} pid */
function exists(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
