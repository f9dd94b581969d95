import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import { signatureSuite } from '@concordat/crypto';
import { connectBus, startNatsServer } from '@concordat/nats';
import { genesisToJson, subjectsOf } from '@concordat/protocol';
import { freePort } from '../../../e2e/src/testing/free-port';
import { natsServerBinary, ROOT } from '../../../e2e/src/testing/swarm';
import { Swarm } from './swarm.mjs';

const WARM_UP = 300;
const FLOOD = 60_000;
/**
 * The view used for the flood of votes. Member 0 leads this view in swarms of both four and ten members. The latency
 * measurements do not use this view.
 */
const FLOOD_VIEW = 20;
const VALIDATOR = join(ROOT, 'dist/apps/validator/main.cjs');

const suite = signatureSuite('ed25519');
const subjects = subjectsOf('bench');
const json = (value) => new Uint8Array(Buffer.from(JSON.stringify(value)));
const digest = () => randomBytes(32).toString('hex');

function verificationsPerSecond() {
  const { publicKey, privateKey } = suite.generate();
  const message = new Uint8Array(145);
  const signature = suite.sign(privateKey, message);
  const startMs = performance.now();
  let done = 0;
  for (; performance.now() - startMs < 500; done++) suite.verify(publicKey, message, signature);
  return Math.round((done * 1000) / (performance.now() - startMs));
}

async function metric(port, name) {
  const body = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  const lines = body.split('\n').filter((line) => line.startsWith(name));
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);
}

/** Returns the CPU time of a process's main thread in milliseconds, or undefined if the system does not report it. */
function workedMs(pid) {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6;
  } catch {
    return undefined;
  }
}

const figure = (value) => (value === undefined ? '-' : value.toFixed(2)).padStart(9);

/** Sends distinct requests one at a time, and prints one table row with their latency and the validator's CPU time. */
async function row({ bus, n, pid, questions }, what, endpoint, makeQuestion, count = questions) {
  const [took, worked] = [[], []];
  const made = Array.from({ length: count + WARM_UP }, (_, index) => makeQuestion(index));
  const rate = verificationsPerSecond();
  for (const [index, question] of made.entries()) {
    const [startMs, before] = [performance.now(), workedMs(pid)];
    const reply = await bus.request(subjects.api(endpoint), question, { timeoutMs: 5_000 });
    if (index >= WARM_UP) {
      took.push(performance.now() - startMs);
      if (before !== undefined) worked.push(workedMs(pid) - before);
    }
    const { verdict, reason } = JSON.parse(Buffer.from(reply.bytes).toString());
    if (verdict !== 'valid') throw new Error(`${what}: ${reason}`);
  }
  const at = (values, share) => figure(values.toSorted((x, y) => x - y)[Math.floor(values.length * share)]);
  const figures = [took, worked].flatMap((values) => [at(values, 0.5), at(values, 0.99)]);
  console.log(`${String(n).padStart(3)}  ${what.padEnd(44)}${figures.join('')}${String(rate).padStart(10)}`);
}

/** Publishes votes for consecutive slots as fast as possible. The last vote contradicts the one before it. */
async function flood(bus, swarm, n, port) {
  const votes = [];
  for (let sequence = 1; votes.length < FLOOD; sequence++) {
    const place = { view: FLOOD_VIEW, sequence, digest: digest() };
    for (const kind of ['prepare', 'commit'])
      for (let sender = 1; sender < n; sender++) votes.push([sender, kind, swarm.say(sender, { kind, ...place })]);
  }
  const last = { kind: 'commit', view: FLOOD_VIEW, sequence: Math.ceil(FLOOD / (2 * (n - 1))) };
  const lies = [digest(), digest()].map((said) => [
    n - 1,
    'commit',
    swarm.say(n - 1, { ...last, sequence: last.sequence + 1, digest: said }),
  ]);
  const [before, startMs] = [await metric(port, 'validator_messages_total'), performance.now()];
  let foundMs;
  bus.subscribe(subjects.threat('validator', 'evidence'), () => (foundMs ??= performance.now()));
  for (const [at, [sender, kind, bytes]] of [...votes, ...lies].entries()) {
    bus.publish(subjects.consensus(`node-${sender}`, kind), bytes);
    // Flush regularly: the client's buffer is bounded, and the broker disconnects slow consumers.
    if (at % 500 === 0) await bus.flush();
  }
  while (foundMs === undefined && performance.now() - startMs < 60_000) await pause(5);
  const received = (await metric(port, 'validator_messages_total')) - before;
  const skipped = await metric(port, 'validator_checks_total{outcome="skipped"}');
  const seconds = (foundMs - startMs) / 1000;
  console.log(
    `${String(n).padStart(3)}  ${received} of ${votes.length + 2} votes received, final contradiction found after ${seconds.toFixed(2)} s: ` +
      `${Math.round(received / seconds)}/s; content of ${skipped} skipped`,
  );
}

async function measure(nats, n, questions) {
  const port = await freePort();
  const swarm = new Swarm(n);
  const folder = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
  const genesisFile = join(folder, 'genesis.json');
  writeFileSync(genesisFile, JSON.stringify(genesisToJson(swarm.genesis)));
  const env = {
    GENESIS_FILE: genesisFile,
    DATA_DIR: folder,
    NATS_URL: nats.url,
    HTTP_PORT: String(port),
    LOG_LEVEL: 'error',
  };
  const validator = spawn(process.execPath, [VALIDATOR], { stdio: 'inherit', env: { ...process.env, ...env } });
  const bus = await connectBus({ url: nats.url, name: 'bench' });
  try {
    const health = () =>
      fetch(`http://127.0.0.1:${port}/health`).then(
        ({ ok }) => ok,
        () => false,
      );
    while (!(await health())) await pause(50);
    const asked = { bus, n, pid: validator.pid, questions };
    const vote = (index) => swarm.say(1, { kind: 'prepare', view: 0, sequence: index + 1, digest: digest() });
    await row(asked, 'message: PREPARE', 'validate.message', vote);
    await row(asked, 'message: PRE-PREPARE, 10 signed requests', 'validate.message', (index) => {
      const batch = swarm.batch(10);
      return swarm.say(0, { kind: 'prePrepare', view: 0, sequence: index + 1, digest: batch.digest, batch });
    });
    const decision = (index) => json(swarm.decision(index + 1));
    await row(asked, 'certificate: decision', 'validate.certificate', decision);
    const viewChange = (index) => swarm.viewChange(index + 1);
    await row(asked, 'message: VIEW-CHANGE, a full window prepared', 'validate.message', viewChange, 100);
    await flood(bus, swarm, n, port);
  } finally {
    await bus.close();
    validator.kill();
    await once(validator, 'exit');
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Measures the validator's response time, and the rate of broker messages that it can process. */
export async function main(requestsPerRow = '1000') {
  const nats = await startNatsServer({ binary: natsServerBinary() });
  const heads = ['p50 ms', 'p99 ms', 'p50 work', 'p99 work'].map((head) => head.padStart(9));
  console.log(`${'n'.padStart(3)}  ${'question'.padEnd(44)}${heads.join('')}${'verif./s'.padStart(10)}`);
  try {
    for (const n of [4, 10]) await measure(nats, n, Number(requestsPerRow));
  } finally {
    await nats.stop();
  }
}
