import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readDashboards, ROOT } from './files';

const dashboards = readDashboards();
const panels = dashboards.flatMap(({ panels: all }) => all);
const ofType = (wanted: string): typeof panels => panels.filter(({ type }) => type === wanted);

it('a stat panel queries the present value, and is red without one', () => {
  const missing = { type: 'special', options: { match: 'null+nan', result: { text: 'NO DATA', color: 'red' } } };
  for (const { title, targets = [], fieldConfig } of ofType('stat')) {
    expect({ title, instant: targets.every(({ instant }) => instant === true) }).toEqual({ title, instant: true });
    expect(fieldConfig?.defaults.mappings).toContainEqual(missing);
  }
});

it('a graph shows a legend with the present values', () => {
  for (const panel of ofType('timeseries')) {
    expect(panel).toMatchObject({ options: { legend: { showLegend: true } } });
    expect(panel.options?.legend?.calcs[0]).toBe('last');
  }
});

it('a state timeline is not coloured by thresholds, which would disable its mappings', () => {
  for (const panel of ofType('state-timeline'))
    expect(panel).toMatchObject({ fieldConfig: { defaults: { color: { mode: 'fixed' } } } });
});

it.each(dashboards)('$uid has unique panel titles', ({ panels: all }) => {
  const titles = all.filter(({ type }) => type !== 'row').map(({ title }) => title);
  expect(titles).toEqual([...new Set(titles)]);
});

it.each(dashboards)('$uid links to the other dashboards with its swarm, but not its nodes', ({ uid, links }) => {
  const others = dashboards.filter((other) => other.uid !== uid);
  expect(links.map(({ url }) => url).sort()).toEqual(
    others.map((other) => `/d/${other.uid}?\${datasource:queryparam}&\${swarm:queryparam}`),
  );
  expect(links.filter(({ includeVars }) => includeVars)).toEqual([]);
});

it("the panels are evaluated with the library of the compose file's Grafana version", () => {
  const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
  const version = /grafana\/grafana:([\d.]+)/.exec(read('docker-compose.yml'))?.[1];
  expect(read('observability/live/grafana-data/package.json')).toContain(`"@grafana/data": "${version}"`);
});
