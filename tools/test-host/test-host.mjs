import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../../scripts/ensure.mjs';
import { ensurePackages, WORK } from './commands.mjs';
import { ensureDocker } from './engine.mjs';
import { ensureImages } from './images.mjs';
import { ensureKubernetes } from './kubernetes/programs.mjs';

const NAMESPACES = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc', '--propagation', 'private'];
const CGROUPS = '/sys/fs/cgroup';

/** Removes the cgroups that the kubelet created. Their processes have already exited. @param {string} folder */
function removeGroups(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeGroups(join(folder, entry.name));
  rmdirSync(folder);
}

/**
 * Runs a command beside a Docker engine, a single-node Kubernetes cluster, or both. They have their own network, mount
 * and process namespaces, so they can use default ports, reach nothing outside, and leave no process behind.
 *
 * @param {readonly string[]} command
 * @param {object} needs
 * @param {string} needs.agent the program for the agent's image
 * @param {boolean} needs.apps whether to build Concordat's images
 * @param {boolean} needs.docker
 * @param {boolean} needs.kubernetes
 * @returns {Promise<number>} the command's exit code
 */
export async function runOnTestHost(command, needs) {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    throw new SetupError('This test starts its own Docker engine and Kubernetes cluster: run it as root on Debian.');
  mkdirSync(WORK, { recursive: true });
  await ensurePackages('iproute2', 'util-linux', 'curl', 'tini');
  await ensureDocker();
  const programs = needs.kubernetes ? await ensureKubernetes() : undefined;
  const env = { ...process.env, ...(await ensureImages(needs)) };
  const inside = [join(import.meta.dirname, 'inside.mjs'), JSON.stringify({ command, docker: needs.docker, programs })];
  const child = spawn('unshare', [...NAMESPACES, 'tini', '--', process.execPath, ...inside], { stdio: 'inherit', env });
  const [code] = await once(child, 'exit');
  const groups = ['', ...readdirSync(CGROUPS)].map((name) => join(CGROUPS, name, 'kubepods'));
  for (const group of needs.kubernetes ? groups : []) if (existsSync(group)) removeGroups(group);
  return code ?? 1;
}
