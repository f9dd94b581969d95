import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../commands.mjs';
import { until } from '../../testing/until.mjs';

/** The cluster's address, inside its own network namespace. */
export const ADDRESS = '10.10.0.1';
export const SERVICES = '10.96.0.0/16';
export const DOMAIN = 'cluster.local';
export const NODE = 'test';

/**
 * Starts etcd, the API server, the controllers and the scheduler. Resolves with the path of an administrator's
 * kubeconfig.
 *
 * @param {string} folder
 * @param {string} bin the directory of the programs
 * @param {(name: string, command: string, args: readonly string[]) => void} start
 * @returns {Promise<string>}
 */
export async function startControlPlane(folder, bin, start) {
  const [pki, config] = [join(folder, 'pki'), join(folder, 'config')];
  for (const path of [pki, config]) mkdirSync(path, { recursive: true });
  const kubeadm = (...args) => run(join(bin, 'kubeadm'), ['init', 'phase', ...args, `--cert-dir=${pki}`]);
  const here = `--apiserver-advertise-address=${ADDRESS}`;
  await kubeadm('certs', 'all', here, `--service-cidr=${SERVICES}`, `--service-dns-domain=${DOMAIN}`);
  await kubeadm('kubeconfig', 'all', here, `--kubeconfig-dir=${config}`, `--node-name=${NODE}`);
  const kubeconfig = join(config, 'super-admin.conf');

  start('etcd', join(bin, 'etcd'), ['--data-dir', join(folder, 'etcd'), '--unsafe-no-fsync']);
  start('kube-apiserver', join(bin, 'kube-apiserver'), [
    '--etcd-servers=http://127.0.0.1:2379',
    `--advertise-address=${ADDRESS}`,
    `--service-cluster-ip-range=${SERVICES}`,
    `--service-account-issuer=https://kubernetes.default.svc.${DOMAIN}`,
    `--service-account-key-file=${pki}/sa.pub`,
    `--service-account-signing-key-file=${pki}/sa.key`,
    `--client-ca-file=${pki}/ca.crt`,
    `--tls-cert-file=${pki}/apiserver.crt`,
    `--tls-private-key-file=${pki}/apiserver.key`,
    `--kubelet-client-certificate=${pki}/apiserver-kubelet-client.crt`,
    `--kubelet-client-key=${pki}/apiserver-kubelet-client.key`,
    '--kubelet-preferred-address-types=InternalIP',
    '--authorization-mode=Node,RBAC',
    '--enable-admission-plugins=NodeRestriction',
  ]);
  await until('the API server', () =>
    run(join(bin, 'kubectl'), ['--kubeconfig', kubeconfig, 'get', '--raw', '/readyz']),
  );
  start('kube-controller-manager', join(bin, 'kube-controller-manager'), [
    `--kubeconfig=${config}/controller-manager.conf`,
    `--service-account-private-key-file=${pki}/sa.key`,
    `--root-ca-file=${pki}/ca.crt`,
    '--use-service-account-credentials',
    '--leader-elect=false',
  ]);
  start('kube-scheduler', join(bin, 'kube-scheduler'), [
    `--kubeconfig=${config}/scheduler.conf`,
    '--leader-elect=false',
  ]);
  return kubeconfig;
}
