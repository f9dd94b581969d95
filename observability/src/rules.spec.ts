import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readMetrics, readRules, readScenarios, ROOT } from './files';
import { metricsIn } from './metrics-in';

const rules = readRules();
const alerts = rules.flatMap(({ alert, ...rule }) => (alert === undefined ? [] : [{ alert, ...rule }]));
const known = new Set([
  'up',
  ...rules.flatMap(({ record }) => record ?? []),
  ...Object.values(readMetrics()).flatMap((metrics) => metrics.map(({ name }) => name)),
]);
const normal = readScenarios().get('normal-work.yml') ?? [];
const fired = new Set(
  [...readScenarios().values()]
    .flat()
    .flatMap(({ promql_expr_test: tests }) => tests.flatMap(({ exp_samples: samples }) => samples))
    .map(({ labels }) => /alertname="(\w+)"/.exec(labels)?.[1]),
);
const headings = readFileSync(join(ROOT, 'docs/operating/alerts.md'), 'utf8')
  .split('\n')
  .flatMap((line) => /^### (\w+)$/.exec(line)?.[1] ?? []);
const { config } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { config: { docsUrl: string } };

/** Returns the metrics that an expression uses, with recording rules expanded. */
function measured(expr: string): string[] {
  return [...metricsIn(expr)].flatMap((name) => {
    const rule = rules.find(({ record }) => record === name);
    return rule === undefined ? [name] : measured(rule.expr);
  });
}

describe.each(alerts)('the alert $alert', ({ alert, expr, labels, annotations = {} }) => {
  it('has a severity, a summary and a description', () => {
    expect(['critical', 'warning']).toContain(labels?.['severity']);
    expect(annotations['summary']).toMatch(/^\S.{10,}/);
    expect(annotations['description']).toMatch(/^\S.{10,}\.$/);
  });

  it('has an entry in the runbook', () => {
    expect(headings).toContain(alert);
    expect(annotations['runbook']).toBe(`${config.docsUrl}/operating/alerts.md#${alert.toLowerCase()}`);
  });

  it('is tested both with metrics that make it fire and with the metrics of a healthy cluster', () => {
    expect([...fired]).toContain(alert);
    const series = normal.flatMap(({ input_series: given }) =>
      given.flatMap(({ series: each }) => [...metricsIn(each)]),
    );
    expect(series).toEqual(expect.arrayContaining(measured(expr)));
  });
});

it('Prometheus rules query only metrics that exist', () => {
  expect(rules.flatMap(({ expr }) => [...metricsIn(expr)]).filter((name) => !known.has(name))).toEqual([]);
});

it('runbook URLs are absolute, and runbook entries match the alerts one to one', () => {
  expect(config.docsUrl).toMatch(/^https?:\/\/[^\s#?]+[^/]$/);
  expect(headings.toSorted()).toEqual(alerts.map(({ alert }) => alert).toSorted());
});

it('alert names are unique', () => {
  const names = alerts.map(({ alert }) => alert);
  expect(new Set(names).size).toBe(names.length);
});
