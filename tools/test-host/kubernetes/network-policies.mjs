import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

const CHAIN = 'POLICIES';
const PAUSE_MS = 500;
/** The address of `kubectl proxy`. */
export const API_PROXY = 'http://127.0.0.1:8001';

/** Returns true if labels match a Kubernetes selector. */
function matches({ matchLabels = {}, matchExpressions = [] }, labels = {}) {
  const holds = ({ key, operator, values }) =>
    ({
      In: () => values.includes(labels[key]),
      NotIn: () => !values.includes(labels[key]),
      Exists: () => key in labels,
      DoesNotExist: () => !(key in labels),
    })[operator]();
  return Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every(holds);
}

/** Returns the pods that a rule's peers select. `undefined` in the result means any peer. */
function peersOf(peers, { policy, pods, namespaces }) {
  if (peers === undefined) return [undefined];
  return peers.flatMap(({ podSelector = {}, namespaceSelector, ipBlock }) => {
    if (ipBlock) throw new Error(`${policy.metadata.name}: ipBlock rules are not supported by this cluster`);
    const isThere = ({ namespace }) =>
      namespaceSelector
        ? matches(namespaceSelector, namespaces.get(namespace))
        : namespace === policy.metadata.namespace;
    return pods.filter(({ metadata }) => isThere(metadata) && matches(podSelector, metadata.labels));
  });
}

/** Converts a rule's ports to iptables arguments. Named ports are resolved on the destination pod. */
function portsOf(ports, called) {
  if (ports === undefined) return [''];
  const open = called?.spec.containers.flatMap((container) => container.ports ?? []) ?? [];
  return ports.flatMap(({ port, protocol = 'TCP' }) => {
    const number = typeof port === 'number' ? port : open.find(({ name }) => name === port)?.containerPort;
    return number === undefined ? [] : [`-p ${protocol.toLowerCase()} --dport ${number}`];
  });
}

/** Returns the iptables chain for one pod and one direction, or no rules if no policy applies. */
function chainOf(pod, direction, name, cluster) {
  const isIngress = direction === 'Ingress';
  const own = cluster.policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === pod.metadata.namespace &&
      spec.policyTypes.includes(direction) &&
      matches(spec.podSelector, pod.metadata.labels),
  );
  if (own.length === 0) return [];
  const allowed = own.flatMap((policy) =>
    (policy.spec[direction.toLowerCase()] ?? []).flatMap((rule) =>
      peersOf(isIngress ? rule.from : rule.to, { policy, ...cluster }).flatMap((peer) => {
        const end = peer ? `${isIngress ? '-s' : '-d'} ${peer.status.podIP}` : '';
        return portsOf(rule.ports, isIngress ? pod : peer).map((port) => `-A ${name} ${end} ${port} -j RETURN`);
      }),
    ),
  );
  const jump = `-A ${CHAIN} ${isIngress ? '-d' : '-s'} ${pod.status.podIP} -j ${name}`;
  return [`:${name} - [0:0]`, ...allowed, `-A ${name} -j DROP`, jump];
}

async function readCluster() {
  const list = async (path) => (await (await fetch(`${API_PROXY}/${path}?resourceVersion=0`)).json()).items;
  return {
    pods: (await list('api/v1/pods')).filter(
      ({ status }) => status.podIP && status.phase !== 'Succeeded' && status.phase !== 'Failed',
    ),
    policies: await list('apis/networking.k8s.io/v1/networkpolicies'),
    namespaces: new Map((await list('api/v1/namespaces')).map(({ metadata }) => [metadata.name, metadata.labels])),
  };
}

async function restore(rules) {
  const child = spawn('iptables-restore', ['--noflush'], { stdio: ['pipe', 'inherit', 'inherit'] });
  child.stdin.end(rules);
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`iptables-restore exited with ${code}`);
}

/**
 * Enforces NetworkPolicies with iptables until the process exits, because the plain bridge network plugin does not
 * enforce them. Rejects on failure.
 */
export async function enforcePolicies() {
  await restore(`*filter\n:${CHAIN} - [0:0]\n-I FORWARD -j ${CHAIN}\n-I INPUT -j ${CHAIN}\nCOMMIT\n`);
  for (let last = ''; ; await sleep(PAUSE_MS)) {
    const cluster = await readCluster();
    const chains = cluster.pods.flatMap((pod, index) => [
      ...chainOf(pod, 'Ingress', `IN-${index}`, cluster),
      ...chainOf(pod, 'Egress', `OUT-${index}`, cluster),
    ]);
    const answers = `-A ${CHAIN} -m conntrack --ctdir REPLY -j RETURN`;
    const rules = ['*filter', `:${CHAIN} - [0:0]`, answers, ...chains, 'COMMIT', ''].join('\n');
    if (rules !== last) await restore(rules);
    last = rules;
  }
}
