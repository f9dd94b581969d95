import { readDashboards, readMetrics, readRules } from './files';
import { type Selector, selectorsIn } from './metrics-in';

const catalogue = readMetrics();
const SERVICES = Object.keys(catalogue);

const inRules = readRules().flatMap(({ expr }) => selectorsIn(expr));
const inPanels = readDashboards().flatMap(({ panels }) =>
  panels.flatMap(({ targets = [] }) => targets.flatMap(({ expr }) => selectorsIn(expr))),
);
const inVariables = readDashboards().flatMap(({ templating }) =>
  templating.list.flatMap(({ query }) => selectorsIn(/^label_values\((.+), \w+\)$/.exec(query)?.[1] ?? '')),
);

const isRecorded = ({ name }: Selector): boolean => name.includes(':');
const servicesOf = ({ matchers }: Selector): string[] =>
  /\bservice=~?"([^"]+)"/.exec(matchers)?.[1]?.split('|').filter(Boolean) ?? [];
const exporters = ({ name }: Selector): string[] =>
  SERVICES.filter((service) => catalogue[service]?.some((metric) => metric.name === name));

it("rules and dashboards select only Concordat's services", () => {
  const isOwn = (services: readonly string[]): boolean =>
    services.length > 0 && services.every((service) => SERVICES.includes(service));
  const scraped = [...inRules, ...inPanels, ...inVariables].filter((selector) => !isRecorded(selector));
  expect(scraped.filter((selector) => !isOwn(servicesOf(selector)))).toEqual([]);
});

it('rules and variables select only targets that have a swarm', () => {
  const scraped = [...inRules, ...inVariables].filter((selector) => !isRecorded(selector));
  expect(scraped.filter(({ matchers }) => !/^swarm(?:!=""|="\$swarm")/.test(matchers))).toEqual([]);
});

it('panels select only the chosen swarm', () => {
  expect(inPanels.filter(({ matchers }) => !matchers.startsWith('swarm="$swarm"'))).toEqual([]);
});

it('a rule selects every service that exports its metric', () => {
  const omitsOne = (selector: Selector): boolean =>
    exporters(selector).some((service) => !servicesOf(selector).includes(service));
  expect(inRules.filter(omitsOne)).toEqual([]);
});
