import {
  DashboardCursorSync,
  type DashboardLink,
  DashboardLinkBuilder,
  DashboardLinkType,
  DatasourceVariableBuilder,
  type Panel,
  QueryVariableBuilder,
  RowBuilder,
  type RowPanel,
  type VariableModel,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { type BuiltPanel } from './panels';
import { MEMBER_SERVICE, ofServices } from './queries';

/** The name of each dashboard, by its id. */
const NAMES = {
  'concordat-swarm': 'swarm',
  'concordat-member': 'member',
  'concordat-security': 'security',
  'concordat-broker-and-storage': 'NATS and storage',
};

/** The definition of a dashboard. */
export interface DashboardOptions {
  /** The dashboard's id in Grafana URLs. It is also the file name. */
  readonly uid: keyof typeof NAMES;
  readonly description: string;
  /** Whether the `$node` variable selects one node or any number of nodes. */
  readonly nodes: 'one' | 'any';
  /** A regular expression for the `service` label. Only nodes of matching services can be selected. */
  readonly services: string;
  /** The rows, each with its title and panels. The first row has an empty title. */
  readonly rows: readonly (readonly [title: string, panels: readonly BuiltPanel[]])[];
}

/**
 * A dashboard in Grafana's classic JSON format, which all versions can load. The newer format requires the latest
 * Grafana.
 */
export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly description: string;
  readonly tags: readonly string[];
  readonly schemaVersion: number;
  readonly refresh: string;
  readonly time: { readonly from: string; readonly to: string };
  readonly timezone: string;
  readonly graphTooltip: DashboardCursorSync;
  readonly links: readonly DashboardLink[];
  readonly templating: { readonly list: readonly VariableModel[] };
  readonly panels: readonly (Panel | RowPanel)[];
}

const TAG = 'concordat';
const SCHEMA_VERSION = 41;
const COLUMNS = 24;

const choice = (name: string, label: string, query: string): QueryVariableBuilder =>
  new QueryVariableBuilder(name)
    .label(label)
    .datasource({ type: 'prometheus', uid: '${datasource}' })
    .query(query)
    .refresh(VariableRefresh.OnTimeRangeChanged)
    .sort(VariableSort.NaturalAsc);

/** Links to the other dashboards. A link omits `$node`, whose value may be invalid there, as All is for one member. */
const linksFrom = (uid: string): DashboardLink[] =>
  Object.entries(NAMES)
    .filter(([other]) => other !== uid)
    .map(([other, name]) =>
      new DashboardLinkBuilder(name)
        .type(DashboardLinkType.Link)
        .icon('dashboard')
        .url(`/d/${other}?\${datasource:queryparam}&\${swarm:queryparam}`)
        .keepTime(true)
        .build(),
    );

/** Lays out the panels from left to right, with each row below the previous one. */
function placed(rows: DashboardOptions['rows']): (Panel | RowPanel)[] {
  const all: (Panel | RowPanel)[] = [];
  let y = 0;
  for (const [title, panels] of rows) {
    if (title !== '') all.push({ ...new RowBuilder(title).build(), gridPos: { x: 0, y: y++, w: COLUMNS, h: 1 } });
    let [x, height] = [0, 0];
    for (const panel of panels.map((each) => each.build())) {
      const { w = COLUMNS, h = 1 } = panel.gridPos ?? {};
      if (x + w > COLUMNS) [x, y, height] = [0, y + height, 0];
      all.push({ ...panel, gridPos: { x, y, w, h } });
      [x, height] = [x + w, Math.max(height, h)];
    }
    y += height;
  }
  return all.map((panel, index) => ({ ...panel, id: index + 1 }));
}

/**
 * Builds a dashboard with selectors for the data source, the swarm and the nodes, and with links to the other
 * dashboards.
 */
export function createDashboard({ nodes, services, rows, uid, description }: DashboardOptions): Dashboard {
  const node = choice('node', 'Node', `label_values(up{${ofServices(services)}}, node)`);
  const variables = [
    new DatasourceVariableBuilder('datasource').label('Prometheus').type('prometheus'),
    choice('swarm', 'Swarm', `label_values(up{swarm!="", service="${MEMBER_SERVICE}"}, swarm)`),
    nodes === 'one' ? node : node.multi(true).includeAll(true).allValue('.+'),
  ];
  return {
    uid,
    title: `Concordat: ${NAMES[uid]}`,
    description,
    tags: [TAG],
    schemaVersion: SCHEMA_VERSION,
    refresh: '10s',
    time: { from: 'now-1h', to: 'now' },
    timezone: 'browser',
    graphTooltip: DashboardCursorSync.Crosshair,
    links: linksFrom(uid),
    templating: { list: variables.map((variable) => variable.build()) },
    panels: placed(rows),
  };
}
