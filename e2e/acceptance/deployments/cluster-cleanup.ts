import { mkdirSync, rmSync } from 'node:fs';
import type { Terminal } from '../terminal';

interface Volume {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly local: { readonly path: string }; readonly claimRef?: { readonly namespace: string } };
}

/** Empties the volumes that a deleted namespace has claimed, and makes them available again. */
async function freeVolumes(terminal: Terminal, namespace: string): Promise<void> {
  const { items } = JSON.parse(await terminal.run('kubectl get pv -o json')) as { items: Volume[] };
  const volumes = items.filter(({ spec }) => spec.claimRef?.namespace === namespace);
  if (volumes.length === 0) return;
  for (const { spec } of volumes) {
    rmSync(spec.local.path, { recursive: true });
    mkdirSync(spec.local.path);
  }
  const names = volumes.map(({ metadata }) => metadata.name).join(' ');
  await terminal.run(`kubectl patch pv ${names} -p '{"spec":{"claimRef":null}}'`);
}

/** Deletes a namespace, if it exists, with its pods and their data. The suites share one cluster. */
export async function removeNamespace(terminal: Terminal, namespace: string): Promise<void> {
  // If a deleted namespace still has pods, Kubernetes looks at it again only after half of their grace period.
  await terminal.run(
    `kubectl -n ${namespace} delete statefulsets,deployments,replicasets,jobs --all`,
    `kubectl -n ${namespace} delete pods --all --now --timeout=3m`,
    `kubectl -n ${namespace} delete pvc --all --timeout=3m`,
    `kubectl delete namespace ${namespace} --ignore-not-found --timeout=3m`,
  );
  await freeVolumes(terminal, namespace);
}

/** Fails if a pod, an Ingress or a claimed volume remains in the cluster, or if its node accepts no pods. */
export async function expectEmptyCluster(terminal: Terminal): Promise<void> {
  const leftovers = await terminal.run(
    'kubectl get pods,ingresses --all-namespaces -o name',
    "kubectl get pv -o 'jsonpath={.items[?(@.spec.claimRef)].metadata.name}'",
    'kubectl get nodes --field-selector spec.unschedulable=true -o name',
  );
  expect(leftovers).toBe('');
}
