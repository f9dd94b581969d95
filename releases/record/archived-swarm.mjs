import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { constants, zstdCompressSync } from 'node:zlib';
import { ensureNatsServer, ROOT } from '../../scripts/ensure.mjs';
import { until } from '../../tools/testing/until.mjs';
import { loadSources } from '../load-sources.mjs';
import { cleanUp } from './clean-up.mjs';
import { ask, ReleasedCode, writeExpected } from './released-code.mjs';

/** @typedef {{ name: string, version: string, protocol: number, commit: string }} Release */

process.env.NATS_SERVER_BIN = ensureNatsServer();

/** These classes of the tests only start and stop processes. They write no recorded data. */
export const { Swarm, Postgres } = await loadSources(ROOT, 'recorder-processes', [
  ['Swarm', 'e2e/src/testing/swarm.ts', 'Swarm'],
  ['Postgres', 'e2e/src/testing/postgres.ts', 'Postgres'],
]);

/** The members store almost the same bytes, which only a window that spans the whole archive can find. */
const COMPRESSION = { params: { [constants.ZSTD_c_compressionLevel]: 19, [constants.ZSTD_c_windowLog]: 26 } };

/**
 * Runs `action`, and then disposes of the resources that it has put on the stack.
 *
 * @param {(cleanup: AsyncDisposableStack) => Promise<void>} action
 */
export async function withCleanup(action) {
  const cleanup = new globalThis.AsyncDisposableStack();
  await action(cleanup).finally(() => cleanup.disposeAsync());
}

/** A swarm of four members with default settings, which releases run, and which is then saved as one archive. */
export class ArchivedSwarm {
  /** What the members and the stores have acknowledged. `AcknowledgedData` in e2e/src/testing describes the fields. */
  acknowledged = { decisions: [], entries: [], failedKeys: [], locks: [], paid: [], unreported: [], open: [] };

  /** @param {any} swarm @param {ReleasedCode} code */
  constructor(swarm, code) {
    this.swarm = swarm;
    this.code = code;
    /** @type {string} */
    this.folder = swarm.folder;
    /** @type {readonly string[]} */
    this.urls = swarm.members.map(({ url }) => url);
  }

  /** @param {Release} release @param {string} engine @returns {Promise<ArchivedSwarm>} */
  static async found(release, engine) {
    const code = new ReleasedCode(release, realpathSync(mkdtempSync(join(tmpdir(), 'concordat-release-'))));
    const folder = join(code.home, 'swarm');
    const keys = ['--nodes', '4', '--keys', folder, '--operator-key-out', join(folder, 'operator.json')];
    // Earlier releases have other names for these commands and this option.
    const [group, engineOption] = release.protocol >= 6 ? [['setup'], '--engine'] : [[], '--protocol'];
    const genesis = ['--swarm', 'released', engineOption, engine, '--out', join(folder, 'genesis.json')];
    code.run(...group, 'genesis', '--local', ...genesis, ...keys);
    code.run(...group, 'key', join(folder, 'executor-key.json'));
    const founded = new ArchivedSwarm(await Swarm.open(folder), code);
    await founded.run(release);
    return founded;
  }

  /** Stops the members, and starts them with a release. @param {Release} release */
  async run(release) {
    await Promise.all(this.swarm.members.map((member) => member.end('SIGTERM')));
    this.code = new ReleasedCode(release, this.code.home);
    for (const member of this.swarm.members) {
      member.install(join(this.code.checkout, 'dist/apps/consensus-node/main.cjs'));
      member.start();
    }
    await this.swarm.healthy();
  }

  /** Returns a member's view of the swarm. @param {number} index @returns {Promise<any>} */
  status(index = 0) {
    return ask(this.urls[index], '/api/v1/cluster/status');
  }

  /** Has a value decided through the next member in rotation. @param {unknown} value */
  async decide(value) {
    const { decisions } = this.acknowledged;
    const { proposal_id: id } = await this.swarm.member(decisions.length % this.urls.length).decide(value);
    decisions.push({ id, value });
  }

  /** Runs the release's `member upgrade` for one member. @param {number} index */
  upgrade(index) {
    this.code.run('upgrade', '--server', this.urls[index], '--genesis', join(this.folder, 'genesis.json'));
  }

  /** Waits until all members are in the same epoch, and no further one is decided. */
  async untilEpochIsSettled() {
    await until('all members are in the newest epoch', async () => {
      const statuses = await Promise.all(this.urls.map((_, index) => this.status(index)));
      return statuses.every(({ epoch, next_epoch: next }) => epoch === statuses[0].epoch && next === null);
    });
  }

  /** Kills all members with SIGKILL, and notes the last status and time of the first one. */
  async kill() {
    const response = await fetch(`${this.urls[0]}/api/v1/cluster/status`);
    const status = await response.json();
    const time = new Date(response.headers.get('date')).toISOString();
    await Promise.all(this.swarm.members.map((member) => member.end('SIGKILL')));
    const { swarm_id, executed_sequence, stable_sequence, node_statuses: members } = status;
    const protocols = members.map(({ protocol = 1 }) => protocol);
    this.lastStatus = { time, swarm_id, executed_sequence, stable_sequence, protocols };
  }

  /** Writes the directory of the killed swarm to a compressed tar file. @param {string} file */
  save(file) {
    writeExpected(join(this.folder, 'acknowledged.json'), { ...this.lastStatus, ...this.acknowledged });
    cleanUp(this.folder, [this.code.home, realpathSync(ROOT), realpathSync(this.code.checkout)]);
    const options = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner'];
    const archive = execFileSync('tar', ['-c', ...options, '.'], { cwd: this.folder, maxBuffer: 2 ** 30 });
    writeFileSync(file, zstdCompressSync(archive, COMPRESSION), { flag: 'wx' });
  }

  async remove() {
    await this.swarm.stop();
    rmSync(this.code.home, { recursive: true });
  }
}
