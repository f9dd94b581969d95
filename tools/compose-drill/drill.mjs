// node tools/compose-drill/drill.mjs [--local-images] [--keep]
//
// Starts docker-compose.yml on a real Docker engine, decides values through its NATS cluster, kills a NATS server and a
// member, runs the dashboards' queries against Prometheus, and shuts everything down. --local-images builds the base
// images locally and omits Grafana, for machines without access to an image registry. --keep leaves the cluster
// running.
import { parseArgs } from 'node:util';
import { ensurePrometheus, withSetupErrors } from '../../scripts/ensure.mjs';
import { until } from '../testing/until.mjs';
import { makeBaseImages } from './base-images.mjs';
import { run, say } from './commands.mjs';
import { panelsWithoutData } from './dashboards.mjs';
import { openEngine } from './engine.mjs';

const MEMBERS = ['node-0', 'node-1', 'node-2', 'node-3'];
const portOf = (member) => 8_002 + MEMBERS.indexOf(member);
const PROJECT = ['compose', '--project-name', 'concordat-drill'];
/** A separate loopback address, so that the drill's ports do not conflict with a cluster that is already running. */
const ADDRESS = '127.0.0.9';

async function ask(url, init) {
  const answer = await fetch(url, { signal: AbortSignal.timeout(5_000), ...init });
  const body = await answer.json();
  if (!answer.ok) throw new Error(`${url} responded with ${answer.status}: ${JSON.stringify(body)}`);
  return body;
}

/** Proposes a value through one member, and resolves with the response once the value is decided. */
async function propose(member, value) {
  const answer = await ask(`http://${ADDRESS}:${portOf(member)}/api/v1/propose?wait=true`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ value }),
  });
  if (answer.status !== 'decided') throw new Error(`not decided: ${JSON.stringify(answer)}`);
  return answer;
}

/** Decides a value and prints the result. Resolves with the proposal id. */
async function decide(member, value) {
  const started = performance.now();
  const answer = await propose(member, value);
  say(
    `decided ${JSON.stringify(value)} through ${member}: ${answer.proposal_id}, ${Math.round(performance.now() - started)} ms`,
  );
  return answer.proposal_id;
}

/** Waits until each of the members reports all these proposals as decided. */
async function reportedByAll(members, ids) {
  for (const member of members)
    for (const id of ids)
      await until(`${id} at ${member}`, async () => {
        const { status } = await ask(`http://${ADDRESS}:${portOf(member)}/api/v1/consensus/${id}`);
        if (status !== 'decided') throw new Error(`the status is ${status}`);
        return true;
      });
  say(`${members.join(', ')} report all ${ids.length} decisions`);
}

async function drill(env, services) {
  const compose = (...args) => run('docker', [...PROJECT, ...args], { env });
  await compose('up', '--wait', '--wait-timeout', '180', ...services);
  say('docker compose up --wait: healthy');
  const ids = [await decide('node-0', { step: 'all are there' })];

  await compose('kill', 'nats-1');
  say('killed nats-1, one of three NATS servers');
  ids.push(await until('a decision without nats-1', () => decide('node-1', { step: 'a NATS server is gone' })));

  const { node_statuses: statuses } = await ask(`http://${ADDRESS}:${portOf('node-0')}/api/v1/cluster/status`);
  const { node_id: leader } = statuses.find(({ is_leader: leads }) => leads);
  const others = MEMBERS.filter((member) => member !== leader);
  await compose('kill', leader);
  say(`killed ${leader}, the leader`);
  ids.push(await until('a decision without the leader', () => decide(others[0], { step: 'the leader is gone' })));
  await reportedByAll(others, ids);

  await compose('up', '--wait', '--wait-timeout', '180', ...services);
  say('docker compose up --wait: both are back, healthy');
  ids.push(await decide(leader, { step: 'both are back' }));
  await reportedByAll(MEMBERS, ids);

  const panels = await until(
    'data for every panel of the dashboards',
    async () => {
      // Rate queries need activity between two scrapes.
      for (const member of MEMBERS) await propose(member, { step: 'the dashboards are looked at' });
      const { asked, empty } = await panelsWithoutData(`http://${ADDRESS}:9090`);
      if (empty.length > 0) throw new Error(`no data: ${empty.join('; ')}`);
      return asked;
    },
    90_000,
  );
  say(`Prometheus has data for all ${panels} queries of the dashboards`);
}

async function main() {
  const { values } = parseArgs({ options: { 'local-images': { type: 'boolean' }, keep: { type: 'boolean' } } });
  const engine = await openEngine();
  const compose = (...args) => run('docker', [...PROJECT, ...args], { env: engine.env });
  engine.env.ADDRESS = ADDRESS;
  say(`Docker engine ${await run('docker', ['version', '--format', '{{.Server.Version}}'], { env: engine.env })}`);
  try {
    if (values['local-images']) {
      Object.assign(engine.env, await makeBaseImages(engine.env, ensurePrometheus().prometheus));
      say('built the base images: Node.js, nats-server, Prometheus. Grafana is omitted');
    }
    await compose('build');
    say('built six images');
    const all = (await compose('config', '--services')).split('\n');
    const services = all.filter((name) => name !== 'provision' && !(values['local-images'] && name === 'grafana'));
    await drill(engine.env, services);
  } catch (error) {
    process.stdout.write(`${await compose('logs', '--tail', '15').catch(() => 'no logs')}\n`);
    throw error;
  } finally {
    if (!values.keep) {
      await compose('down', '--volumes', '--timeout', '10');
      await engine.stop();
      say('taken down');
    }
  }
}

await withSetupErrors(main);
