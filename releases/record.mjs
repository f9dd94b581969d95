import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import { ensureNatsServer } from '../scripts/ensure.mjs';
import { until } from '../tools/testing/until.mjs';
import { buildRelease, RELEASES } from './build.mjs';
import { recordState } from './record-state.mjs';

// Run `node releases/record.mjs NAME` at the commit of a release. It writes releases/NAME, which contains the release's
// public interface and, for each engine, a data directory with a list of its decisions.

const HERE = fileURLToPath(new URL('.', import.meta.url));
const ENGINES = ['pbft', 'hotstuff'];
const SWARM = 'released';
/** The values to decide. They cover the JSON types, non-ASCII text, and null. */
const VALUES = [
  { action: 'scale', replicas: 7 },
  'Grüße 你好 🐝',
  [1, 2.5, null, true],
  0,
  null,
  { nested: { deep: [] } },
];

const env = { ...process.env, NATS_SERVER_BIN: ensureNatsServer() };

/**
 * Creates a swarm as `concordat up` does, but with a short checkpoint interval. Epochs then end sooner, so the recorded
 * data is smaller.
 */
function createSwarm(cli, folder, engine) {
  const genesis = join(folder, 'genesis.json');
  const keys = ['--nodes', '4', '--keys', folder, '--operator-key-out', join(folder, 'operator.json')];
  const args = ['genesis', '--local', '--swarm', SWARM, '--protocol', engine, ...keys, '--out', genesis];
  if (spawnSync(process.execPath, [cli, ...args], { stdio: 'inherit' }).status !== 0)
    throw new Error('the genesis could not be created');
  const table = JSON.parse(readFileSync(genesis, 'utf8'));
  writeFileSync(genesis, `${JSON.stringify({ ...table, checkpoint_interval: 4, window_size: 8 }, null, 2)}\n`);
}

/** Runs a swarm of the release on free ports. */
async function startSwarm(cli, folder, engine) {
  const port = 15_000 + Math.floor(Math.random() * 10_000);
  const places = ['--data', folder, '--port', String(port), '--guards-port', String(port + 20)];
  // The guards' data does not depend on the engine, so record it only once.
  const more = engine === ENGINES[0] ? [] : ['--no-guards'];
  const run = (args, stdout) => spawn(process.execPath, [cli, ...args], { stdio: ['ignore', stdout, 'inherit'], env });
  const child = run(['up', '--json', '--swarm', SWARM, ...places, ...more], 'pipe');
  const [line] = await Promise.race([once(createInterface({ input: child.stdout }), 'line'), once(child, 'exit')]);
  if (child.exitCode !== null) throw new Error('the swarm did not start');
  const { nodes, nats_url: nats } = JSON.parse(line);
  return { urls: nodes.map(({ url }) => url), nats, run: (...args) => run(args, 'inherit'), stop: () => end(child) };
}

async function end(child) {
  const ended = once(child, 'exit');
  child.kill('SIGTERM');
  await ended;
}

async function ask(url, path, body) {
  const init = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const answer = await fetch(`${url}${path}`, init);
  const output = await answer.json();
  if (!answer.ok) throw new Error(`${path}: ${JSON.stringify(output)}`);
  return output;
}

/**
 * Proposes the values through the members in rotation, so that the recorded data covers each member's request counter.
 * The proposals are sent concurrently so that they share batches, which makes the recorded data smaller.
 */
const propose = (urls) =>
  Promise.all(VALUES.map((value, index) => ask(urls[index % urls.length], '/api/v1/propose?wait=true', { value })));

/** Adds a fifth member, which starts a new epoch and creates checkpoints. */
async function addMember({ urls, nats, run }, folder) {
  const added = run('add-node', '--data', folder, '--server', urls[0], '--nats', nats);
  await until('five members are healthy', async () => {
    const { total_nodes: members, healthy_nodes: healthy } = await ask(urls[0], '/api/v1/cluster/status');
    return members === 5 && healthy === 5;
  });
  return added;
}

async function saveSnapshot({ urls, run }, folder) {
  const swarm = ['--server', urls[0], '--genesis', join(folder, 'genesis.json')];
  const [code] = await once(run('snapshot', 'save', join(folder, 'saved.snapshot'), ...swarm), 'exit');
  if (code !== 0) throw new Error('the snapshot could not be saved');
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

/** Deletes the diagnostic logs of the processes and of LevelDB, which are not part of the stored data. */
function deleteLogs(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true }))
    if (
      entry.isFile() &&
      (entry.name === 'LOG' ||
        /^(node-\d+|member|nats.*|validator|orchestrator|security-monitor|memory-logger)\.log$/.test(entry.name))
    )
      rmSync(join(entry.parentPath, entry.name));
}

async function record(release, folder, engine) {
  const checkout = buildRelease(release);
  const cli = join(checkout, 'dist/apps/cli/main.cjs');
  mkdirSync(folder);
  createSwarm(cli, folder, engine);
  const swarm = await startSwarm(cli, folder, engine);
  try {
    await propose(swarm.urls);
    if (release.protocol >= 2) await recordState(checkout, folder, swarm.urls);
    const fifth = await addMember(swarm, folder);
    await propose(swarm.urls);
    writeFileSync(join(folder, 'decisions.json'), `${JSON.stringify(await decisionsAt(swarm.urls[0]), null, 1)}\n`);
    if (release.protocol >= 3) await saveSnapshot(swarm, folder);
    await end(fifth);
  } finally {
    await swarm.stop();
  }
  deleteLogs(folder);
}

/**
 * Writes the description of the release's public interface (its offer) to `file`, unless the file exists. An existing
 * file is kept, because the sources may have changed since the release.
 */
async function recordOffer(file) {
  if (existsSync(file)) return;
  const output = spawnSync(process.execPath, [join(HERE, 'offered.mjs')], { encoding: 'utf8', maxBuffer: 2 ** 26 });
  if (output.status !== 0) throw new Error(`the offer could not be extracted from the sources: ${output.stderr}`);
  const text = JSON.stringify(JSON.parse(output.stdout).offer);
  writeFileSync(file, await format(text, { ...(await resolveConfig(file)), parser: 'json' }));
}

const release = RELEASES.find(({ name }) => name === process.argv[2]);
if (release === undefined)
  throw new Error(`specify one of these releases: ${RELEASES.map(({ name }) => name).join(', ')}`);
const kept = join(HERE, release.name);
mkdirSync(kept, { recursive: true });
await recordOffer(join(kept, 'offer.json'));
const base = mkdtempSync(join(tmpdir(), 'concordat-release-'));
for (const engine of ENGINES) {
  await record(release, join(base, engine), engine);
  rmSync(join(kept, engine), { recursive: true, force: true });
  cpSync(join(base, engine), join(kept, engine), { recursive: true });
}
rmSync(base, { recursive: true, force: true });
