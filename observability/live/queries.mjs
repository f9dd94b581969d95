import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/ensure.mjs';

const FOLDER = join(ROOT, 'observability/grafana/dashboards');

/** Reads the generated dashboards. */
export const readDashboards = () =>
  readdirSync(FOLDER).map((name) => JSON.parse(readFileSync(join(FOLDER, name), 'utf8')));

/** Returns a dashboard's query variables, each with the selector and the label from which it takes its values. */
export const queryVariables = ({ templating }) =>
  templating.list
    .filter(({ type }) => type === 'query')
    .map((variable) => {
      const [, selector, source] = /^label_values\((.+), (\w+)\)$/.exec(variable.query);
      return { ...variable, selector, source };
    });

/** Replaces each `$name` in a query by its value. */
export const interpolate = (expr, values) => expr.replaceAll(/\$(\w+)/g, (text, name) => values[name] ?? text);

/**
 * Returns every query that has data while a swarm works, with its variables filled in. `$node` becomes the first
 * member, or all nodes if the dashboard allows several. `rateInterval` must span several scrapes. A panel with a
 * `noValue` text may be empty, and is omitted.
 */
export function dashboardQueries(swarm, rateInterval) {
  return readDashboards().flatMap((dashboard) => {
    const variables = queryVariables(dashboard);
    const node = variables.find(({ name }) => name === 'node').allValue ?? 'node-0';
    const queries = [
      ...variables.map(({ label, selector }) => ({ title: `variable ${label}`, expr: selector })),
      ...dashboard.panels
        .filter(({ fieldConfig }) => fieldConfig?.defaults.noValue === undefined)
        .flatMap(({ title, targets = [] }) => targets.map(({ expr }) => ({ title, expr }))),
    ];
    return queries.map(({ title, expr }) => ({
      panel: `${dashboard.title}, ${title}`,
      expr: interpolate(expr, { swarm, node, __rate_interval: rateInterval }),
    }));
  });
}
