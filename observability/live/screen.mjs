import { showPanel, timeRange } from './grafana.mjs';
import { SCRAPE_SECONDS } from './prometheus.mjs';
import { interpolate, queryVariables, readDashboards } from './queries.mjs';

// Queries Prometheus as Grafana's data source does, whose server part is written in Go.

/** The step of a range query: what Grafana chooses for one hour on a panel of 720 pixels. */
const STEP_SECONDS = 5;
/** The value of `$__rate_interval`, by Grafana's formula. */
export const RATE_INTERVAL = `${Math.max(STEP_SECONDS + SCRAPE_SECONDS, 4 * SCRAPE_SECONDS)}s`;

const DASHBOARDS = readDashboards();

/** Returns one frame for each series. The time field's interval tells the panels where samples are missing. */
async function framesOf(prometheus, { expr, instant, legendFormat, refId }, variables, { from, to }) {
  const query = interpolate(expr, variables);
  const aligned = (timeMs) => Math.floor(timeMs / 1000 / STEP_SECONDS) * STEP_SECONDS;
  const { result } = instant
    ? await prometheus.get('query', { query, time: to / 1000 })
    : await prometheus.get('query_range', { query, start: aligned(from), end: aligned(to), step: STEP_SECONDS });
  return result.map(({ metric: labels, value, values: samples = [value] }) => ({
    refId,
    fields: [
      {
        name: 'Time',
        type: 'time',
        config: { interval: STEP_SECONDS * 1000 },
        values: samples.map(([seconds]) => seconds * 1000),
      },
      {
        name: 'Value',
        type: 'number',
        labels,
        config: { displayNameFromDS: legendFormat.replaceAll(/\{\{(\w+)\}\}/g, (_, label) => labels[label] ?? '') },
        values: samples.map(([, text]) => Number(text.replace('Inf', 'Infinity'))),
      },
    ],
  }));
}

async function openDashboard(prometheus, dashboard, selected) {
  const range = timeRange(dashboard.time);
  const variables = { __rate_interval: RATE_INTERVAL };
  const shown = [];
  for (const { name, label, selector, source, allValue } of queryVariables(dashboard)) {
    const match = { 'match[]': interpolate(selector, variables), start: range.from / 1000, end: range.to / 1000 };
    shown.push([`variable ${label}`, await prometheus.get(`label/${source}/values`, match)]);
    variables[name] = allValue ?? selected[name];
  }
  for (const panel of dashboard.panels.filter(({ type }) => type !== 'row')) {
    const frames = await Promise.all(panel.targets.map((target) => framesOf(prometheus, target, variables, range)));
    shown.push([panel.title, showPanel(panel, frames.flat(), range)]);
  }
  return shown.map(([title, lines]) => [`${dashboard.uid.replace('concordat-', '')}/${title}`, lines]);
}

/**
 * Opens all dashboards. Returns the lines of each panel and variable, under keys such as `swarm/Swarm health`.
 *
 * @param {{ swarm: string, node: string }} selected `node` applies only where a dashboard cannot show all nodes
 * @returns {Promise<Map<string, string[]>>}
 */
export async function readScreen(prometheus, selected) {
  const dashboards = await Promise.all(DASHBOARDS.map((each) => openDashboard(prometheus, each, selected)));
  return new Map(dashboards.flat());
}
