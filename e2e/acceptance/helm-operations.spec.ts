import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { ROOT, VERSION } from '../installed/empty-folder';
import { installed } from './acceptance';
import { Helm } from './deployments/helm';
import { underLoad } from './load';
import { healthyMembers } from './members';

// These tasks exist only on Kubernetes. Each test continues where the previous one ended.

const helm = new Helm('operations');
const { namespace, terminal } = helm;
const UPGRADE = `helm upgrade prod k8s/concordat -n ${namespace} --reuse-values`;
const TEST = `helm test prod -n ${namespace} --logs`;
const MEMBERS = '-l app.kubernetes.io/component=member';

const rolledOut = () => helm.kubectl('rollout status statefulset/prod-concordat --timeout=10m');

installed(helm);

it.each(readdirSync(join(ROOT, 'k8s/check/values')))('the API server accepts the chart with %s', async (values) => {
  // This cluster does not have the Prometheus Operator's resource types.
  const render = `helm template prod k8s/concordat -f k8s/check/values/${values} --set monitoring.enabled=false --skip-tests`;
  const accepted = await terminal.run(`${render} | kubectl apply --dry-run=server --validate=strict -f -`);
  expect(accepted).toContain('statefulset.apps/prod-concordat created');
});

it('keeps no signing key of a member or operator in the cluster', async () => {
  const secrets = await helm.kubectl('get secrets -o json');
  const isStored = async (file: string) => secrets.includes(await terminal.run(`base64 -w0 identities/${file}`));
  const files = ['node-0/nats.nk', 'node-0/key.json', 'operator/operator.json', 'authority/ca-key.pem'];
  expect(await Promise.all(files.map(isStored))).toEqual([true, false, false, false]);
});

it("changes the pods' user id, one member at a time", async () => {
  // Like a Secret of release 0.3.0, these lack the subjects of applications. The next test needs them.
  await terminal.run("sed -i '/api.state.app/d' identities/*/nats-server.conf", helm.guide('Keys').split('\n').at(-1)!);
  const ready = terminal.start(
    `kubectl -n ${namespace} get statefulset prod-concordat --watch -o 'jsonpath={.status.readyReplicas}{"\\n"}'`,
  );
  const ids = ['runAsUser', 'runAsGroup', 'fsGroup'].map((name) => `podSecurityContext.${name}=1000680000`).join();
  await underLoad(helm, () => terminal.run(`${UPGRADE} --set ${ids} --wait --timeout 10m`));
  await ready.stop();
  expect(new Set(ready.out.trim().split('\n'))).toEqual(new Set(['3', '4']));
  const byAge = await helm.kubectl(`get pods ${MEMBERS} --sort-by=.metadata.creationTimestamp -o name`);
  expect(byAge.match(/\d$/gm)).toEqual(['3', '2', '1', '0']);
  expect(await helm.kubectl('exec prod-concordat-0 -- id -u')).toBe('1000680000');
});

it("serves a pod with the client's Secret over NATS, with this release's permissions", async () => {
  const manifest = helm
    .guide('Admit an agent', 'yaml')
    .replace('secretName: payer', 'secretName: prod-concordat-client')
    .replace(/( +)image: .*/, `$1image: concordat/cli:${VERSION}\n$1command: [sleep, infinity]`);
  terminal.write('payer.yaml', manifest);
  await terminal.run(helm.guide('Admit an agent').split('\n').at(-1)!);
  const response = await terminal.run(
    `${helm.inAgent} node /concordat/app/main.cjs lab req bft.main.api.state.apps {}`,
  );
  expect(JSON.parse(response)).toMatchObject({ apps: [] });
  await helm.kubectl('delete -f payer.yaml');
});

it('permits one eviction at a time', async () => {
  const evict = (name: string) => {
    terminal.write('eviction.json', { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    return helm.kubectl(`create --raw /api/v1/namespaces/${namespace}/pods/${name}/eviction -f eviction.json`);
  };
  const uid = () => helm.kubectl('get pod prod-concordat-1 -o jsonpath={.metadata.uid}');
  const evicted = await uid();
  await underLoad(helm, async () => {
    await evict('prod-concordat-1');
    await expect(evict('prod-concordat-2')).rejects.toThrow('disruption budget');
    await until('a new pod', async () => (await uid()) !== evicted);
    await rolledOut();
  });
});

it('adds a member', async () => {
  await helm.reconnect();
  await underLoad(helm, async () => {
    await helm.follow(helm.guide('Add a member'));
    await rolledOut();
  });
  await helm.reconnect();
  expect(await healthyMembers(helm)).toHaveLength(5);
});

it("tries an agent's rights from its pod", async () => {
  await helm.admitAgent();
  await helm.change('state namespace jobs/ --writer node-0/payer');
  expect((await helm.follow(helm.guide("Try the agent's rights"))).trim()).toBe('open');
});

it('says in `helm test` which members are missing', async () => {
  await terminal.run(
    `helm get values prod -n ${namespace} -o yaml > reinstall.yaml`,
    `${UPGRADE} --set api.testWaitSeconds=1`,
  );
  await helm.kubectl('scale statefulset/prod-concordat --replicas=2');
  await helm.kubectl('wait --for=delete pod/prod-concordat-{2,3,4} --timeout=2m');
  await expect(terminal.run(TEST)).rejects.toThrow(/node-0: .*quorum[^]*node-3: no response/);
});

it('runs the provisioning Job again without the offline keys, and waits for a quorum in `helm test`', async () => {
  const secrets = () => helm.kubectl('get secrets -l concordat/identities -o json');
  const before = await secrets();
  await terminal.run(
    `helm uninstall prod -n ${namespace} --wait --cascade foreground`,
    `helm install prod k8s/concordat -n ${namespace} -f reinstall.yaml`,
  );
  expect(await terminal.run(TEST)).toContain('The certificate is valid');
  expect((await secrets()) === before).toBe(true);
});

it('says in `helm test` that its token is missing', async () => {
  await terminal.run(`${UPGRADE} --set api.testTokenSecret=absent`);
  await expect(terminal.run(TEST)).rejects.toThrow('Set api.testTokenSecret');
});

it("removes the swarm's keys and volumes, and keeps the agent's", async () => {
  await helm.follow(helm.guide('Uninstall'));
  const left = await helm.kubectl('get secrets,pvc -o name');
  expect(left).not.toContain('prod-concordat');
  expect(left).toContain('state-payer-0');
});
