import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { bundled } from '../scripts/bundled.mjs';
import { ROOT } from '../scripts/ensure.mjs';
import { keepWritten, withParts } from '../scripts/generated-files.mjs';
import { DOCS_URL, readText } from '../scripts/packages/manifest.mjs';

// `node observability/generate.mjs` writes what follows from the code: dashboards, the list of metrics, their tables in
// docs/operating/metrics.md, and each alert's runbook address, from `config.docsUrl` of package.json.
// With `--check` it writes nothing, and fails when a file is not what it would write.

const SERVICES = [
  { service: 'consensus-node', project: 'libs/telemetry', create: 'createMetrics' },
  { service: 'security-monitor', project: 'apps/security-monitor', create: 'createMonitorMetrics' },
  { service: 'validator', project: 'apps/validator', create: 'createValidatorMetrics' },
  { service: 'orchestrator', project: 'apps/orchestrator', create: 'createOrchestratorMetrics' },
  { service: 'memory-logger', project: 'apps/memory-logger', create: 'createLoggerMetrics' },
];
const DOCS = 'docs/operating/metrics.md';
const RULES = 'observability/prometheus/rules';
const RUNBOOK = `${DOCS_URL}/operating/alerts.md`;

/** What a service shows at /metrics, by name. */
async function metricsOf({ project, create }) {
  const { registry } = (await bundled(project, 'src/metrics.ts'))[create]();
  return registry
    .getMetricsAsArray()
    .map(({ name, type, help, labelNames }) => ({ name, type, labels: [...labelNames], help }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** One table for each set of services that share metrics, the one of all processes first. */
function tablesOf(catalogue) {
  const rows = new Map();
  for (const [service, metrics] of Object.entries(catalogue))
    for (const metric of metrics) {
      const row = rows.get(metric.name) ?? { ...metric, services: [] };
      row.services.push(service);
      rows.set(metric.name, row);
    }
  const groups = new Map();
  for (const row of rows.values()) {
    const title =
      row.services.length === SERVICES.length ? 'Every process' : row.services.map((name) => `\`${name}\``).join(', ');
    groups.set(title, [...(groups.get(title) ?? []), row]);
  }
  return [...groups].sort(([, a], [, b]) => b[0].services.length - a[0].services.length);
}

function markdownOf(catalogue) {
  const lineOf = ({ name, type, labels, help }) =>
    `| \`${name}\` | ${[type, ...labels.map((label) => `\`${label}\``)].join(', ')} | ${help} |`;
  return tablesOf(catalogue)
    .map(([title, metrics]) =>
      [`### ${title}`, '', '| metric | type, labels | meaning |', '| --- | --- | --- |', ...metrics.map(lineOf)].join(
        '\n',
      ),
    )
    .join('\n\n');
}

/** A file of rules in which each `runbook` annotation leads to the entry of the alert above it. */
function withRunbooks(rules) {
  return rules.replaceAll(
    /(- alert: (\w+)(?:(?!- alert: )[^])*? runbook:).*/g,
    (_, before, alert) => `${before} ${RUNBOOK}#${alert.toLowerCase()}`,
  );
}

const style = await resolveConfig(join(ROOT, DOCS));
const pretty = (value) => format(JSON.stringify(value), { ...style, parser: 'json' });

async function generated() {
  const catalogue = {};
  for (const source of SERVICES) catalogue[source.service] = await metricsOf(source);
  const { DASHBOARDS } = await bundled('observability', 'src/dashboards/index.ts');

  const dashboards = await Promise.all(
    DASHBOARDS.map(async (dashboard) => [
      `observability/grafana/dashboards/${dashboard.uid}.json`,
      await pretty(dashboard),
    ]),
  );
  const rules = readdirSync(join(ROOT, RULES)).map((name) => `${RULES}/${name}`);
  return {
    'observability/metrics.json': await pretty(catalogue),
    ...Object.fromEntries(dashboards),
    ...Object.fromEntries(rules.map((path) => [path, withRunbooks(readText(path))])),
    [DOCS]: await withParts(DOCS, { metrics: markdownOf(catalogue) }),
  };
}

for (const [path, content] of Object.entries(await generated())) keepWritten(path, content, 'npm run generate');
