import { spawn } from 'node:child_process';
import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { CHART, renderChart } from './objects';

/** A StatefulSet as the Kubernetes API returns it. The API normalizes a request for 10240Mi to 10Gi. */
const installed = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: {
    name: 'prod-concordat',
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    annotations: { 'meta.helm.sh/release-name': 'prod', 'meta.helm.sh/release-namespace': 'swarms' },
  },
  spec: {
    replicas: 4,
    volumeClaimTemplates: [
      {
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOncePod'], resources: { requests: { storage: '10240Mi' } } },
      },
    ],
  },
};

/**
 * Returns a fake cluster's responses to Helm's queries before rendering: the supported object kinds, and the
 * `installed` StatefulSet.
 */
function answers(): Readonly<Record<string, unknown>> {
  const { objects } = renderChart();
  const versions = [...new Set(objects.map(({ apiVersion }) => apiVersion))];
  const groups = versions.flatMap((groupVersion) => {
    const [name = '', version] = groupVersion.split('/');
    const only = { groupVersion, version };
    return version === undefined ? [] : [{ name, versions: [only], preferredVersion: only }];
  });
  const kinds = versions.map((groupVersion) => {
    const there = new Set(objects.filter(({ apiVersion }) => apiVersion === groupVersion).map(({ kind }) => kind));
    const resources = [...there].map((kind) => ({ kind, name: `${kind.toLowerCase()}s`, namespaced: true, verbs: [] }));
    const path = groupVersion.includes('/') ? `/apis/${groupVersion}` : `/api/${groupVersion}`;
    return [path, { kind: 'APIResourceList', groupVersion, resources }] as const;
  });
  return {
    ...Object.fromEntries(kinds),
    '/version': { major: '1', minor: '30', gitVersion: 'v1.30.0' },
    '/api': { kind: 'APIVersions', versions: ['v1'] },
    '/apis': { kind: 'APIGroupList', groups },
    '/apis/apps/v1/namespaces/swarms/statefulsets/prod-concordat': installed,
  };
}

describe('a Helm upgrade with existing volume claims', () => {
  let cluster: Server;
  beforeAll(async () => {
    const known = answers();
    cluster = createServer((request, response) => {
      const answer = known[request.url?.split('?')[0] ?? ''];
      response.writeHead(answer === undefined ? 404 : 200, { 'content-type': 'application/json' });
      response.end(JSON.stringify(answer ?? { kind: 'Status', status: 'Failure', reason: 'NotFound', code: 404 }));
    });
    await new Promise<void>((resolve) => cluster.listen(0, '127.0.0.1', resolve));
  });
  afterAll(() => cluster.close());

  async function upgrade(...values: readonly string[]): Promise<{ readonly code: unknown; readonly says: string }> {
    const { port } = cluster.address() as AddressInfo;
    const asked = ['--dry-run=server', '--disable-openapi-validation', '--kube-apiserver', `http://127.0.0.1:${port}`];
    const args = ['template', 'prod', CHART, '--namespace', 'swarms', ...asked];
    const helm = spawn(process.env['HELM_BIN'] ?? '', [...args, ...values.flatMap((value) => ['--set', value])], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { ...process.env, KUBECONFIG: '/dev/null' },
    });
    const ended = new Promise((resolve) => helm.once('exit', resolve));
    return { says: await text(helm.stderr), code: await ended };
  }

  it('succeeds if the claims are unchanged, even if their size is in another unit', async () => {
    expect(await upgrade()).toEqual({ code: 0, says: '' });
  });

  it.each([
    ['members.storage.size=20Gi', '(10240Mi ReadWriteOncePod), but the values specify (20Gi ReadWriteOncePod)'],
    ['members.storage.className=fast', 'the values specify (10Gi fast ReadWriteOncePod)'],
    ['storageAccessMode=ReadWriteOnce', 'the values specify (10Gi ReadWriteOnce)'],
  ])(
    'fails if a storage setting differs from the claims, and prints the kubectl commands to update them (setting: %s)',
    async (value, says) => {
      const refused = await upgrade(value);
      expect(refused.code).toBe(1);
      expect(refused.says).toContain(says);
      expect(refused.says).toContain('for n in 0 1 2 3; do kubectl -n swarms patch pvc data-prod-concordat-$n');
      expect(refused.says).toContain('kubectl -n swarms delete statefulset prod-concordat --cascade=orphan');
    },
  );
});
