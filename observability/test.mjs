import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  ensureBuilt,
  ensureDependencies,
  ensureNatsServer,
  ensureNode,
  ensurePrometheus,
  withSetupErrors,
} from '../scripts/ensure.mjs';
import { startForeignProgram } from './live/foreign.mjs';
import { startBroker, startSwarm } from './live/processes.mjs';
import { startPrometheus } from './live/prometheus.mjs';
import { checkNames, checkRules } from './live/rules.mjs';

// `npx nx run observability:check` runs the rule tests. It then evaluates the dashboards with Grafana's library, on a
// real Prometheus that scrapes real swarms and another program.

await withSetupErrors(async () => {
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const binaries = ensurePrometheus();
  // The import installs Grafana's library, which may throw a SetupError.
  const { checkAttack, checkFailures } = await import('./live/dashboards.mjs');
  const folder = mkdtempSync(join(tmpdir(), 'concordat-observability-'));
  const running = [];
  const stopLater = (started) => {
    running.unshift(started);
    return started;
  };
  try {
    checkRules(binaries.promtool, folder);
    const broker = stopLater(await startBroker(ensureNatsServer(), folder));
    const failing = stopLater(await startSwarm(folder, 'failing', broker));
    await checkNames(binaries.promtool, [...failing.members, ...failing.guards]);
    const foreign = stopLater(await startForeignProgram(failing.swarm));
    const prometheus = stopLater(await startPrometheus(binaries.prometheus, folder, foreign.jobs));
    await checkFailures(prometheus, failing, foreign);
    await checkAttack(prometheus, stopLater(await startSwarm(folder, 'attacked', broker)), broker);
  } finally {
    for (const { stop } of running) await stop();
    rmSync(folder, { recursive: true, force: true });
  }
});
