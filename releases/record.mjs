import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import { until } from '../tools/testing/until.mjs';
import { RELEASES } from './build.mjs';
import { recordAppVersions } from './record/app-versions.mjs';
import { recordAuditedTickets } from './record/audited-tickets.mjs';
import { cleanUp } from './record/clean-up.mjs';
import { recordClients } from './record/clients.mjs';
import { recordEndedAccess } from './record/ended-access.mjs';
import { recordKeyRecord } from './record/key-record.mjs';
import { recordParty } from './record/party.mjs';
import { recordPasskey } from './record/passkey.mjs';
import { recordProxy } from './record/proxy.mjs';
import { ask, end, ReleasedCode, writeExpected } from './record/released-code.mjs';
import { recordState } from './record/state.mjs';

// Run `node releases/record.mjs NAME` at the commit of a release. It writes releases/NAME, which contains a data directory
// with a list of its decisions for each engine. The subdirectory `home` contains a party of another swarm. For a new
// release, the script also replaces releases/offer.json with the release's documented interface.

const HERE = fileURLToPath(new URL('.', import.meta.url));
const ENGINES = ['pbft', 'hotstuff'];
const SWARM = 'released';
const PORTS = ['--port', '21001', '--guards-port', '21021', '--nats-port', '21031'];
/** The values to decide. They cover the JSON types, non-ASCII text, and null. */
const VALUES = [
  { action: 'scale', replicas: 7 },
  'Grüße 你好 🐝',
  [1, 2.5, null, true],
  0,
  null,
  { nested: { deep: [] } },
];

/**
 * Creates a swarm as `concordat up` does, but with a short checkpoint interval. Epochs then end sooner, so the recorded
 * data is smaller.
 */
function createSwarm(code, folder, engine) {
  const genesis = join(folder, 'genesis.json');
  const keys = ['--nodes', '4', '--keys', folder, '--operator-key-out', join(folder, 'operator.json')];
  code.run('setup', 'genesis', '--local', '--swarm', SWARM, '--engine', engine, ...keys, '--out', genesis);
  const table = JSON.parse(readFileSync(genesis, 'utf8'));
  writeFileSync(genesis, `${JSON.stringify({ ...table, checkpoint_interval: 4, window_size: 8 }, null, 2)}\n`);
}

/** The guards' data does not depend on the engine, so it is recorded only once. */
const hasGuards = (engine) => engine === ENGINES[0];

/** Runs a swarm of the release. */
async function startSwarm(code, folder, engine) {
  const more = hasGuards(engine) ? [] : ['--no-guards'];
  const child = code.start(['up', '--json', '--swarm', SWARM, '--data', folder, ...PORTS, ...more], 'pipe');
  const [line] = await Promise.race([once(createInterface({ input: child.stdout }), 'line'), once(child, 'exit')]);
  if (child.exitCode !== null) throw new Error('the swarm did not start');
  const { nodes, nats_url: nats } = JSON.parse(line);
  return { folder, urls: nodes.map(({ url }) => url), nats, stop: () => end(child) };
}

/**
 * Proposes the values through the members in rotation, so that the recorded data covers each member's request counter.
 * The proposals are sent concurrently so that they share batches, which makes the recorded data smaller.
 */
const propose = (urls) =>
  Promise.all(VALUES.map((value, index) => ask(urls[index % urls.length], '/api/v1/propose?wait=true', { value })));

/** Adds a fifth member, which starts a new epoch and creates checkpoints. */
async function addMember(code, { folder, urls, nats }) {
  const added = code.start(['member', 'add-node', '--data', folder, '--server', urls[0], '--nats', nats]);
  await until('five members are healthy', async () => {
    const { total_nodes: members, healthy_nodes: healthy } = await ask(urls[0], '/api/v1/cluster/status');
    return members === 5 && healthy === 5;
  });
  return added;
}

function saveSnapshot(code, { folder, urls }) {
  const swarm = ['--server', urls[0], '--genesis', join(folder, 'genesis.json')];
  code.run('operator', 'snapshot', 'save', join(folder, 'saved.snapshot'), ...swarm);
}

/** Returns every decision in a member's history, oldest first. */
async function decisionsAt(url) {
  const decisions = [];
  for (let cursor = ''; cursor !== undefined;) {
    const page = await ask(url, `/api/v1/history?limit=100${cursor}`);
    decisions.push(...page.recent_decisions.map(({ proposal_id: id, decided_value: value }) => ({ id, value })));
    cursor = page.next_cursor === null ? undefined : `&cursor=${page.next_cursor}`;
  }
  return decisions.reverse();
}

async function recordSwarm(code, folder, engine) {
  mkdirSync(folder);
  createSwarm(code, folder, engine);
  const swarm = await startSwarm(code, folder, engine);
  try {
    await propose(swarm.urls);
    await recordState(code, swarm);
    for (const record of [recordClients, recordPasskey, recordProxy]) await record(code, swarm);
    for (const record of [recordKeyRecord, recordEndedAccess, recordAppVersions]) await record(code, swarm);
    const fifth = await addMember(code, swarm);
    await propose(swarm.urls);
    writeExpected(join(folder, 'decisions.json'), await decisionsAt(swarm.urls[0]));
    saveSnapshot(code, swarm);
    if (hasGuards(engine)) await recordAuditedTickets(code, folder, 'delivery', ['--swarm', folder]);
    await end(fifth);
  } finally {
    await swarm.stop();
  }
}

async function record(release, base, engine) {
  const folder = join(base, engine);
  await recordSwarm(new ReleasedCode(release, base), folder, engine);
  mkdirSync(join(folder, 'home'));
  await recordParty(new ReleasedCode(release, join(folder, 'home')), engine);
  cleanUp(folder, [base, dirname(HERE)]);
}

/** Writes the description of this checkout's documented interface (its offer) to `file`. */
async function recordOffer(file) {
  const output = spawnSync(process.execPath, [join(HERE, 'offered.mjs')], { encoding: 'utf8', maxBuffer: 2 ** 26 });
  if (output.status !== 0) throw new Error(`the offer could not be extracted from the sources: ${output.stderr}`);
  const text = JSON.stringify(JSON.parse(output.stdout).offer);
  writeFileSync(file, await format(text, { ...(await resolveConfig(file)), parser: 'json' }));
}

const release = RELEASES.find(({ name }) => name === process.argv[2]);
if (release === undefined)
  throw new Error(`specify one of these releases: ${RELEASES.map(({ name }) => name).join(', ')}`);
const kept = join(HERE, release.name);
// The sources may have changed since a release that is recorded again.
if (!existsSync(kept)) await recordOffer(join(HERE, 'offer.json'));
mkdirSync(kept, { recursive: true });
const base = realpathSync(mkdtempSync(join(tmpdir(), 'concordat-release-')));
for (const engine of ENGINES) {
  await record(release, base, engine);
  rmSync(join(kept, engine), { recursive: true, force: true });
  cpSync(join(base, engine), join(kept, engine), { recursive: true });
}
rmSync(base, { recursive: true, force: true });
