import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { ROOT } from '../../scripts/ensure.mjs';

/** The `swarm` label of a foreign target that belongs to none of Concordat's swarms. */
export const FOREIGN_SWARM = 'docker';

/** Returns an exposition with the name of each of Concordat's metrics. All values are equal, and grow. */
function exposition() {
  const metrics = Object.values(JSON.parse(readFileSync(join(ROOT, 'observability/metrics.json'), 'utf8'))).flat();
  const series = metrics.flatMap(({ name, type }) =>
    type === 'histogram' ? ['_sum', '_count', '_bucket{le="9"}', '_bucket{le="+Inf"}'].map((end) => name + end) : name,
  );
  return [...new Set(series)].map((each) => `${each} ${performance.now()}\n`).join('');
}

/**
 * Starts another program that uses the same metric names as Concordat. Returns its scrape jobs: for several sets of
 * labels that resemble Concordat's, one target that responds and one that fails.
 */
export async function startForeignProgram(swarm) {
  const server = createServer(({ url }, response) => {
    if (url === '/metrics') response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4' }).end(exposition());
    else response.writeHead(503).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const targets = [`127.0.0.1:${server.address().port}`];
  const groups = [
    {},
    { service: 'validator', node: 'node-0' },
    { service: 'consensus-node', node: 'node-0' },
    { swarm, service: 'billing', node: 'node-0' },
    { swarm, node: 'foreign' },
    { swarm: FOREIGN_SWARM, service: 'billing', node: 'node-0' },
  ].map((labels) => ({ targets, labels }));
  return {
    jobs: [
      { job_name: 'foreign-running', static_configs: groups },
      { job_name: 'foreign-failing', static_configs: groups, metrics_path: '/failing' },
    ],
    targetCount: 2 * groups.length,
    async stop() {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}
