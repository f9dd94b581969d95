import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../../scripts/ensure.mjs';
import { until } from '../testing/until.mjs';
import { run, WORK } from './commands.mjs';

/** The first Debian release whose docker compose supports `up --wait`. */
const COMPOSE_RELEASE = 'trixie';

/** Downloads the Docker CLI plugins from COMPOSE_RELEASE, and unpacks them into this repository. */
async function fetchPlugins(folder) {
  const work = join(WORK, 'apt');
  for (const name of ['lists/partial', 'archives/partial']) mkdirSync(join(work, name), { recursive: true });
  const sources = join(work, 'sources.list');
  const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';
  writeFileSync(sources, `deb [signed-by=${keyring}] http://deb.debian.org/debian ${COMPOSE_RELEASE} main\n`);
  const own = {
    'Dir::Etc::sourcelist': sources,
    'Dir::Etc::sourceparts': '/dev/null',
    'Dir::State::lists': `${work}/lists`,
    'Dir::Cache': work,
  };
  const options = Object.entries(own).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
  await run('apt-get', [...options, 'update']);
  await run('apt-get', [...options, 'download', 'docker-compose', 'docker-buildx'], { cwd: work });
  for (const name of readdirSync(work).filter((file) => file.endsWith('.deb')))
    await run('dpkg-deb', ['-x', join(work, name), join(work, 'unpacked')]);
  mkdirSync(folder, { recursive: true });
  const plugins = join(work, 'unpacked/usr/libexec/docker/cli-plugins');
  for (const name of readdirSync(plugins)) symlinkSync(join(plugins, name), join(folder, name));
}

/** Returns an environment in which `docker compose` works. Downloads Debian's plugin if none is installed. */
async function withCompose() {
  const has = (env) =>
    run('docker', ['compose', 'version'], { env }).then(
      () => env,
      () => undefined,
    );
  const present = await has(process.env);
  if (present) return present;
  const config = join(WORK, 'docker-config');
  const plugins = join(config, 'cli-plugins');
  if (!existsSync(plugins)) await fetchPlugins(plugins);
  return { ...process.env, DOCKER_CONFIG: config };
}

async function startEngine(env) {
  if (process.getuid?.() !== 0)
    throw new SetupError(
      'No Docker engine responds: start one, or run this drill as root on Debian, where it starts its own engine.',
    );
  await run('dockerd', ['--version']).catch(() =>
    run('apt-get', ['install', '-y', '--no-install-recommends', 'docker.io', 'iptables']),
  );
  const socket = `unix://${join(WORK, 'docker.sock')}`;
  const log = join(WORK, 'dockerd.log');
  const output = openSync(log, 'w');
  const places = [
    '--data-root',
    join(WORK, 'engine'),
    '--exec-root',
    join(WORK, 'exec'),
    '--pidfile',
    join(WORK, 'dockerd.pid'),
  ];
  const engine = spawn('dockerd', [...places, '--host', socket], { stdio: ['ignore', output, output], detached: true });
  const ended = new Promise((resolve) => engine.once('close', resolve));
  const own = { ...env, DOCKER_HOST: socket };
  const stop = async () => {
    engine.kill('SIGTERM');
    await ended;
  };
  try {
    await until('the Docker engine', () => run('docker', ['info'], { env: own }));
  } catch (error) {
    await stop();
    throw new Error(`dockerd did not start:\n${readFileSync(log, 'utf8').slice(-2_000)}`, { cause: error });
  }
  return { env: own, isOwn: true, stop };
}

/**
 * Returns a Docker engine with compose: the one that is already running, or a temporary one for this drill.
 *
 * @returns {Promise<{ env: NodeJS.ProcessEnv, isOwn: boolean, stop(): Promise<void> }>}
 */
export async function openEngine() {
  mkdirSync(WORK, { recursive: true });
  const env = await withCompose();
  const answers = await run('docker', ['info'], { env }).then(
    () => true,
    () => false,
  );
  if (answers) return { env: { ...env }, isOwn: false, stop: async () => undefined };
  rmSync(join(WORK, 'dockerd.pid'), { force: true });
  return startEngine(env);
}
