import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/ensure.mjs';
import { say } from '../compose-drill/commands.mjs';
import { until } from '../testing/until.mjs';
import { CHART, Release } from './release.mjs';

const QUORUM = 3;
const MEMBER = 'app.kubernetes.io/component=member';
const SERVERS = [0, 1, 2].map((index) => `prod-concordat-nats-${index}`);
/** The options of `concordat provision` from the chart's README. */
const PROVISION = [
  ...['--out', 'identities', '--swarm', 'main', '--nats-store', '/data', '--nats-server', ...SERVERS],
  ...['--host', 'prod-concordat', 'prod-concordat.swarms', 'prod-concordat.swarms.svc'],
];

function expect(holds, complaint) {
  if (!holds) throw new Error(complaint);
}

/** Renders the chart with each test values file, and has the API server validate the result strictly. */
async function validate({ kubectl, helm, note }) {
  const folder = join(ROOT, 'k8s/check/values');
  const files = readdirSync(folder);
  await kubectl('create', 'namespace', 'judged');
  for (const name of files) {
    // Disable monitoring, because this cluster does not have the Prometheus Operator's resource types.
    const values = ['--values', join(folder, name), '--set=monitoring.enabled=false'];
    const objects = note('objects.yaml', await helm('template', 'prod', CHART, '--skip-tests', ...values));
    await kubectl('apply', '--namespace=judged', '--dry-run=server', '--validate=strict', '--filename', objects);
  }
  say(`the API server accepts the rendered chart for ${files.length} values files`);
}

const KNOCK = `
  const socket = require('node:net').connect(8002, 'prod-concordat.swarms');
  const end = (code) => () => process.exit(code);
  socket.once('connect', end(0)).once('error', end(1)).setTimeout(3000, end(1));
`;

/** Checks that a pod in another namespace, which no policy allows, cannot reach a member. */
async function keepOut({ kubectl }) {
  const pod = ['--namespace=judged', '--image=concordat/cli:drill', '--restart=Never'];
  await kubectl('run', 'stranger', ...pod, '--command', '--', 'node', '-e', KNOCK);
  await kubectl('wait', 'pod/stranger', '--namespace=judged', '--for=jsonpath={.status.phase}=Failed', '--timeout=30s');
  say('a pod in another namespace cannot reach a member');
}

/** Exports the private keys and removes them from the cluster's Secrets. */
async function takeKeys({ kubectl, concordat, note, members }) {
  const list = await kubectl('get', 'secret', '--selector', `concordat/identities=${members}`, '--output=json');
  await concordat('secrets', 'take', note('secrets.json', list), '--out', 'identities');
  await kubectl('delete', 'secret', `${members}-operator`, `${members}-authority`);
  const patch = '[{"op":"remove","path":"/data/key.json"}]';
  for (const index of [0, 1, 2, 3])
    await kubectl('patch', 'secret', `${members}-node-${index}`, '--type=json', `--patch=${patch}`);
  say('took the keys out of the Secrets');
}

/**
 * Runs an operation while clients propose, and prints their results. Throws if a decided value is lost or duplicated.
 */
async function underLoad(release, act) {
  const stopClients = await release.load();
  const done = await act(release);
  const { decided, slowestMs, lost, twice } = await stopClients();
  expect(lost === 0 && twice === 0, `of ${decided} decided values, ${lost} are lost and ${twice} are duplicated`);
  say(`${done}. Meanwhile ${decided} values were decided, each once; the slowest took ${slowestMs} ms`);
}

const isReady = ({ kubectl }, pod) =>
  until(`${pod}, ready`, () => kubectl('wait', '--for=condition=Ready', `pod/${pod}`, '--timeout=60s'), 120_000);

const rolledOut = ({ kubectl, members }) => kubectl('rollout', 'status', `statefulset/${members}`, '--timeout=5m');

async function killMember(release) {
  await release.kubectl('delete', 'pod', `${release.members}-0`, '--grace-period=0', '--force');
  await isReady(release, `${release.members}-0`);
  return 'killed the pod of a member, which came back and votes';
}

async function update(release) {
  const { kubectl, helm } = release;
  const fewestReady = release.watchReady();
  const change = ['--reuse-values', '--set-string=members.settings.LOG_LEVEL=warn'];
  await helm('upgrade', 'prod', CHART, ...change, '--wait', '--timeout=5m');
  await rolledOut(release);
  const fewest = fewestReady();
  expect(fewest >= QUORUM, `for a while only ${fewest} members were ready`);
  const { items } = JSON.parse(await kubectl('get', 'pods', '--selector', MEMBER, '--output=json'));
  const startedAt = ({ metadata }) => Date.parse(metadata.creationTimestamp);
  const order = items.sort((a, b) => startedAt(a) - startedAt(b)).map(({ metadata }) => metadata.name.slice(-1));
  expect(order.join() === '3,2,1,0', `members were updated in the order ${order.join()}`);
  return `updated members ${order.join(', ')}, one after the other; ${fewest} of 4 were ready at any time`;
}

/** Evicts pods, as Kubernetes does when it drains a node. */
async function evict(release) {
  const { kubectl, members, note } = release;
  const eviction = (name) => {
    const object = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace: 'swarms' } };
    const path = `/api/v1/namespaces/swarms/pods/${name}/eviction`;
    return kubectl('create', '--raw', path, '--filename', note('eviction.json', JSON.stringify(object)));
  };
  await eviction(`${members}-1`);
  const refused = await eviction(`${members}-2`).then(
    () => 'it was allowed',
    (error) => error.message,
  );
  expect(refused.includes('disruption budget'), `a second eviction: ${refused}`);
  await kubectl('wait', '--for=delete', `pod/${members}-1`, '--timeout=90s');
  await isReady(release, `${members}-1`);
  return 'evicted a member; the disruption budget rejected a second, concurrent eviction';
}

/** Adds a fifth member, as the chart's README describes. */
async function grow(release) {
  const { kubectl, helm, concordat, note, members, url } = release;
  await concordat('provision', ...PROVISION, '--join', 'node-4');
  const only = ['--only', 'node-4', ...SERVERS];
  const secrets = await concordat('secrets', 'print', '--from', 'identities', '--prefix', members, ...only);
  await kubectl('apply', '--filename', note('joining.json', secrets));
  await kubectl('rollout', 'restart', `statefulset/${members}-nats`);
  await kubectl('rollout', 'status', `statefulset/${members}-nats`, '--timeout=5m');
  await helm('upgrade', 'prod', CHART, '--reuse-values', '--set=members.replicas=5');
  const identityOptions = ['--genesis', 'identities/operator/genesis.json', '--key', 'identities/node-4/key.json'];
  await until('joining', () => concordat('join', '--node-id', 'node-4', ...identityOptions, '--server', url));
  await rolledOut(release);
  return 'node-4 joined, after all broker servers were configured for it';
}

/** Uninstalls, and installs again. */
async function reinstall({ kubectl, helm, install }) {
  await helm('uninstall', 'prod', '--wait');
  await kubectl('wait', '--for=delete', 'pod', '--all', '--timeout=2m');
  await install('--set=identities.provision=false', '--set=members.replicas=5');
  say('uninstalled, and installed again');
}

/**
 * Performs the operator tasks on the cluster. Rejects at the first result that differs from the chart's README.
 *
 * @param {string} folder
 * @param {NodeJS.ProcessEnv} env
 */
export async function operate(folder, env) {
  const release = new Release(folder, env);
  const test = async () => {
    const output = await release.helm('test', 'prod', '--logs');
    expect(output.includes('The certificate is valid'), output);
    say('helm test: a value was decided, and its certificate is valid');
  };
  await validate(release);
  await release.install();
  say('helm install --wait');
  await test();
  await keepOut(release);
  await takeKeys(release);
  for (const act of [killMember, update, evict, grow]) await underLoad(release, act);
  await reinstall(release);
  await test();
}
