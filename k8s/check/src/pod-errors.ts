import { type KubernetesObject } from './objects';
import { containersOf, ofKind, podTemplates, type PodTemplate } from './pods';

type Container = ReturnType<typeof containersOf>[number];

const twice = (names: readonly string[]): readonly string[] =>
  names.filter((name, index) => names.indexOf(name) !== index);

/**
 * Checks each pod template: its volumes exist, its probes use declared ports, its selector matches, and it has minimal
 * privileges.
 */
export function podErrors(objects: readonly KubernetesObject[]): readonly string[] {
  return podTemplates(objects).flatMap((pod) => {
    const errors = [
      ...selectorErrors(pod),
      ...volumeErrors(pod),
      ...privilegeErrors(pod),
      ...containersOf(pod).flatMap((container) => containerErrors(container)),
    ];
    return errors.map((error) => `${pod.owner}: ${error}`);
  });
}

function selectorErrors({ selector = {}, labels }: PodTemplate): readonly string[] {
  return Object.entries(selector)
    .filter(([key, value]) => labels[key] !== value)
    .map(([key]) => `its selector does not match its own pods on the label ${key}`);
}

function volumeErrors(pod: PodTemplate): readonly string[] {
  const volumes = [...(pod.spec.volumes ?? []).map(({ name }) => name), ...pod.claims];
  const mounted = containersOf(pod).flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name));
  return [
    ...mounted.filter((name) => !volumes.includes(name)).map((name) => `there is no volume ${name}`),
    ...volumes.filter((name) => !mounted.includes(name)).map((name) => `no container mounts the volume ${name}`),
    ...twice(volumes).map((name) => `two volumes are called ${name}`),
  ];
}

function privilegeErrors(pod: PodTemplate): readonly string[] {
  const { securityContext: own, automountServiceAccountToken: token } = pod.spec;
  const mayAsk = pod.kind === 'Job';
  return [
    ...(own?.runAsNonRoot === true && own.runAsUser === 10001 ? [] : ['it may run as root']),
    ...(own?.seccompProfile?.type === 'RuntimeDefault' ? [] : ['it has no seccomp profile']),
    ...(token === mayAsk ? [] : [`its service account token is ${token === false ? 'not ' : ''}mounted`]),
  ];
}

function containerErrors(container: Container): readonly string[] {
  const { name, securityContext: own, env = [], volumeMounts = [], ports = [], resources } = container;
  const probes = [container.startupProbe, container.livenessProbe, container.readinessProbe];
  const asked = probes.flatMap((probe) => (probe?.httpGet === undefined ? [] : [probe.httpGet.port]));
  const known = ports.flatMap(({ name: port, containerPort }) => [port, containerPort]);
  const isConfined =
    own?.readOnlyRootFilesystem === true &&
    own.allowPrivilegeEscalation === false &&
    own.capabilities?.drop?.includes('ALL') === true;
  return [
    ...(isConfined ? [] : ['it has more privileges than it needs']),
    ...(resources?.requests?.['memory'] && resources.limits?.['memory'] ? [] : ['it lacks a memory request or limit']),
    ...asked.filter((port) => !known.includes(port)).map((port) => `a probe uses the undeclared port ${port}`),
    ...twice(env.map(({ name: variable }) => variable)).map((variable) => `${variable} is set twice`),
    ...twice(volumeMounts.map(({ mountPath }) => mountPath)).map((path) => `two volumes are mounted at ${path}`),
    ...unknownReferences(env),
  ].map((error) => `${name}: ${error}`);
}

/** Finds `$(NAME)` references that Kubernetes would not expand, because NAME is not defined earlier in the list. */
function unknownReferences(env: NonNullable<Container['env']>): readonly string[] {
  return env.flatMap(({ name, value = '' }, index) => {
    const before = env.slice(0, index).map((variable) => variable.name);
    const named = [...value.matchAll(/\$\((\w+)\)/g)].map(([, other = '']) => other);
    return named
      .filter((other) => !before.includes(other))
      .map((other) => `${name} needs ${other}, which is not set before it`);
  });
}

/**
 * Finds duplicate object names, where the second object would replace the first, and Service names that are too long.
 */
export function nameErrors(objects: readonly KubernetesObject[]): readonly string[] {
  const names = objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  const long = ofKind(objects, 'Service').filter(({ metadata }) => metadata.name.length > 63);
  return [
    ...twice(names).map((name) => `${name} is defined twice`),
    ...long.map(({ metadata }) => `Service ${metadata.name}: the name has more than 63 characters`),
  ];
}
