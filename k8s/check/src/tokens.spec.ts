import { execFile, execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { type AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { consistencyErrors } from './consistency-errors';
import { type RenderedChart, renderChart } from './objects';
import { ofKind, podTemplates } from './pods';

const CLI = resolve(__dirname, '../../../dist/apps/cli/main.cjs');
const OWN = [{ name: 'a', role: 'reader', token_sha256: 'a'.repeat(64) }];
const MONITORING = { 'kubernetes.io/metadata.name': 'monitoring' };
const ANONYMOUS = { api: { allowAnonymous: true } };

function render(values: object): RenderedChart {
  writeFileSync('values.json', JSON.stringify(values));
  return renderChart(['values.json']);
}

describe('members and guards', () => {
  it.each([
    [{}, 'API_TOKENS_FILE=/etc/concordat/generated.json'],
    [{ tokens: OWN }, 'API_TOKENS_FILE=/etc/concordat/generated.json,/etc/concordat/tokens.json'],
    [{ tokens: OWN, generateTokens: false }, 'API_TOKENS_FILE=/etc/concordat/tokens.json'],
    [ANONYMOUS.api, 'ALLOW_ANONYMOUS=true'],
  ])('with api %j have only the setting %s', (api, setting) => {
    const { objects } = render({ api });
    const settings = podTemplates(objects)
      .filter(({ selector }) => selector !== undefined)
      .flatMap(({ spec }) => spec.containers[0]?.env ?? [])
      .filter(({ name }) => /TOKEN|ANONYMOUS/.test(name));
    expect(settings.map(({ name, value = '' }) => `${name}=${value}`)).toEqual(Array<string>(5).fill(setting));
    expect(consistencyErrors(objects, 4)).toEqual([]);
  });

  it.each([
    ['set api.allowAnonymous=true', { api: { generateTokens: false } }],
    ['api.tokens would have no effect', { api: { allowAnonymous: true, tokens: OWN } }],
    ['to networkPolicy.apiFrom', { ...ANONYMOUS, monitoring: { enabled: true } }],
    ['ALLOW_ANONYMOUS', { members: { settings: { ALLOW_ANONYMOUS: true } } }],
  ])('are not installed, with the error "%s"', (error, values) => {
    expect(() => render(values)).toThrow(error);
  });

  it.each([
    [{}, true],
    [ANONYMOUS, false],
    [{ ...ANONYMOUS, monitoring: { enabled: true }, networkPolicy: { apiFrom: [MONITORING] } }, true],
  ])('with %j admit the namespace of Prometheus, as the notes say: %s', (values, isAdmitted) => {
    const { objects, notes } = render(values);
    const texts = [JSON.stringify(ofKind(objects, 'NetworkPolicy')), notes];
    expect(texts.map((text) => text.includes(JSON.stringify(MONITORING)))).toEqual([isAdmitted, isAdmitted]);
  });
});

it('renders the same objects and notes each time, so they contain no generated token', () => {
  expect(render({})).toEqual(render({}));
});

describe('the Job for the tokens', () => {
  let kubernetes: Server;
  let status: number;
  let received: { readonly url: string; readonly secret: { readonly stringData: Record<string, string> } };

  beforeAll(async () => {
    execFileSync(process.execPath, [CLI, 'setup', 'provision', '--out=tls', '--nodes=1']);
    writeFileSync('account-token', 'account');
    const tls = { cert: readFileSync('tls/node-0/tls.pem'), key: readFileSync('tls/node-0/tls-key.pem') };
    kubernetes = createServer(tls, (request, response) => {
      void json(request).then((secret) => {
        received = { url: request.url ?? '', secret } as typeof received;
        response.writeHead(status).end(JSON.stringify(secret));
      });
    });
    await once(kubernetes.listen(0, '127.0.0.1'), 'listening');
  });
  afterAll(() => once(kubernetes.close(), 'close'));

  function runJob(answer: number): Promise<{ readonly stdout: string; readonly stderr: string }> {
    status = answer;
    const job = podTemplates(render({}).objects).find(({ owner }) => owner === 'Job prod-concordat-tokens');
    const { args = [], env: own = [] } = job!.spec.containers[0]!;
    const env = {
      ...Object.fromEntries(own.map(({ name, value }) => [name, value])),
      ACCOUNT_TOKEN_FILE: 'account-token',
      NODE_EXTRA_CA_CERTS: 'tls/node-0/ca.pem',
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: String((kubernetes.address() as AddressInfo).port),
    };
    return promisify(execFile)(process.execPath, ['-e', ...args], { env });
  }

  it('creates a Secret with a token for each role, and their digests', async () => {
    expect(await runJob(201)).toEqual({ stdout: 'The Secret prod-concordat-tokens was created.\n', stderr: '' });
    const { 'tokens.json': digests = '', ...tokens } = received.secret.stringData;
    expect(received.url).toBe('/api/v1/namespaces/swarms/secrets');
    expect(new Set(Object.values(tokens)).size).toBe(3);
    expect(JSON.parse(digests)).toMatchObject(
      Object.entries(tokens).map(([role, token]) => ({ role, token_sha256: hash('sha256', token) })),
    );
  });

  it('succeeds if the Secret exists', async () => {
    expect((await runJob(409)).stdout).toContain('already exists');
  });

  it('fails without printing a token if Kubernetes refuses', async () => {
    const failure = (await runJob(403).catch((thrown: unknown) => thrown)) as { code: number; stderr: string };
    expect(failure).toMatchObject({ code: 1, stderr: expect.stringContaining('403 Forbidden') as string });
    expect(failure.stderr).not.toMatch(/[0-9a-f]{64}/);
  });
});
