import { spawn } from 'node:child_process';
import { mkdirSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../testing/until.mjs';
import { say, WORK } from '../commands.mjs';
import { IMAGE_ARCHIVE } from '../images.mjs';
import { startControlPlane } from './control-plane.mjs';
import { prepareMachine } from './machine.mjs';
import { API_PROXY, enforcePolicies } from './network-policies.mjs';
import { startNode } from './node.mjs';

const FOLDER = join(WORK, 'cluster');
const LOGS = join(FOLDER, 'logs');

/** @param {string} name @param {string} command @param {readonly string[]} args */
function start(name, command, args) {
  const output = openSync(join(LOGS, `${name}.log`), 'w');
  const child = spawn(command, args, { stdio: ['ignore', output, output] });
  child.once('close', (code) => say(`${name} exited with ${code}: see ${LOGS}/${name}.log`));
}

/**
 * Starts a new single-node cluster, and resolves with the variables for `kubectl` and `helm`. This process fails if it
 * can no longer enforce the NetworkPolicies.
 *
 * @param {{ bin: string, cni: string }} programs
 * @returns {Promise<NodeJS.ProcessEnv>}
 */
export async function startCluster({ bin, cni }) {
  say('starting Kubernetes');
  rmSync(FOLDER, { recursive: true, force: true });
  mkdirSync(LOGS, { recursive: true });
  await prepareMachine(FOLDER);
  const kubeconfig = await startControlPlane(FOLDER, bin, start);
  start('api-proxy', join(bin, 'kubectl'), ['--kubeconfig', kubeconfig, 'proxy']);
  await startNode({ folder: FOLDER, bin, cni, images: IMAGE_ARCHIVE, kubeconfig, start });
  await until('the API proxy', async () => (await fetch(`${API_PROXY}/readyz`)).ok);
  void enforcePolicies();
  return { KUBECONFIG: kubeconfig, PATH: `${bin}:${process.env.PATH}` };
}
