import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type IIngress } from 'kubernetes-models/networking.k8s.io/v1/Ingress';
import { type IService } from 'kubernetes-models/v1/Service';
import { parse, parseAllDocuments } from 'yaml';
import { CHART, type RenderedChart, renderChart } from './objects';
import { containersOf, ofKind, podTemplates } from './pods';

const CLI = resolve(__dirname, '../../../dist/apps/cli/main.cjs');
const PAGE = { ingress: { enabled: true, host: 'approve.example.org' } };
const API = { ingress: { enabled: true, host: 'api.example.org' } };

function render(values: object, chart = CHART): RenderedChart {
  writeFileSync('values.json', JSON.stringify(values));
  return renderChart(['values.json'], chart);
}

/** Runs the provisioning Job's command, and returns its directory. */
function provisioned({ objects }: RenderedChart): string {
  const { args = [] } = podTemplates(objects)
    .flatMap(containersOf)
    .find(({ name }) => name === 'provision')!;
  const out = mkdtempSync('identities-');
  execFileSync(process.execPath, [CLI, ...args.map((each) => each.replace(/^--out=.*/, `--out=${out}`))]);
  return out;
}

const urlsIn = (out: string): URL[] =>
  [...readFileSync(`${out}/client/context.json`, 'utf8').matchAll(/\w+:\/\/[^",]+/g)].map(([url]) => new URL(url));

const routesOf = ({ objects }: RenderedChart): string[] =>
  ofKind<IIngress>(objects, 'Ingress')
    .flatMap(({ spec }) => spec?.rules?.[0]?.http?.paths ?? [])
    .map(({ path = '', backend }) => `${path} ${backend.service?.name ?? ''}`);

const userIdsOf = ({ objects }: RenderedChart): string[] => [
  ...new Set(podTemplates(objects).map(({ spec: { securityContext: ids } }) => [ids?.runAsUser, ids?.fsGroup].join())),
];

describe("the provisioning Job's files", () => {
  it('have only addresses of Services, each of which exactly one certificate names', () => {
    const chart = render({});
    const out = provisioned(chart);
    const services = ofKind(chart.objects, 'Service').map(({ metadata }) => `${metadata.name}.swarms.svc`);
    const certificates = readdirSync(out, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('/tls.pem'))
      .map((file) => new X509Certificate(readFileSync(`${out}/${file}`)));
    expect(urlsIn(out)).toHaveLength(4 + 2 + 3);
    expect(readFileSync(`${out}/prod-concordat-nats-0/nats-server.conf`, 'utf8')).toContain('http: "0.0.0.0:8222"');
    for (const { hostname } of urlsIn(out)) {
      expect(services).toContain(hostname);
      expect(certificates.filter((certificate) => certificate.checkHost(hostname))).toHaveLength(1);
    }
  });

  it("have an external broker's address without its password, and become Secrets that the Job may read", () => {
    const chart = render({ api: { tls: false }, nats: { externalUrl: 'nats://members:secret@broker.example:4333' } });
    const out = provisioned(chart);
    const others = urlsIn(out).filter(({ protocol }) => protocol !== 'http:');
    expect(others.map(String)).toEqual(['nats://broker.example:4333']);
    expect(readFileSync(`${out}/nats-0/nats-server.conf`, 'utf8')).toContain('http: "127.0.0.1:8222"');
    const role = JSON.stringify(ofKind(chart.objects, 'Role'));
    expect(readdirSync(out).filter((name) => !role.includes(`"prod-concordat-${name}"`))).toEqual(['.gitignore']);
  });

  it.each([
    [{}, 'ca.pem'],
    [{ NATS_TLS_CA_FILE: '' }, undefined],
  ])('trust the same authority for an external broker as members with the settings %j', (settings, file) => {
    const out = provisioned(render({ members: { settings }, nats: { externalUrl: 'tls://broker.example:4222' } }));
    const context = JSON.parse(readFileSync(`${out}/client/context.json`, 'utf8')) as { nats_ca?: string };
    expect(context.nats_ca).toBe(file);
  });
});

describe('the Ingresses', () => {
  it("publish the approvers' page alone", () => {
    const chart = render({ approverPage: PAGE });
    expect(routesOf(chart)).toEqual(['/approve prod-concordat-approvers', '/api/v1/approver prod-concordat-approvers']);
    expect(chart.notes).not.toContain('WARNING');
  });

  it("send the approvers' requests to one member, also beside the API", () => {
    expect(routesOf(render({ api: API, approverPage: { member: 'node-2' } }))).toEqual([
      '/approve prod-concordat-node-2',
      '/api/v1/approver prod-concordat-node-2',
      '/ prod-concordat',
    ]);
  });

  it('cause a warning if they expose the API without tokens', () => {
    expect(render({ api: { ...API, allowAnonymous: true } }).notes).toMatch(/WARNING: .* whole API at api.example.org/);
    expect(render({ api: API }).notes).not.toContain('WARNING');
  });

  it.each([
    ['the last member is node-3', { approverPage: { ...PAGE, member: 'node-4' } }],
    ['its own host name', { approverPage: PAGE, api: PAGE }],
  ])('reject values with the error "%s"', (error, values) => {
    expect(() => render(values)).toThrow(error);
  });
});

describe("the approvers' page without the chart's Ingress", () => {
  const SERVICE = { service: { enabled: true } };

  it('has all other objects, and the page is not published by default', () => {
    const withoutIngress = render({ approverPage: PAGE }).objects.filter(({ kind }) => kind !== 'Ingress');
    expect(render({ approverPage: SERVICE }).objects).toEqual(withoutIngress);
    expect(JSON.stringify(render({}).objects)).not.toMatch(/prod-concordat-approvers|APPROVER_PORT/);
  });

  it("has the Service, port, paths and certificate that the guide's route and TLS policy name", () => {
    const [, example = ''] = /```yaml\n(apiVersion: gateway[^`]+)```/.exec(readFileSync(`${CHART}/README.md`, 'utf8'))!;
    const [route, policy] = parseAllDocuments(example).map((each) => (each.toJS() as { spec: unknown }).spec);
    const chart = render({ approverPage: SERVICE });
    const { metadata, spec } = ofKind<IService>(chart.objects, 'Service').find((each) =>
      each.spec?.ports?.some(({ targetPort }) => targetPort === 'approvers'),
    )!;
    const [port] = spec!.ports!;
    const matches = routesOf(render({ approverPage: PAGE })).map((each) => ({ path: { value: each.split(' ')[0] } }));
    expect(route).toMatchObject({ rules: [{ matches, backendRefs: [{ name: metadata.name, port: port!.port }] }] });
    expect(policy).toMatchObject({ targetRefs: [{ name: metadata.name, sectionName: port!.name }] });

    const out = provisioned(chart);
    const certificate = new X509Certificate(readFileSync(`${out}/node-0/tls.pem`));
    const { hostname } = (policy as { validation: { hostname: string } }).validation;
    expect(certificate.checkHost(hostname)).toBe(hostname);
    expect(certificate.verify(new X509Certificate(readFileSync(`${out}/client/ca.pem`)).publicKey)).toBe(true);
  });

  it.each([
    [true, 'https'],
    [false, 'http'],
  ])('tells the controller its protocol if api.tls is %s', (tls, protocol) => {
    const { objects } = render({ approverPage: SERVICE, api: { tls } });
    const service = ofKind<IService>(objects, 'Service').find(({ metadata }) => metadata.name.endsWith('-approvers'));
    expect(service?.spec?.ports).toMatchObject([{ name: protocol, appProtocol: protocol }]);
  });
});

it.each([
  [{ runAsUser: 1_000_680_000, fsGroup: 5 }, '1000680000,5'],
  [{ runAsUser: null, runAsGroup: null, fsGroup: null }, ','],
])('all pods take their ids from %j', (podSecurityContext, ids) => {
  expect(userIdsOf(render({ podSecurityContext }))).toEqual([ids]);
});

describe('the values of release 0.4.0', () => {
  it('work without the newer defaults, as with --reuse-values', () => {
    cpSync(CHART, 'reused', { recursive: true });
    const defaults = parse(readFileSync('reused/values.yaml', 'utf8')) as object;
    const isNew = (key: string) =>
      ['podSecurityContext', 'approverPage', 'testWaitSeconds', 'generateTokens', 'allowAnonymous'].includes(key);
    writeFileSync(
      'reused/values.yaml',
      JSON.stringify(defaults, (key, value: unknown) => (isNew(key) ? undefined : value)),
    );
    const pages = [{ approverPage: PAGE }, { approverPage: { service: { enabled: true } } }];
    for (const values of [{ api: API }, ...pages, { podSecurityContext: { runAsUser: 7 } }])
      expect(render(values, './reused').objects).toEqual(render(values).objects);
  });
});
