import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from '../../scripts/ensure.mjs';
import { until } from '../../tools/testing/until.mjs';

const ATTEMPTS_MAX = 10;
/** The range of ports to use. It lies below the ephemeral ports that systems assign to outgoing connections. */
const PORTS = [15_000, 30_000];

/** Terminates a process, and resolves when it has exited. */
async function end(child) {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill('SIGTERM');
  await ended;
}

/** Starts a swarm with `concordat up`. Returns the service, name and URL of each process. */
export async function startSwarm(folder, natsServer) {
  const env = { ...process.env, NATS_SERVER_BIN: natsServer };
  for (let attempt = 1; ; attempt++) {
    const port = String(randomInt(...PORTS));
    const args = [
      'up',
      '--data',
      join(folder, 'swarm'),
      '--port',
      port,
      '--guards-port',
      String(Number(port) + 100),
      '--json',
    ];
    const child = spawn(process.execPath, [join(ROOT, 'dist/apps/cli/main.cjs'), ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env,
    });
    const lines = createInterface({ input: child.stdout });
    const [line] = await Promise.race([once(lines, 'line'), once(child, 'exit').then(() => [undefined])]);
    if (line !== undefined) {
      const { swarm, nodes, guards } = JSON.parse(line);
      const members = nodes.map(({ node_id: node, url }) => ({ service: 'consensus-node', node, url }));
      const watching = guards.map(({ name, url }) => ({ service: name, node: name, url }));
      return { swarm, processes: [...members, ...watching], stop: () => end(child) };
    }
    if (attempt === ATTEMPTS_MAX) throw new Error('the swarm did not start: see its output above');
  }
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  server.close();
  await once(server, 'close');
  return port;
}

/** Starts Prometheus on the loopback interface. The returned `ask` runs an instant query and returns its series. */
export async function startPrometheus(binary, folder, configFile) {
  const address = `127.0.0.1:${await freePort()}`;
  const args = [
    `--config.file=${configFile}`,
    `--storage.tsdb.path=${join(folder, 'prometheus')}`,
    `--web.listen-address=${address}`,
    '--log.level=error',
  ];
  const child = spawn(binary, args, { stdio: ['ignore', 'inherit', 'inherit'] });
  await until('Prometheus is ready', async () => (await fetch(`http://${address}/-/ready`)).ok);
  return {
    ask: async (query) => {
      const answer = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(query)}`);
      const { status, error, data } = await answer.json();
      if (status !== 'success') throw new Error(`${error}: ${query}`);
      return data.result;
    },
    stop: () => end(child),
  };
}
