import { execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ROOT } from '../../scripts/ensure.mjs';
import { until } from '../../tools/testing/until.mjs';

const CLI = join(ROOT, 'dist/apps/cli/main.cjs');
const ATTEMPTS_MAX = 10;
const PROPOSAL_INTERVAL_MS = 200;
/** The range of ports to use. It lies below the ephemeral ports that systems assign to outgoing connections. */
const PORTS = [15_000, 30_000];
/** With these timeouts, neither the members nor the guards replace a leader because the machine is busy. */
const TIMEOUTS = {
  PHASE_TIMEOUT_MS: '10000',
  VIEW_CHANGE_TIMEOUT_MS: '10000',
  VIEW_CHANGE_TIMEOUT_MAX_MS: '20000',
  DETECT_PATIENCE_MS: '10000',
};

/** Terminates a process, and resolves when it has exited. */
export async function end(child) {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill('SIGTERM');
  await ended;
}

/** Returns a port that is free on the loopback interface. */
export async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  server.close();
  await once(server, 'close');
  return port;
}

/** Starts a NATS server with JetStream on the loopback interface. */
export async function startBroker(binary, folder) {
  const port = await freePort();
  const args = ['--addr', '127.0.0.1', '--port', String(port), '--jetstream', '--store_dir', join(folder, 'nats')];
  const child = spawn(binary, args, { stdio: 'ignore' });
  await until('the broker accepts connections', async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return socket.destroy();
  });
  return { url: `nats://127.0.0.1:${port}`, stop: () => end(child) };
}

/** Starts a swarm whose members stay down when they are killed. Returns the service, name, URL and pid of each. */
export async function startSwarm(folder, swarm, broker) {
  const data = join(folder, swarm);
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(...PORTS);
    const addresses = ['--port', String(port), '--guards-port', String(port + 100), '--nats', broker.url];
    const args = [CLI, 'up', '--swarm', swarm, '--data', data, ...addresses, '--no-restart', '--json'];
    const child = spawn(process.execPath, args, {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, ...TIMEOUTS },
    });
    const lines = createInterface({ input: child.stdout });
    const [line] = await Promise.race([once(lines, 'line'), once(child, 'exit').then(() => [undefined])]);
    if (line !== undefined) {
      const { nodes, guards } = JSON.parse(line);
      return {
        swarm,
        members: nodes.map(({ node_id: node, url, pid }) => ({ service: 'consensus-node', node, url, pid })),
        guards: guards.map(({ name, url, pid }) => ({ service: name, node: name, url, pid })),
        attack: (...options) =>
          promisify(execFile)(process.execPath, [CLI, 'lab', 'attack', ...options, '--data', data]),
        stop: () => end(child),
      };
    }
    if (attempt === ATTEMPTS_MAX) throw new Error('the swarm did not start: see its output above');
  }
}

/** Sends proposals one after another, also while the member fails. Returns a function that stops sending. */
export function propose({ url }) {
  const stopped = new AbortController();
  const run = async () => {
    for (let value = 0; !stopped.signal.aborted; value++) {
      const request = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ value }),
        signal: stopped.signal,
      };
      const response = fetch(`${url}/api/v1/propose?wait=true`, request).then((each) => each.text());
      await Promise.allSettled([response, setTimeout(PROPOSAL_INTERVAL_MS)]);
    }
  };
  const ended = run();
  return async () => {
    stopped.abort();
    await ended;
  };
}
