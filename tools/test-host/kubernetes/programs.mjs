import { join } from 'node:path';
import { SetupError, ensureFromConda } from '../../../scripts/ensure.mjs';
import { ensurePackages } from '../commands.mjs';

const KUBERNETES = '1.34.3';
const CONDA = [
  ...['server', 'node', 'client'].map((part) => `kubernetes-${part}=${KUBERNETES}`),
  'kubernetes-helm=4.2.0',
  'etcd=3.4.16',
  'coredns=1.8.4',
  'cni-plugins=1.3.0',
  'traefik=3.7.1',
];
const DEBIAN = ['containerd', 'runc', 'iptables', 'conntrack'];

/**
 * Installs the programs for a single-node cluster: Kubernetes from conda-forge, and the container runtime from Debian.
 * Throws a SetupError if micromamba is not available.
 *
 * @returns {Promise<{ bin: string, cni: string }>} the directories of the programs and the CNI plugins
 */
export async function ensureKubernetes() {
  const folder = ensureFromConda('kubernetes', CONDA);
  if (folder === undefined)
    throw new SetupError('Kubernetes is fetched with micromamba: install it (https://mamba.readthedocs.io).');
  await ensurePackages(...DEBIAN);
  return { bin: join(folder, 'bin'), cni: join(folder, 'lib', 'cni') };
}
