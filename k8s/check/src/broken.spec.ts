import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { consistencyErrors } from './consistency-errors';
import { CHART, type KubernetesObject, renderChart } from './objects';
import { typeErrors } from './types';

const EVERYTHING = join(__dirname, '../values/everything.yaml');

/**
 * A deliberate defect: its description, the template file, the text to replace, the replacement, and the expected
 * error.
 */
type Break = readonly [what: string, file: string, from: string, to: string, says: string];

const TEXTS: readonly Break[] = [
  ['a duplicate YAML key', 'common.yaml', 'metadata:', 'kind: Pod\nmetadata:', 'Map keys must be unique'],
  ['an undefined helper', 'common.yaml', '"concordat.name"', '"concordat.nam"', 'no template "concordat.nam"'],
  ['an undefined function', 'tokens.yaml', 'toJson', 'toJSON', 'function "toJSON" not defined'],
  ['wrong indentation', 'common.yaml', 'nindent 4', 'nindent 0', 'expected record, received null'],
];

const TYPES: readonly Break[] = [
  ['an unknown field', 'members.yaml', 'minReadySeconds:', 'minReadySecond:', `'"minReadySecond"' does not exist`],
  [
    'a string in place of a number',
    'members.yaml',
    'replicas: {{ $count }}',
    'replicas: many',
    "not assignable to type 'number'",
  ],
  ['a missing field', 'ingress.yaml', 'pathType: Prefix', '', `'"pathType"' is missing`],
  [
    'a field of another object kind',
    'nats.yaml',
    'publishNotReadyAddresses: true',
    'replicas: 1',
    `'"replicas"' does not exist`,
  ],
];

const MEMBERS = 'selector: {{- include "concordat.selector" (list $ "member")';
const MEANING: readonly Break[] = [
  [
    'a mount of an undefined volume',
    'guards.yaml',
    'name: data, mount',
    'name: date, mount',
    'there is no volume date',
  ],
  [
    'a workload whose selector does not match its pods',
    'guards.yaml',
    '$guard) | nindent 6',
    '"x") | nindent 6',
    'does not match its own pods',
  ],
  [
    'a Service that selects no pods',
    'members.yaml',
    MEMBERS,
    MEMBERS.replace('member"', 'x"'),
    'the pods of 0 workloads',
  ],
  [
    'a Service with an undeclared target port',
    'members.yaml',
    'targetPort: http',
    'targetPort: web',
    'have no port web',
  ],
  [
    'a probe on an undeclared port',
    '_helpers.tpl',
    '/readyz, port: http',
    '/readyz, port: api',
    'a probe uses the undeclared port api',
  ],
  [
    'a disruption budget that allows the loss of the quorum',
    '_helpers.tpl',
    '1) 3 -}}',
    '1) 2 -}}',
    'there is no quorum of 7',
  ],
  [
    'an OrderedReady start that waits forever for a quorum',
    'members.yaml',
    'Parallel',
    'OrderedReady',
    'waits forever for a quorum',
  ],
  [
    'a rolling update that runs two pods with the same identity',
    'guards.yaml',
    'type: Recreate',
    'type: RollingUpdate',
    'two pods with the same identity',
  ],
  [
    'a reference to a Secret that the chart does not create',
    'guards.yaml',
    '.secret" (list $ $guard)',
    '.secret" (list $ "x")',
    'the chart does not create prod-concordat-x',
  ],
  ['a reference to an undefined variable', 'members.yaml', 'name: POD_INDEX', 'name: INDEX', 'needs POD_INDEX'],
  ['a broker URL with a wrong port', '_helpers.tpl', '%s-nats-%d:4222', '%s-nats-%d:4223', 'there is no broker at'],
  ['a pod that drops no capabilities', '_helpers.tpl', 'drop: [ALL]', 'drop: []', 'more privileges than it needs'],
  [
    'a ServiceMonitor that selects no Service',
    'monitoring.yaml',
    "scraped: 'true'",
    "scraped: 'yes'",
    'it selects 0 services',
  ],
  [
    'a NetworkPolicy for an undeclared port',
    'network-policies.yaml',
    'port: cluster',
    'port: clusters',
    'have a port clusters',
  ],
  [
    'an Ingress to an undefined Service port',
    'ingress.yaml',
    'port: { name: {{ last . }} }',
    'port: { name: web }',
    'there is no prod-concordat',
  ],
];

describe('the Helm chart check', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-chart-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const broken = ([what, file, from, to]: Break): readonly KubernetesObject[] => {
    const chart = join(folder, what.replaceAll(' ', '-'));
    cpSync(CHART, chart, { recursive: true });
    const path = join(chart, 'templates', file);
    const text = readFileSync(path, 'utf8');
    if (!text.includes(from)) throw new RangeError(`${file} has no ${from}: rewrite what this test breaks`);
    writeFileSync(path, text.replace(from, to));
    return renderChart([EVERYTHING], chart).objects;
  };

  it.each(TEXTS)('fails to render a template with %s', (...change) => {
    expect(() => broken(change)).toThrow(change[4]);
  });
  it.each(TYPES)('reports a type error for %s', (...change) => {
    expect(typeErrors(broken(change)).join('\n')).toContain(change[4]);
  });
  it.each(MEANING)('reports an inconsistency in the rendered objects for %s', (...change) => {
    expect(consistencyErrors(broken(change), 10).join('\n')).toContain(change[4]);
  });

  it.each([
    ['an unknown property', 'member: { founders: 4 }', "at '': additional properties 'member' not allowed"],
    [
      'a member count that is not an integer',
      'members: { founders: four }',
      "at '/members/founders': got string, want integer",
    ],
    [
      'a setting that is reserved for the chart',
      'members: { settings: { NODE_ID: x } }',
      "invalid propertyName 'NODE_ID'",
    ],
    ['an ingress without a host', 'api: { ingress: { enabled: true } }', "at '/api/ingress/host': minLength"],
    ['a NATS image without a tag', 'nats: { image: nats }', "at '/nats/image': 'nats' does not match pattern"],
  ])('rejects a values file with %s', (_what, text, says) => {
    const file = join(folder, 'values.yaml');
    writeFileSync(file, text);
    expect(() => renderChart([file])).toThrow(says);
  });
});
