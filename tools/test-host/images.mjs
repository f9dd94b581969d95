import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildRelease, RELEASES } from '../../releases/build.mjs';
import { ROOT } from '../../scripts/ensure.mjs';
import { hasImage, makeBaseImages, PAUSE } from './base-images.mjs';
import { run, say, WORK } from './commands.mjs';
import { startEngine } from './engine.mjs';

/** The archive from which Kubernetes gets its images. */
export const IMAGE_ARCHIVE = join(WORK, 'images.tar');

/** One service of the compose file for each image. */
const SERVICES = ['provision', 'node-0', 'orchestrator', 'security-monitor', 'validator', 'memory-logger'];
/** The name of the user's image in the guides. */
const AGENT = 'my-agent:1';

/** @param {NodeJS.ProcessEnv} env @param {string} root a checkout */
async function buildApps(env, root) {
  const override = join(WORK, 'build.json');
  const services = Object.fromEntries(SERVICES.map((name) => [name, { build: { network: 'host' } }]));
  writeFileSync(override, JSON.stringify({ services }));
  await run('docker', ['compose', '-f', 'docker-compose.yml', '-f', override, 'build', ...SERVICES], {
    env,
    cwd: root,
  });
}

/** @param {NodeJS.ProcessEnv} env @param {string} program */
async function buildAgent(env, program) {
  const context = join(WORK, 'contexts', 'agent');
  rmSync(context, { recursive: true, force: true });
  mkdirSync(context, { recursive: true });
  const client = join(context, 'node_modules/@concordat/client');
  cpSync(join(ROOT, 'dist/client'), client, { recursive: true });
  writeFileSync(join(client, 'package.json'), JSON.stringify({ exports: './index.mjs' }));
  cpSync(program, join(context, 'agent.mjs'));
  const lines = [`FROM ${env.NODE_IMAGE}`, 'COPY . /app', 'STOPSIGNAL SIGKILL', 'CMD ["sleep", "infinity"]'];
  writeFileSync(join(context, 'Dockerfile'), lines.join('\n'));
  await run('docker', ['build', '--tag', AGENT, context], { env });
}

/**
 * Builds the images of an agent and, with `apps`, those of this checkout and of the newest release. Kubernetes also
 * gets those of the release before it, whose swarm is migrated. Resolves with the variables that select the base images.
 *
 * @param {{ agent: string, apps: boolean, kubernetes: boolean }} needs
 * @returns {Promise<Record<string, string>>}
 */
export async function ensureImages({ agent, apps, kubernetes }) {
  say('building the images');
  // Builds need the machine's network. These options keep the engine from changing it.
  const engine = await startEngine('--bridge=none', '--iptables=false', '--ip-forward=false');
  try {
    const base = await makeBaseImages(engine.env);
    const env = { ...engine.env, ...base, CONCORDAT_REGISTRY: 'concordat' };
    const docker = (...args) => run('docker', args, { env });
    await buildAgent(env, agent);
    for (const release of apps ? RELEASES.slice(kubernetes ? -2 : -1) : [])
      if (!(await hasImage(env, `concordat/cli:${release.version}`))) await buildApps(env, buildRelease(release));
    if (apps) await buildApps(env, ROOT);
    await docker('image', 'prune', '--force');
    if (kubernetes) {
      const built = await docker('images', '--format={{.Repository}}:{{.Tag}}', 'concordat/*');
      await docker('save', '--output', IMAGE_ARCHIVE, ...built.split('\n'), base.NATS_IMAGE, PAUSE, AGENT);
    }
    return base;
  } finally {
    await engine.stop();
  }
}
