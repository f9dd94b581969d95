import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../commands.mjs';
import { ADDRESS, DOMAIN } from './control-plane.mjs';

/**
 * The kernel settings that the kubelet requires. They are faked with bind mounts, so that the machine's real settings
 * do not change.
 */
const KERNEL = { 'vm/overcommit_memory': 1, 'vm/panic_on_oom': 0, 'kernel/panic': 10, 'kernel/panic_on_oops': 1 };

/** Directories that Kubernetes programs write to regardless of their configured working directory. */
const FOLDERS = ['/var/lib/cni', '/var/log/pods', '/var/log/containers'];

/**
 * Prepares the network and mounts for a Kubernetes node. This process must have its own network and mount namespaces,
 * so that the changes do not affect the machine.
 *
 * @param {string} folder
 */
export async function prepareMachine(folder) {
  await run('mount', ['--make-rshared', '/']);
  for (const [name, value] of Object.entries(KERNEL)) {
    const file = join(folder, name.replace('/', '.'));
    writeFileSync(file, `${value}\n`);
    await run('mount', ['--bind', file, `/proc/sys/${name}`]);
  }
  for (const path of FOLDERS) {
    mkdirSync(path, { recursive: true });
    await run('mount', ['-t', 'tmpfs', 'tmpfs', path]);
  }
  await run('ip', ['link', 'add', 'node', 'type', 'veth', 'peer', 'name', 'nowhere']);
  await run('ip', ['address', 'add', `${ADDRESS}/24`, 'dev', 'node']);
  for (const end of ['node', 'nowhere']) await run('ip', ['link', 'set', end, 'up']);
  await run('ip', ['route', 'add', 'default', 'dev', 'node']);
  // The addresses in contexts end with `.svc`, and do not resolve here, as on an operator's machine.
  const resolver = join(folder, 'resolver');
  writeFileSync(resolver, `nameserver ${ADDRESS}\nsearch svc.${DOMAIN}\noptions ndots:5\n`);
  await run('mount', ['--bind', resolver, '/etc/resolv.conf']);
  for (const name of ['net/ipv4/ip_forward', 'net/bridge/bridge-nf-call-iptables'])
    writeFileSync(`/proc/sys/${name}`, '1');
}
