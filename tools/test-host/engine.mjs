import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fromDebianSuite } from '../../scripts/debian-suite.mjs';
import { SetupError } from '../../scripts/ensure.mjs';
import { until } from '../testing/until.mjs';
import { ensurePackages, run, WORK } from './commands.mjs';

/** The first Debian release whose docker compose supports `up --wait`. */
const COMPOSE_RELEASE = 'trixie';
const CONFIG = join(WORK, 'docker-config');

/** Downloads the Docker CLI plugins from COMPOSE_RELEASE, and unpacks them into this repository. */
function fetchPlugins(folder) {
  const unpacked = join(WORK, 'docker-plugins');
  if (!fromDebianSuite(COMPOSE_RELEASE, unpacked, ['docker-compose', 'docker-buildx']))
    throw new SetupError(`Docker Compose of Debian ${COMPOSE_RELEASE} could not be downloaded: check apt's sources.`);
  mkdirSync(folder, { recursive: true });
  const plugins = join(unpacked, 'usr/libexec/docker/cli-plugins');
  for (const name of readdirSync(plugins)) symlinkSync(join(plugins, name), join(folder, name));
}

/** Installs Docker from Debian, unless the machine has an engine, and the plugins of its command. */
export async function ensureDocker() {
  await run('dockerd', ['--version']).catch(() => ensurePackages('docker.io', 'iptables'));
  const plugins = join(CONFIG, 'cli-plugins');
  if (!existsSync(plugins)) fetchPlugins(plugins);
}

/**
 * Starts a Docker engine with its own images and containers. Resolves with the variables that select it.
 *
 * @param {readonly string[]} options further options of dockerd
 * @returns {Promise<{ env: NodeJS.ProcessEnv, stop(): Promise<void> }>}
 */
export async function startEngine(...options) {
  // The path of a socket must be short.
  const state = mkdtempSync('/run/concordat-');
  const env = { ...process.env, DOCKER_CONFIG: CONFIG, DOCKER_HOST: `unix://${state}/docker.sock` };
  const log = join(WORK, 'dockerd.log');
  const output = openSync(log, 'w');
  const paths = [`--data-root=${WORK}/engine`, `--exec-root=${state}`, `--pidfile=${state}/pid`];
  const args = [...paths, `--host=${env.DOCKER_HOST}`, ...options];
  const engine = spawn('dockerd', args, { stdio: ['ignore', output, output] });
  const ended = new Promise((resolve) => engine.once('close', resolve));
  const stop = async () => {
    engine.kill('SIGTERM');
    await ended;
    // The engine leaves the host's network namespace mounted.
    if (existsSync(`${state}/netns/default`)) await run('umount', [`${state}/netns/default`]);
    rmSync(state, { recursive: true, force: true });
  };
  try {
    await until('the Docker engine', () => run('docker', ['version'], { env }));
    // An interrupted run leaves containers that the engine starts again.
    const left = await run('docker', ['ps', '--all', '--quiet'], { env });
    if (left !== '') await run('docker', ['rm', '--force', ...left.split('\n')], { env });
  } catch (error) {
    await stop();
    throw new Error(`dockerd did not start:\n${readFileSync(log, 'utf8').slice(-2_000)}`, { cause: error });
  }
  return { env, stop };
}
