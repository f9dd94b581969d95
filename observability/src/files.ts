import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

const FOLDER = join(__dirname, '..');

/** The repository's root directory. */
export const ROOT = join(FOLDER, '..');

/** An alert or recording rule from a Prometheus rules file. */
export interface Rule {
  readonly alert?: string;
  readonly record?: string;
  readonly expr: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** A scenario of `promtool test rules`. */
export interface Scenario {
  readonly name: string;
  readonly input_series: readonly { readonly series: string }[];
  readonly promql_expr_test: readonly { readonly exp_samples: readonly { readonly labels: string }[] }[];
}

/** One metric of a service. */
export interface Metric {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly labels: readonly string[];
}

interface PanelJson {
  readonly title: string;
  readonly type: string;
  readonly description?: string;
  readonly targets?: readonly { readonly expr: string; readonly legendFormat: string; readonly instant?: boolean }[];
  readonly options?: { readonly legend?: { readonly showLegend: boolean; readonly calcs: readonly string[] } };
  readonly fieldConfig?: { readonly defaults: { readonly color: object; readonly mappings?: readonly object[] } };
}
/** The fields of a generated dashboard file that the tests use. */
export interface DashboardJson {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly PanelJson[];
  readonly links: readonly { readonly url: string; readonly includeVars: boolean }[];
  readonly templating: { readonly list: readonly { readonly type: string; readonly query: string }[] };
}

const text = (path: string): string => readFileSync(join(FOLDER, path), 'utf8');
const json = (path: string): unknown => JSON.parse(text(path));
const namesIn = (folder: string): string[] => readdirSync(join(FOLDER, folder)).sort();

/** Reads all rules, in file name order. */
export const readRules = (): Rule[] =>
  namesIn('prometheus/rules').flatMap((name) => {
    const { groups } = parse(text(`prometheus/rules/${name}`)) as { readonly groups: readonly { rules: Rule[] }[] };
    return groups.flatMap(({ rules }) => rules);
  });

/** Reads the rule test scenarios, by file name. */
export const readScenarios = (): Map<string, readonly Scenario[]> =>
  new Map(
    namesIn('prometheus/tests').map((name) => {
      const { tests } = parse(text(`prometheus/tests/${name}`)) as { readonly tests: readonly Scenario[] };
      return [name, tests];
    }),
  );

/** Reads the generated list of metrics, by service. */
export const readMetrics = (): Readonly<Record<string, readonly Metric[]>> =>
  json('metrics.json') as Record<string, readonly Metric[]>;

/**
 * Reads the names of the metrics that are exempt from Prometheus naming conventions, because the project's requirements
 * prescribe those names.
 */
export const readFixedNames = (): readonly string[] => json('fixed-names.json') as readonly string[];

/** Reads all generated dashboards. */
export const readDashboards = (): DashboardJson[] =>
  namesIn('grafana/dashboards').map((name) => json(`grafana/dashboards/${name}`) as DashboardJson);
