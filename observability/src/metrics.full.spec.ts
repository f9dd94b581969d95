import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { readDashboards, readFixedNames, readMetrics, readRules, ROOT } from './files';
import { metricsIn } from './metrics-in';

const metrics = Object.values(readMetrics()).flat();
const names = new Set(metrics.map(({ name }) => name));
const rules = readRules();
const panels = readDashboards().flatMap(({ uid, panels: all }) =>
  all.filter(({ type }) => type !== 'row').map((panel) => ({ uid, ...panel })),
);
const shown = panels.flatMap(({ targets = [] }) => targets.flatMap(({ expr }) => [...metricsIn(expr)]));

it('every metric is on a dashboard or in an alert', () => {
  const used = new Set([...shown, ...rules.flatMap(({ expr }) => [...metricsIn(expr)])]);
  expect([...names].filter((name) => !used.has(name))).toEqual([]);
});

it('dashboards query only metrics and recording rules that exist', () => {
  const known = new Set(['up', 'ALERTS', ...names, ...rules.flatMap(({ record }) => record ?? [])]);
  expect(shown.filter((name) => !known.has(name))).toEqual([]);
});

it('every dashboard panel has a description, and no empty legend', () => {
  for (const { title, description = '', targets = [] } of panels) {
    expect(`${title}: ${description}`).toMatch(/: .{20,}\.$/);
    expect(targets.map(({ legendFormat }) => legendFormat)).not.toContain('');
  }
});

it('metric names follow the Prometheus conventions, apart from an explicit list of exceptions', () => {
  const odd = metrics.filter(
    ({ name, type }) =>
      (type === 'counter') !== name.endsWith('_total') ||
      /_(?:ms|milliseconds|minutes|kb|mb|count|sum|bucket)$/.test(name) ||
      !/^[a-z][a-z\d]*(?:_[a-z\d]+)*$/.test(name),
  );
  expect([...new Set(odd.map(({ name }) => name))].sort()).toEqual(readFixedNames());
});

it('the generated observability files are up to date', () => {
  const script = join(ROOT, 'observability/generate.mjs');
  const run = () => execFileSync(process.execPath, [script, '--check'], { encoding: 'utf8', stdio: 'pipe' });
  expect(run).not.toThrow();
});
