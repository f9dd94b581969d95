import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parse } from 'yaml';
import { type KubernetesObject, renderChart } from './objects';

// e2e/src/runbook.spec.ts runs all other lines of these pages. The lines here need a Docker engine or a cluster, so this
// suite checks that each has a known form, and that the objects, ports and paths that it names exist.

const read = (path: string): string => readFileSync(resolve(__dirname, '../../..', path), 'utf8');
const pages = read('docs/operating/alerts.md') + read('docs/operating/backup.md');
const lines = [...pages.matchAll(/(?:^ *|`)((?:docker|kubectl) [^#`\n]*)/gm)].map(([, line = '']) => line.trim());

const { services } = parse(read('docker-compose.yml'), { merge: true }) as {
  readonly services: Readonly<Record<string, { readonly volumes?: readonly string[] }>>;
};
const { objects } = renderChart();

/** Returns the Deployment with this name, or the StatefulSet that has a pod with this name. */
function workloadOf(reference: string): KubernetesObject | undefined {
  return objects.find(({ kind, metadata: { name }, spec }) => {
    if (kind !== 'StatefulSet') return kind === 'Deployment' && reference === `deployment/${name}`;
    const pods = Array.from(
      { length: (spec as { readonly replicas: number }).replicas },
      (_, index) => `${name}-${index}`,
    );
    return pods.includes(reference.replace(/^pod\//, ''));
  });
}

const FORMS: readonly (readonly [form: RegExp, exists: (...names: string[]) => boolean])[] = [
  [/^docker compose ps --all$/, () => Object.keys(services).length > 0],
  [/^docker compose (?:logs --tail \d+|restart) (\S+)$/, (service) => service in services],
  [
    /^docker compose cp (\S+):(\S+) \.$/,
    (service, path) => services[service]?.volumes?.some((volume) => volume.endsWith(`:${path}`)) === true,
  ],
  [/^kubectl -n swarms get pods$/, () => objects.some(({ kind }) => kind === 'StatefulSet')],
  [/^kubectl -n swarms (?:logs --tail \d+|delete pod) (\S+)$/, (pod) => workloadOf(pod) !== undefined],
  [
    /^kubectl -n swarms port-forward (\S+) (?:\d+:)?(\d+) &$/,
    (reference, port) => new RegExp(`"containerPort":${port}\\b`).test(JSON.stringify(workloadOf(reference) ?? {})),
  ],
];

it.each(lines)('the runbook command `%s` refers to objects in the chart or the compose file', (line) => {
  const results = FORMS.flatMap(([form, exists]) => {
    const names = form.exec(line)?.slice(1);
    return names === undefined ? [] : exists(...names);
  });
  expect(results).toEqual([true]);
});
