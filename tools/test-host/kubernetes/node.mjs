import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { run } from '../commands.mjs';
import { until } from '../../testing/until.mjs';
import { ADDRESS, DOMAIN, NODE } from './control-plane.mjs';
import { PAUSE } from '../base-images.mjs';
import { storage } from './storage.mjs';

const PODS = '10.244.0.0/24';
const SOCKET = '/run/containerd.sock';
const PROXY_HEALTH = 'http://127.0.0.1:10256/healthz';

const containerd = (folder, cni) => `version = 2
root = '${folder}/containerd'
state = '/run/concordat-test'
[grpc]
address = '${SOCKET}'
[plugins.'io.containerd.grpc.v1.cri']
sandbox_image = '${PAUSE}'
restrict_oom_score_adj = true
[plugins.'io.containerd.grpc.v1.cri'.cni]
bin_dir = '${cni}'
conf_dir = '${folder}/cni'
`;

const network = {
  cniVersion: '1.0.0',
  name: 'pods',
  plugins: [
    {
      type: 'bridge',
      bridge: 'pods',
      isGateway: true,
      hairpinMode: true,
      ipam: { type: 'host-local', ranges: [[{ subnet: PODS }]], routes: [{ dst: '0.0.0.0/0' }] },
    },
  ],
};

const kubelet = (folder) => ({
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  authentication: { anonymous: { enabled: false }, x509: { clientCAFile: join(folder, 'pki', 'ca.crt') } },
  authorization: { mode: 'AlwaysAllow' },
  cgroupDriver: 'cgroupfs',
  clusterDNS: [ADDRESS],
  clusterDomain: DOMAIN,
  containerRuntimeEndpoint: `unix://${SOCKET}`,
  failCgroupV1: false,
  // The images cannot be pulled again, so the kubelet must keep them on a disk that is mostly full.
  evictionHard: { 'memory.available': '100Mi' },
  imageGCHighThresholdPercent: 100,
  protectKernelDefaults: true,
  resolvConf: join(folder, 'resolv.conf'),
});

const proxy = (kubeconfig) => ({
  apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
  kind: 'KubeProxyConfiguration',
  clientConnection: { kubeconfig },
  clusterCIDR: PODS,
  conntrack: { maxPerCore: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
  hostnameOverride: NODE,
  mode: 'iptables',
});

/** As in many clusters, the name of a replaced pod resolves to its old address for up to 30 s. */
const dns = (kubeconfig) => `.:53 {
  bind ${ADDRESS}
  errors
  kubernetes ${DOMAIN} in-addr.arpa {
    kubeconfig ${kubeconfig}
    ttl 30
  }
  cache 30
}
`;

/**
 * Starts this machine as the cluster's only node, with its images, disks, service proxy and DNS.
 *
 * @param {{ folder: string, bin: string, cni: string, images: string, kubeconfig: string, start(name: string, command:
 * string, args: readonly string[]): void }} options
 */
export async function startNode({ folder, bin, cni, images, kubeconfig, start }) {
  const write = (name, content) => {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
    return path;
  };
  write('resolv.conf', '');
  write('cni/pods.conflist', network);
  start('containerd', 'containerd', ['--config', write('containerd.toml', containerd(folder, cni))]);
  const ctr = ['--address', SOCKET, '--namespace', 'k8s.io'];
  await until('containerd', () => run('ctr', [...ctr, 'version']));
  await run('ctr', [...ctr, 'images', 'import', images]);
  start('coredns', join(bin, 'coredns'), ['-conf', write('Corefile', dns(kubeconfig))]);
  start('kubelet', join(bin, 'kubelet'), [
    `--config=${write('kubelet.json', kubelet(folder))}`,
    `--kubeconfig=${folder}/config/kubelet.conf`,
    `--hostname-override=${NODE}`,
    `--node-ip=${ADDRESS}`,
    `--root-dir=${folder}/kubelet`,
  ]);
  const kubectl = (...args) => run(join(bin, 'kubectl'), ['--kubeconfig', kubeconfig, ...args]);
  await kubectl('apply', '--filename', write('storage.json', storage(folder)));
  await until('the node', () => kubectl('wait', '--for=condition=Ready', `node/${NODE}`, '--timeout=10s'));
  start('kube-proxy', join(bin, 'kube-proxy'), ['--config', write('proxy.json', proxy(kubeconfig))]);
  await until('the addresses of services', async () => {
    const { status } = await fetch(PROXY_HEALTH);
    if (status !== 200) throw new Error(`kube-proxy responded with ${status}`);
    return true;
  });
}
