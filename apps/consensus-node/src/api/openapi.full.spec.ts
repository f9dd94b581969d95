import type { KeyProgress } from '@concordat/modules';
import 'reflect-metadata';
import { type OpenApiDocument, openApiDocument, operationsOf } from '@concordat/api';
import { encodeGrowth, LogChain, signHead } from '@concordat/audit-log';
import { SIGNATURE_HEADER } from '@concordat/client/internal';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint, NoteWriter } from '@concordat/guards';
import {
  digest,
  millis,
  sequence,
  toBase64Url,
  utf8Text,
  ZERO_DIGEST,
  type Operation as Change,
  PROTOCOL_VERSION,
} from '@concordat/protocol';
import { createMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Ajv2020 } from 'ajv/dist/2020';
import { runDemo } from '../demo/demo-run';
import { DemoRunner } from '../demo/demo-runner';
import { voterKey, withBallots } from '../testing/ballot-swarm';
import { proven, signedChange } from '../testing/changes';
import { FakeMember, OPERATOR } from '../testing/fake-member';
import { stateEnvelope } from '../testing/state-calls';
import { createHttpApp } from '../testing/http-app-of';

const told = operationsOf('member').flatMap(({ http }) => http ?? []);
type Call = (typeof told)[number];
interface Request {
  /** The values of the path parameters, in order. */
  readonly at?: readonly string[];
  readonly query?: string;
  readonly body?: unknown;
  readonly header?: string;
  readonly status?: number;
}

const suite = signatureSuite('ed25519');
const signerOf = ({ publicKey, privateKey }: typeof OPERATOR) => ({ publicKey, sign: suite.prepareSigner(privateKey) });
const document = openApiDocument('member');
/** Returns the JSON pointer to a schema in the OpenAPI document. Slashes in names are escaped as ~1. */
const pointer = (...keys: readonly string[]): string =>
  `member#/${keys.map((key) => encodeURIComponent(key.replaceAll('~', '~0').replaceAll('/', '~1'))).join('/')}`;
const schemas = new Ajv2020({ strict: false, allErrors: true }).addSchema(document, 'member');

/**
 * Validates a value against its schema in the OpenAPI document. Returns the errors, or undefined if the value is valid.
 */
function differences(value: unknown, ...place: readonly string[]): unknown {
  const check = schemas.getSchema(pointer(...place));
  if (check === undefined) return `no schema at ${place.join(' ')}`;
  return check(value) === true ? undefined : { value, errors: check.errors };
}

describe("a member's OpenAPI document", () => {
  const answered = new Set<Call>();
  const routes = new Set<string>();
  let member: FakeMember;
  let app: NestFastifyApplication;

  beforeEach(async () => {
    member = new FakeMember();
    app = await createHttpApp({
      member,
      metrics: createMetrics(undefined, { processMetrics: false }),
      logger: { error: (fields) => expect(fields).toBeUndefined() },
      onFatal: (error) => expect(error).toBeUndefined(),
    });
    // Nest registers its routes during initialization, so the hook must be added first.
    app
      .getHttpAdapter()
      .getInstance()
      .addHook('onRoute', ({ method, url }) => {
        for (const each of [method].flat()) routes.add(`${each} ${url}`);
      });
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
  });
  afterEach(() => {
    member.shared.stop();
    return app.close();
  });

  /** Sends a request, and validates both the request and the response against the OpenAPI document. */
  async function call(what: Call, request: Request = {}): Promise<Record<string, unknown>> {
    const { at = [], query = '', body, header, status = 200 } = request;
    const [method = '', path = ''] = what.split(' ');
    const place = ['paths', path, method.toLowerCase()];
    const values = [...at];
    const response = await app.inject({
      method: method as 'GET' | 'POST',
      url: `${path.replaceAll(/\{\w+\}/g, () => encodeURIComponent(values.shift() ?? ''))}${query}`,
      ...(header === undefined ? {} : { headers: { [SIGNATURE_HEADER]: header } }),
      ...(body === undefined ? {} : { payload: body as object }),
    });
    expect([what, response.statusCode, response.body]).toEqual([what, status, expect.anything()]);
    const type = String(response.headers['content-type']).split(';')[0] ?? '';
    const isJson = type === 'application/json';
    const answer = isJson ? response.json<Record<string, unknown>>() : { text: response.body };
    const content = [...place, 'responses', String(status), 'content', type, 'schema'];
    expect(differences(isJson ? answer : response.body, ...content)).toBeUndefined();
    if (body !== undefined)
      expect(differences(body, ...place, 'requestBody', 'content', 'application/json', 'schema')).toBeUndefined();
    answered.add(what);
    return answer;
  }
  const propose = async (query = '?wait=true') =>
    String(
      (await call('POST /api/v1/propose', { body: { value: { a: [1] }, priority: 'high' }, query }))['proposal_id'],
    );

  it('matches the proposal endpoints', async () => {
    await propose('');
    await call('POST /api/v1/propose-many', { body: { values: [1, {}] }, query: '?wait=true' });
    const id = await propose();
    await call('GET /api/v1/consensus/{proposal_id}', { at: [id] });
    await call('GET /api/v1/why', { query: `?proposal_id=${id}` });
    await call('GET /api/v1/history', { query: '?limit=1' });
    await call('GET /api/v1/cluster/decisions', { query: '?from=1' });
    member.decidesAtOnce = false;
    await call('GET /api/v1/consensus/{proposal_id}', { at: [await propose('')] });
    await call('GET /api/v1/consensus/{proposal_id}', { at: ['n1:2:99'], status: 404 });
  });

  it('matches the decisions, submit and vote endpoints', async () => {
    await propose();
    await call('GET /api/v1/decisions', { query: '?after=0&limit=5' });
    const request = { value: Buffer.from('1'), category: 'general', priority: 'normal', proposer: '' } as const;
    const requests = [{ ...request, metadata: new Uint8Array(0), expiresAt: millis(member.now() + 1_000) }];
    const { privateKey } = suite.generate();
    const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: member.swarmId });
    const envelope = toBase64Url(signer.signEnvelope({ firstNonce: 1n, requests }).bytes);
    for (const query of ['', '?wait=true']) await call('POST /api/v1/submit', { body: { envelope }, query });
    const proof = member.equivocation(0, 'commit', 1);
    if (proof.kind !== 'equivocation') throw new Error('another proof');
    const { statement, signature } = proof.first;
    const vote = { ...statement, voter: 'n0', phase: 'commit', signature: toBase64Url(signature) };
    await call('POST /api/v1/vote', { body: vote, status: 202 });
  });

  it('matches the health, status and epoch endpoints', async () => {
    await call('GET /api/v1/health');
    await call('GET /api/v1/cluster/status');
    await call('GET /metrics');
    await call('GET /api/v1/cluster/epochs');
    await call('GET /api/v1/cluster/epochs/confirm/{nonce}', { at: [ZERO_DIGEST] });
    await call('GET /api/v1/cluster/certified', { status: 404 });
    const content = { stateDigest: digest('5'.repeat(64)), boundary: sequence(0), nextTableHash: ZERO_DIGEST };
    member.stable = { sequence: sequence(16), content, signatures: [] };
    await call('GET /api/v1/cluster/certified');
    await call('GET /livez');
    await call('GET /readyz');
    member.reachable = [];
    await call('GET /readyz', { status: 503 });
    await call('GET /api/v1/health', { status: 503 });
  });

  it('matches the threshold key endpoints', async () => {
    const id = await propose();
    await call('GET /api/v1/cluster/key', { status: 404 });
    const [signature, hash] = [new Uint8Array(96), digest('a'.repeat(64))];
    const certificate = { publicKey: new Uint8Array(48), transcript: new Uint8Array(64), claims: [] };
    const content = { stateDigest: hash, boundary: sequence(0), nextTableHash: hash };
    member.swarmKeys = {
      progress: { dealings: [], certificate } as unknown as KeyProgress,
      publicShares: { publicShares: [signature], dealings: [{ dealer: 2, digest: signature }] },
      checkpoints: [{ sequence: sequence(8), content }],
      partOf: () => signature,
      sign: () => Promise.resolve({ epoch: 0, signature }),
    };
    await call('GET /api/v1/cluster/key');
    await call('GET /api/v1/cluster/shares');
    await call('GET /api/v1/cluster/checkpoint');
    await call('GET /api/v1/consensus/{proposal_id}/certificate', { at: [id] });
  });

  it('matches the membership and control endpoints', async () => {
    const change = async (what: Call, operation: Change, status = 200): Promise<void> => {
      const { body, header } = signedChange(member.swarmId, operation, OPERATOR);
      await call(what, { body, header, status });
    };
    const [leaves, stays] = [{ node_id: 'n0' }, { node_id: 'n3' }];
    const key = proven(member.swarmId, 'n4', suite.generate());
    member.healthOf = { n4: { public_keys: [key.public_key] } };
    await call('POST /api/v1/changes/check', { body: { change: { kind: 'join', ...key } } });
    await change('POST /api/v1/cluster/join', { kind: 'join', nonce: 1, ...key, capabilities: ['gpu'] });
    await change('POST /api/v1/cluster/isolate', { kind: 'isolate', nonce: 2, ...stays, proof: 'AQ' });
    await change('POST /api/v1/cluster/release', { kind: 'release', nonce: 3, ...stays });
    const rotated = proven(member.swarmId, 'n3', suite.generate());
    await change('POST /api/v1/cluster/rotate', { kind: 'rotate', nonce: 4, ...rotated });
    await change('POST /api/v1/cluster/upgrade', {
      kind: 'upgrade',
      nonce: 5,
      ...stays,
      protocol: PROTOCOL_VERSION + 1,
    });
    const score = { ...stays, behavior_score: 0.5, reason: 'late' };
    await change('POST /api/v1/reputation/update', { kind: 'reputation', nonce: 6, ...score });
    await change('POST /api/v1/cluster/leave', { kind: 'leave', nonce: 7, ...leaves, f: 0 });
    await change('POST /api/v1/cluster/leave', { kind: 'leave', nonce: 8, ...leaves }, 409);
    await call('POST /api/v1/cluster/join', { body: { node_id: 'n8', capabilities: ['gpu'], initial_reputation: 1 } });
    const note = new NoteWriter(member.swarmId, signerOf(OPERATOR), Date.now).write('command', { kind: 'reconcile' });
    await call('POST /api/v1/control', { body: note });
  });

  it('matches the evidence and validation endpoints', async () => {
    member.proofs.push(member.equivocation(3, 'commit', 7));
    const { evidence } = await call('GET /api/v1/evidence');
    await call('GET /api/v1/evidence/{id}', { at: [(evidence as { id: string }[])[0]?.id ?? ''] });

    await call('POST /api/v1/validate/{kind}', { at: ['message'], body: { message: 'AQ' } });
  });

  it('matches the ballot endpoints', async () => {
    const swarm = withBallots(member);
    const question = { question: 'Shall we?', choices: ['yes', 'no'], voters: [voterKey(0)], duration_ms: 60_000 };
    const id = String((await call('POST /api/v1/ballots', { body: question }))['ballot']);
    await swarm.until(() => swarm.view(id).digest !== undefined);
    const { voter, vote, signature } = swarm.vote(id, 0, 0);
    const body = { voter, vote: toBase64Url(vote), signature: toBase64Url(signature) };
    await call('GET /api/v1/ballots/{ballot}/record', { at: [id], status: 409 });
    await call('POST /api/v1/ballots/{ballot}/votes', { at: [id], body });
    await swarm.until(() => swarm.members[1]?.countOf(id) !== undefined);
    await call('GET /api/v1/ballots/{ballot}', { at: [id] });
    await call('GET /api/v1/ballots');
    await call('GET /api/v1/ballots/{ballot}/record', { at: [id] });
  });

  it('matches the endpoints that record audit log checkpoints', async () => {
    const logger = suite.generate();
    const chain = new LogChain(nativeHash);
    chain.append({ kind: 'gap', from: 1, through: 2 }, 1, false);
    const head = { log: 'logger', size: 1, root: chain.tree.root().toHex() };
    const appointed = {
      nodeId: 'logger',
      role: 'memory-logger',
      publicKey: logger.publicKey,
      until: member.now() + 1,
    } as const;
    const growth = {
      head: signHead(member.swarmId, head, signerOf(logger)),
      appointment: appoint(member.swarmId, appointed, signerOf(OPERATOR)),
      proof: [],
    };
    member.heads = [{ ...head, sequence: sequence(1) }];
    await call('POST /api/v1/cluster/log-heads', { body: JSON.parse(utf8Text(encodeGrowth(growth))) });
    await call('GET /api/v1/cluster/log-heads');
  });

  it('matches the key, lease and lock endpoints', async () => {
    const post = (what: string, body: object) => call(`POST /api/v1/state/${what}` as Call, { body });
    const get = (what: string, query = '') => call(`GET /api/v1/state${what}` as Call, { query });
    await post('grant', { ttl_ms: 1000 });
    await post('put', { key: 'a', value: 'b', lease: 1 });
    await post('acquire', { name: 'l', lease: 1 });
    await post('txn', { if: [{ lock: 'l', fence: 3 }], then: [{ op: 'get', key: 'a' }] });
    await post('submit', stateEnvelope(member, [{ op: 'put', key: 'c', value: '' }]).body);
    await post('read', stateEnvelope(member, [{ op: 'get', key: 'c' }]).body);
    await get('/key', '?key=a');
    await get('/lock', '?name=l');
    await get('/watch', '?after=0&attest=true');
    for (const what of ['', '/keys', '/locks', '/leases']) await get(what);
    await call('POST /api/v1/state/put', { body: { key: 'a', value: '', if_revision: 0 }, status: 409 });
  });

  it('matches the demo endpoint', async () => {
    const run = jest.spyOn(DemoRunner.prototype, 'run');
    run.mockImplementation(({ seed = 1, ...question }) => Promise.resolve(runDemo({ ...question, seed })));
    await call('GET /api/v1/demo/multi-agent', { query: '?num_agents=4&byzantine_count=1&seed=3' });
  });

  it('is served as JSON, and as an HTML page without scripts or external resources', async () => {
    expect(await call('GET /api/docs/openapi.json')).toEqual(JSON.parse(JSON.stringify(document)));
    const { text } = await call('GET /api/docs');
    for (const what of told) expect(text).toContain(`<code>${what.split(' ')[1] ?? ''}</code>`);
    expect(String(text).match(/(src|href|url|import)\W{1,3}(https?:)?\/\//g)).toBeNull();
    expect(text).not.toContain('<script');
  });

  it('lists every GET and POST route of the server, and no route that the server lacks', () => {
    const patterns = [...routes].filter((route) => /^(GET|POST) /.test(route));
    expect(patterns.length).toBeGreaterThan(20);

    const fits = (route: string, what: string): boolean =>
      new RegExp(`^${route.replaceAll(/:\w+/g, '[^/]+')}$`).test(what);
    expect(patterns.filter((route) => !told.some((what) => fits(route, what)))).toEqual([]);
    expect(told.filter((what) => !patterns.some((route) => fits(route, what)))).toEqual([]);
    // Check only the operations without an example request. The end-to-end tests cover the others.
    const signed = operationsOf('member').filter(({ example, request, document }) => !example && (request ?? document));
    expect(signed.filter(({ http }) => http !== undefined && !answered.has(http))).toEqual([]);
  });

  it('has a schema that rejects malformed proposal responses', () => {
    const answer = [
      'paths',
      '/api/v1/consensus/{proposal_id}',
      'get',
      'responses',
      '200',
      'content',
      'application/json',
    ];
    for (const wrong of [{}, { proposal_id: 'n1:2:1', status: 'decided' }, { error: {} }])
      expect(differences(wrong, ...answer, 'schema')).toMatchObject({ value: wrong });
  });

  it('has no dangling reference and no unused schema', () => {
    const text = JSON.stringify(document satisfies OpenApiDocument);
    const referred = new Set([...text.matchAll(/#\/components\/schemas\/(\w+)/g)].map(([, name]) => name));
    expect([...referred].sort()).toEqual(Object.keys(document.components.schemas).sort());
    expect(text).not.toContain('__schema');
  });
});
