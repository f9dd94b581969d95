import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import {
  ensureBuilt,
  ensureDependencies,
  ensureNatsServer,
  ensureNode,
  ensurePrometheus,
  ROOT,
  withSetupErrors,
} from '../scripts/ensure.mjs';
import { until } from '../tools/testing/until.mjs';
import { startPrometheus, startSwarm } from './live/processes.mjs';
import { dashboardQueries } from './live/queries.mjs';

// `npx nx run observability:check` runs the rule tests, and runs each dashboard query against a real Prometheus that
// scrapes a real swarm.

const FOLDER = join(ROOT, 'observability');

const failures = [];

function promtool(binary, args, input) {
  const { status, stdout, stderr } = spawnSync(binary, args, { cwd: FOLDER, input, encoding: 'utf8' });
  return { ok: status === 0, said: `${stdout}${stderr}`.trim() };
}

const yamlIn = (folder) => readdirSync(join(FOLDER, folder)).map((name) => join(folder, name));

function checkRules(binary) {
  for (const args of [
    ['check', 'config', 'prometheus/prometheus.yml'],
    ['test', 'rules', ...yamlIn('prometheus/tests')],
  ]) {
    const { ok, said: output } = promtool(binary, args);
    if (!ok) failures.push(output);
  }
}

/** Lints every process's metrics with promtool. Only the names in fixed-names.json may break its conventions. */
async function checkNames(binary, processes) {
  const fixed = JSON.parse(readFileSync(join(FOLDER, 'fixed-names.json'), 'utf8'));
  for (const { node, url } of processes) {
    // The guards start a little later than the members.
    const text = await until(`a response from ${node}`, async () => (await fetch(`${url}/metrics`)).text());
    const { said: output } = promtool(binary, ['check', 'metrics'], text);
    const odd = output.split('\n').filter((line) => line !== '' && !fixed.includes(line.split(' ')[0]));
    failures.push(...odd.map((line) => `${node}: ${line}`));
  }
}

/** Returns the shipped Prometheus configuration, with this swarm's addresses and one-second intervals. */
function configFor({ swarm, processes }) {
  const {
    rule_files: rules,
    scrape_configs: jobs,
    ...config
  } = parse(readFileSync(join(FOLDER, 'prometheus/prometheus.yml'), 'utf8'));
  return stringify({
    ...config,
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: rules.map((path) => join(FOLDER, 'prometheus', path)),
    scrape_configs: jobs.map(({ job_name: job, relabel_configs: relabel }) => ({
      job_name: job,
      static_configs: processes
        .filter(({ service }) => service === job)
        .map(({ node, url }) => ({ targets: [new URL(url).host], labels: { swarm, node } })),
      // All processes share one host here, so the `node` label cannot be derived from the address.
      relabel_configs: relabel.filter(({ target_label: label }) => label !== 'node'),
    })),
  });
}

/** Sends proposals one after another. Returns a function that stops sending. */
function propose(url) {
  let isRunning = true;
  const run = async () => {
    for (let value = 0; isRunning; value++)
      await fetch(`${url}/api/v1/propose?wait=true`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ value }),
      });
  };
  const ended = run();
  return async () => {
    isRunning = false;
    await ended;
  };
}

async function checkQueries(prometheus, swarm) {
  let missing = dashboardQueries(swarm, '15s');
  const { length } = missing;
  const look = async () => {
    const answers = await Promise.all(missing.map(({ expr }) => prometheus.ask(expr)));
    missing = missing.filter((_, index) => !answers[index].some(({ value }) => Number.isFinite(Number(value[1]))));
    return missing.length === 0;
  };
  await until('every query has data', look).catch(() => undefined);
  failures.push(...missing.map(({ panel, expr }) => `${panel}: no data for ${expr}`));
  for (const { metric } of await prometheus.ask('ALERTS{alertstate="firing"}'))
    failures.push(`${metric.alertname} fires during normal operation`);
  console.log(`${length - missing.length} of ${length} queries of the dashboards have data`);
}

await withSetupErrors(async () => {
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const binaries = ensurePrometheus();
  checkRules(binaries.promtool);
  const folder = mkdtempSync(join(tmpdir(), 'concordat-observability-'));
  const opened = [];
  try {
    const swarm = await startSwarm(folder, ensureNatsServer());
    opened.push(swarm.stop);
    opened.push(propose(swarm.processes[0].url));
    await checkNames(binaries.promtool, swarm.processes);
    const config = join(folder, 'prometheus.yml');
    writeFileSync(config, configFor(swarm));
    const prometheus = await startPrometheus(binaries.prometheus, folder, config);
    opened.push(prometheus.stop);
    await checkQueries(prometheus, swarm.swarm);
  } finally {
    for (const close of opened.reverse()) await close();
    rmSync(folder, { recursive: true, force: true });
  }
  for (const failure of failures) console.error(failure);
  process.exitCode = failures.length > 0 ? 1 : 0;
});
