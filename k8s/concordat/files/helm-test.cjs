'use strict';
// The program of `helm test`. It waits for a quorum, decides a value, and verifies the certificate. If no value is
// decided, it prints what each member reports.
const { spawnSync } = require('node:child_process');
const { text } = require('node:stream/consumers');
const { setTimeout: pause } = require('node:timers/promises');

const service = new URL(process.env.CONCORDAT_URL);
const { get } = service.protocol === 'https:' ? require('node:https') : require('node:http');
const GENESIS = ['--genesis', '/swarm/genesis.json'];
const REFUSED = /UNAUTHENTICATED|FORBIDDEN/;
const RETRY_MS = 2_000;

const concordat = (...args) =>
  spawnSync(process.execPath, ['/concordat/app/main.cjs', ...args], { encoding: 'utf8', timeout: 60_000 });

/** Asks for the name of the shared Service, because certificates of release 0.4.0 lack the member's own. */
const readiness = (index) =>
  new Promise((resolve, reject) => {
    const { hostname, port } = service;
    const address = { host: `${hostname}-node-${index}`, port, servername: hostname, path: '/readyz' };
    get({ ...address, signal: AbortSignal.timeout(5_000) }, (response) => resolve(text(response))).on('error', reject);
  }).catch((error) => `no response (${error.message}): run kubectl describe pod ${service.hostname}-${index}`);

async function decide() {
  const deadline = performance.now() + Number(process.env.WAIT_SECONDS) * 1_000;
  for (;;) {
    const { status, stdout, stderr } = concordat(
      'decide',
      '{"action":"helm-test"}',
      '--cert=/tmp/decision.json',
      '--json',
      ...GENESIS,
    );
    if (status === 0) return;
    if (REFUSED.test(stderr))
      throw new Error(`${stderr}Set api.testTokenSecret to a Secret whose key "token" has a proposer's token.`);
    if (performance.now() > deadline) {
      const members = await Promise.all(Array.from({ length: Number(process.env.MEMBERS) }, (_, at) => readiness(at)));
      const reports = members.map((report, index) => `node-${index}: ${report}`).join('\n');
      throw new Error(`No value was decided within ${process.env.WAIT_SECONDS} s: ${stdout}${stderr}${reports}`);
    }
    await pause(RETRY_MS);
  }
}

function run(...args) {
  const { status, stdout, stderr } = concordat(...args, ...GENESIS);
  if (status !== 0) throw new Error(`concordat ${args[0]} failed: ${stdout}${stderr}`);
  return stdout;
}

decide()
  .then(() => {
    // The members may have changed since the genesis. The members of each epoch sign the next member table.
    run('audit', 'epochs', '--out=/tmp/epochs.json');
    process.stdout.write(run('verify', '/tmp/decision.json', '--epochs=/tmp/epochs.json'));
  })
  .catch(({ message }) => {
    process.stderr.write(`${message}\n`);
    process.exitCode = 1;
  });
