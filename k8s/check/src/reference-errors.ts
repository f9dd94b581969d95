import { type IServiceMonitor } from '@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1/ServiceMonitor';
import { type IIngress } from 'kubernetes-models/networking.k8s.io/v1/Ingress';
import { type INetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import { type IPodDisruptionBudget } from 'kubernetes-models/policy/v1/PodDisruptionBudget';
import { type IRole } from 'kubernetes-models/rbac.authorization.k8s.io/v1/Role';
import { type IService } from 'kubernetes-models/v1/Service';
import { type KubernetesObject } from './objects';
import { containersOf, nameOf, ofKind, podTemplates, type PodTemplate, selects } from './pods';

const portsOf = (pod: PodTemplate): readonly (string | number | undefined)[] =>
  containersOf(pod).flatMap(({ ports = [] }) => ports.flatMap(({ name, containerPort }) => [name, containerPort]));

/** Checks the references between objects: selectors, mounted volumes, and connection targets. */
export function referenceErrors(objects: readonly KubernetesObject[]): readonly string[] {
  const pods = podTemplates(objects);
  return [
    ...ofKind<IService>(objects, 'Service').flatMap((service) => serviceErrors(service, pods)),
    ...ofKind<IPodDisruptionBudget>(objects, 'PodDisruptionBudget')
      .filter(({ spec }) => !pods.some((pod) => selects(spec?.selector?.matchLabels ?? {}, pod)))
      .map((budget) => `${nameOf(budget)}: it selects no pod`),
    ...ofKind<INetworkPolicy>(objects, 'NetworkPolicy').flatMap((policy) => policyErrors(policy, pods)),
    ...ofKind<IServiceMonitor>(objects, 'ServiceMonitor').flatMap((monitor) => monitorErrors(monitor, objects)),
    ...ofKind<IIngress>(objects, 'Ingress').flatMap((ingress) => ingressErrors(ingress, objects)),
    ...pods.flatMap((pod) => mountErrors(pod, objects)),
    ...pods.flatMap((pod) => brokerErrors(pod, objects)),
  ];
}

function serviceErrors(service: IService & KubernetesObject, pods: readonly PodTemplate[]): readonly string[] {
  const { selector = {}, ports = [] } = service.spec ?? {};
  const found = pods.filter((pod) => selects(selector, pod));
  if (found.length !== 1) return [`${nameOf(service)}: it selects the pods of ${found.length} workloads`];
  return ports
    .filter(({ targetPort }) => !found.every((pod) => portsOf(pod).includes(targetPort)))
    .map(({ targetPort = '' }) => `${nameOf(service)}: its pods have no port ${targetPort}`);
}

function policyErrors(policy: INetworkPolicy & KubernetesObject, pods: readonly PodTemplate[]): readonly string[] {
  const { podSelector, ingress = [], egress = [] } = policy.spec ?? {};
  const [rule] = podSelector?.matchExpressions ?? [];
  const values = rule?.values ?? [];
  const inside = pods.filter(
    (pod) =>
      selects(podSelector?.matchLabels ?? {}, pod) &&
      (rule === undefined || values.includes(pod.labels[rule.key] ?? '')),
  );
  if (inside.length < Math.max(1, values.length))
    return [`${nameOf(policy)}: some of the pods that it selects do not exist`];
  const open = ingress.flatMap(({ ports = [] }) => ports.map(({ port }) => port));
  const toOwn = egress.flatMap(({ to = [], ports = [] }) =>
    to.flatMap((peer) => ports.map(({ port }) => ({ port, labels: peer.podSelector?.matchLabels ?? {} }))),
  );
  return [
    ...open
      .filter((port) => !inside.every((pod) => portsOf(pod).includes(port)))
      .map((port = '') => `${nameOf(policy)}: not all of its pods have a port ${port}`),
    ...toOwn
      .filter(({ port, labels }) => !pods.some((pod) => selects(labels, pod) && portsOf(pod).includes(port)))
      .map(({ port = '' }) => `${nameOf(policy)}: it allows egress to port ${port}, where no pod listens`),
  ];
}

function monitorErrors(
  monitor: IServiceMonitor & KubernetesObject,
  objects: readonly KubernetesObject[],
): readonly string[] {
  const wanted = Object.entries(monitor.spec.selector.matchLabels ?? {});
  const services = ofKind<IService>(objects, 'Service').filter(({ metadata }) =>
    wanted.every(([key, value]) => metadata.labels[key] === value),
  );
  if (services.length !== 1) return [`${nameOf(monitor)}: it selects ${services.length} services instead of one`];
  const ports = services[0]?.spec?.ports?.map(({ name }) => name) ?? [];
  return monitor.spec.endpoints
    .filter(({ port }) => !ports.includes(port))
    .map(({ port = '' }) => `${nameOf(monitor)}: the service has no port ${port}`);
}

function ingressErrors(ingress: IIngress & KubernetesObject, objects: readonly KubernetesObject[]): readonly string[] {
  const backends = (ingress.spec?.rules ?? []).flatMap(
    ({ http }) => http?.paths.map(({ backend }) => backend.service) ?? [],
  );
  const exists = (backend: (typeof backends)[number]): boolean =>
    ofKind<IService>(objects, 'Service').some(
      ({ metadata, spec }) =>
        metadata.name === backend?.name && spec?.ports?.some(({ name }) => name === backend.port?.name) === true,
    );
  return backends
    .filter((backend) => !exists(backend))
    .map((backend) => `${nameOf(ingress)}: there is no ${backend?.name ?? ''}`);
}

/**
 * Checks that everything a pod mounts exists. If the chart includes the provisioning Job, each mounted Secret must be
 * one that the Job creates. If it does not, the operator creates the Secrets manually, so they are not checked.
 */
function mountErrors({ owner, spec }: PodTemplate, objects: readonly KubernetesObject[]): readonly string[] {
  const roles = ofKind<IRole>(objects, 'Role').flatMap(({ rules }) => rules ?? []);
  const made = roles.flatMap(({ resourceNames = [] }) => resourceNames);
  const has = (kind: string, name = ''): boolean =>
    objects.some((object) => object.kind === kind && object.metadata.name === name);
  const volumes = spec.volumes ?? [];
  const secrets = volumes.flatMap(({ secret, projected }) => [
    secret?.secretName,
    ...(projected?.sources ?? []).map((source) => source.secret?.name),
  ]);
  // The Job for the tokens has the name of its Secret.
  const named = secrets.filter((name): name is string => name !== undefined && !has('Job', name));
  const configMaps = volumes
    .flatMap(({ projected }) => projected?.sources ?? [])
    .flatMap(({ configMap }) => configMap ?? []);
  const lacking = [
    ...configMaps.map(({ name = '' }) => name).filter((name) => !has('ConfigMap', name)),
    ...volumes
      .filter(({ persistentVolumeClaim: claim }) => claim && !has('PersistentVolumeClaim', claim.claimName))
      .map(({ name }) => name),
    ...(has('ServiceAccount', spec.serviceAccountName) ? [] : [`account ${spec.serviceAccountName ?? ''}`]),
    // The operator manually creates the Secrets of members that join later.
    ...(made.length === 0 ? [] : named.filter((name) => !made.includes(name) && !/-node-\d+$/.test(name))),
  ];
  return lacking.map((name) => `${owner}: the chart does not create ${name}`);
}

/** Checks that each host in NATS_URL that has no dot is a Service of this release. */
function brokerErrors(pod: PodTemplate, objects: readonly KubernetesObject[]): readonly string[] {
  const urls = containersOf(pod).flatMap(({ env = [] }) =>
    env
      .filter(({ name }) => name === 'NATS_URL')
      .flatMap(({ value = '' }) => value.split(',').map((url) => new URL(url))),
  );
  const services = ofKind<IService>(objects, 'Service');
  const exists = ({ hostname, port }: URL): boolean =>
    services.some(
      ({ metadata, spec }) =>
        metadata.name === hostname && spec?.ports?.some((open) => String(open.port) === port) === true,
    );
  return urls
    .filter((url) => !url.hostname.includes('.') && !exists(url))
    .map((url) => `${pod.owner}: there is no broker at ${url.host}`);
}
