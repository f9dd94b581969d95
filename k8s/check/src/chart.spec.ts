import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { consistencyErrors } from './consistency-errors';
import { CHART, renderChart } from './objects';
import { podTemplates } from './pods';
import { typeErrors } from './types';

const VALUES = resolve(__dirname, '../values');

interface Properties {
  readonly properties?: Readonly<Record<string, Properties>>;
}

/** Returns the names of the leaf values in a schema. */
const leavesOf = ({ properties = {} }: Properties): readonly string[] =>
  Object.entries(properties).flatMap(([name, inner]) => (inner.properties === undefined ? [name] : leavesOf(inner)));

describe('the Helm chart', () => {
  it.each([
    ['default.yaml', 4],
    ['seven-members.yaml', 7],
    ['external-nats.yaml', 4],
    ['own-secrets.yaml', 4],
    ['successor.yaml', 4],
    ['everything.yaml', 10],
  ])('renders valid and consistent objects with %s', (name, founders) => {
    const { objects } = renderChart([join(VALUES, name)]);
    expect(typeErrors(objects)).toEqual([]);
    expect(consistencyErrors(objects, founders)).toEqual([]);
  });

  /**
   * Renders the chart with the given values, and returns the environment and the termination grace period of a
   * workload's pods.
   */
  function podOf(name: string, values: string) {
    const file = join(mkdtempSync(join(tmpdir(), 'concordat-values-')), 'values.yaml');
    writeFileSync(file, values);
    const { spec } = podTemplates(renderChart([file]).objects).find(({ owner }) => owner.endsWith(name)) ?? {};
    rmSync(dirname(file), { recursive: true });
    const env = (spec?.containers ?? []).flatMap((container) => container.env ?? []);
    return {
      env: Object.fromEntries(env.map((variable) => [variable.name, variable.value])),
      args: spec?.initContainers?.[0]?.args,
      graceSeconds: spec?.terminationGracePeriodSeconds,
    };
  }

  it('mounts a configured disaster-recovery snapshot read-only in the setup Job and in the member pods', () => {
    const pods = podTemplates(renderChart([join(VALUES, 'successor.yaml')]).objects);
    const readers = pods
      .flatMap(({ spec }) => [...(spec.initContainers ?? []), ...spec.containers])
      .filter((container) => JSON.stringify(container).includes('/snapshot/predecessor.snapshot'));
    expect(readers.map(({ name }) => name).sort()).toEqual(['member', 'provision']);
    for (const { volumeMounts } of readers)
      expect(volumeMounts).toContainEqual({ name: 'snapshot', mountPath: '/snapshot', readOnly: true });
  });

  it('passes numeric settings to the pods without reformatting them', () => {
    const settings = '{ DECISION_STREAM_BYTES: 1000000, POOL_BYTES_MAX: 17179869184, TRACES_RATIO: 0.25, JOIN: false }';
    const { env } = podOf('prod-concordat', `{ swarm: '1000000', members: { settings: ${settings} } }`);
    expect(env).toMatchObject({
      DECISION_STREAM_BYTES: '1000000',
      POOL_BYTES_MAX: '17179869184',
      TRACES_RATIO: '0.25',
      JOIN: 'false',
    });
  });

  it.each(['prod-concordat', 'prod-concordat-memory-logger'])(
    'passes the configured JetStream domain to a pod as NATS_JETSTREAM_DOMAIN (workload: %s)',
    (name) => {
      expect(podOf(name, '{ nats: { jetstreamDomain: hub } }').env['NATS_JETSTREAM_DOMAIN']).toBe('hub');
    },
  );

  it.each([
    ['prod-concordat', '{}', '5000', 60],
    ['prod-concordat', '{ api: { shutdownDelaySeconds: 90 } }', '90000', 94],
    ['prod-concordat', "{ members: { settings: { DRAIN_TIMEOUT_MS: '100000' } } }", '5000', 107],
    ['prod-concordat-validator', '{}', '5000', 30],
    ['prod-concordat-validator', '{ guards: { validator: { settings: { SHUTDOWN_DELAY_MS: 40000 } } } }', '40000', 44],
  ])(
    'gives a pod a termination grace period longer than its configured shutdown time (workload: %s, Helm values: %s)',
    (name, values, delay, graceSeconds) => {
      const pod = podOf(name, values);
      expect([pod.env['SHUTDOWN_DELAY_MS'], pod.graceSeconds]).toEqual([delay, graceSeconds]);
    },
  );

  it('can set up keys for several administrators, and refuses to require more approvals than there are administrators', () => {
    const { objects, notes } = renderChart([join(VALUES, 'everything.yaml')]);
    const job = podTemplates(objects).find(({ owner }) => owner.endsWith('-provision'));
    expect(job?.spec.initContainers?.[0]?.args).toEqual(
      expect.arrayContaining(['--operators=3', '--operator-threshold=2']),
    );
    expect(notes).toContain('operator-2.json');
    expect(() => podOf('provision', '{ identities: { operators: 1, operatorThreshold: 2 } }')).toThrow(
      'identities.operatorThreshold is 2, but identities.operators is 1',
    );
  });

  it('generates as many operator keys as a threshold needs that is set alone', () => {
    const { args } = podOf('provision', '{ identities: { operatorThreshold: 2 } }');
    expect(args).toEqual(expect.arrayContaining(['--operators=2', '--operator-threshold=2']));
  });

  it('creates no genesis that TOTAL_NODES or BYZANTINE_THRESHOLD contradicts', () => {
    const members = (values: string) => () => podOf('provision', `{ members: { ${values} } }`);
    expect(members("settings: { TOTAL_NODES: '7' }")).toThrow('TOTAL_NODES is 7, but members.founders is 4');
    expect(members("settings: { BYZANTINE_THRESHOLD: '2' }")).toThrow('needs members.founders=7');
    expect(members("founders: 7, settings: { TOTAL_NODES: '7', BYZANTINE_THRESHOLD: '2' }")).not.toThrow();
  });

  it('passes `helm lint --strict`', () => {
    expect(spawnSync(process.env['HELM_BIN'] ?? '', ['lint', '--strict', CHART], { encoding: 'utf8' }).status).toBe(0);
  });

  it('contains current copies of the rules and dashboards in observability/', () => {
    const script = resolve(__dirname, '../../copy-observability.mjs');
    expect(spawnSync(process.execPath, [script, '--check'], { encoding: 'utf8' }).stderr).toBe('');
  });

  it('lists every value of its schema in values.yaml', () => {
    const values = readFileSync(join(CHART, 'values.yaml'), 'utf8');
    const schema = JSON.parse(readFileSync(join(CHART, 'values.schema.json'), 'utf8')) as Properties;
    const isListed = (name: string): boolean => new RegExp(`^[^#\\n]*\\b${name}:`, 'm').test(values);
    // Helm adds `global` when this chart is used as a subchart.
    expect(leavesOf(schema).filter((name) => name !== 'global' && !isListed(name))).toEqual([]);
  });

  it('prints installation notes on deleting the key Secrets and on API access', () => {
    const { notes } = renderChart();
    expect(notes).toContain('4 members, of which 1 may fail or be Byzantine');
    expect(notes).toContain('delete secret prod-concordat-operator prod-concordat-authority');
    expect(notes).toContain('get secret prod-concordat-tokens');
    expect(renderChart([join(VALUES, 'own-secrets.yaml')]).notes).not.toContain('delete secret');
  });
});
