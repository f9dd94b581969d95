import 'reflect-metadata';
import { fromHex, toBase64Url } from '@concordat/protocol';
import { controllersModule, createTestApp } from '@concordat/service/testing';
import { until } from '@concordat/until';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { validatorHandlers } from './handlers';
import { golden, goldenCertificate, goldenMessage, WatchedSwarm } from './testing/watched-swarm';

describe('the REST API of the service that audits consensus messages', () => {
  let swarm: WatchedSwarm;
  let app: NestFastifyApplication;

  beforeAll(async () => {
    swarm = new WatchedSwarm();
    swarm.answers.set('cluster.epochs', goldenCertificate('epochs'));
    app = await createTestApp({
      module: controllersModule(
        'validator',
        { handlers: validatorHandlers(swarm.validator, swarm.metrics), metrics: swarm.metrics },
        () => [],
      ),
      bodyBytesMax: 1 << 20,
      logger: { error: (fields) => expect(fields).toBeUndefined() },
      onFatal: (error) => expect(error).toBeUndefined(),
    });
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
  });
  afterAll(() => app.close());

  async function post(kind: string, payload: object): Promise<{ status: number; body: Record<string, unknown> }> {
    const response = await app.inject({ method: 'POST', url: `/api/v1/validate/${kind}`, payload });
    return { status: response.statusCode, body: response.json<Record<string, unknown>>() };
  }

  it('validates messages, certificates and evidence, and counts the verdicts in its metrics', async () => {
    const message = toBase64Url(goldenMessage('commit'));
    expect(await post('message', { message })).toMatchObject({
      status: 200,
      body: { verdict: 'valid', kind: 'commit' },
    });
    const decision = goldenCertificate('decision-epoch-1');
    for (const body of [decision, { certificate: decision }])
      expect(await post('certificate', body)).toMatchObject({ status: 200, body: { verdict: 'valid' } });
    expect(await post('evidence', { proof: message, id: 'x' })).toMatchObject({ body: { verdict: 'invalid' } });
    const series = 'validator_validations_total{kind="certificate",verdict="valid"}';
    expect([await swarm.series(series), await swarm.series('validator_valid_ratio')]).toEqual([2, 0.75]);
  });

  it('includes messages observed on the bus in its statistics', async () => {
    const busy = new WatchedSwarm();
    await busy.validator.start();
    const { get_validator_status: handler } = validatorHandlers(busy.validator, busy.metrics);
    const status = async () => handler({}, { document: undefined, header: () => undefined });
    expect(await status()).toEqual({
      ...{ total_validations: 0, success_rate: null, average_confidence: null, security_events: 0 },
    });
    const bytes = goldenMessage('commit');
    const forged = bytes.with(70, (bytes[70] ?? 0) ^ 1);
    for (const said of [bytes, goldenMessage('status'), goldenMessage('checkpoint'), forged])
      busy.deliver(`bft.${busy.genesis.swarm}.consensus.n1.commit`, said);
    await until('four validations', async () => (await status()).total_validations >= 4);
    expect(await status()).toMatchObject({ total_validations: 4, success_rate: 0.75, average_confidence: 1 });
  });

  it('accepts evidence as JSON fields or as base64url bytes', async () => {
    const { fields, hex } = golden('sdk/client', 'evidence-equivocation') as {
      fields: Record<string, unknown>;
      hex: string;
    };
    const holds = { status: 200, body: { verdict: 'valid', kind: 'equivocation', details: { accused: 'n2' } } };
    expect(await post('evidence', fields)).toMatchObject(holds);
    expect(await post('evidence', { proof: toBase64Url(fromHex(hex)) })).toMatchObject(holds);
    expect(await post('evidence', { ...fields, accused: 'nobody' })).toMatchObject({ body: { verdict: 'invalid' } });
  });

  it("verifies a secret poll's record and its individual votes, and rejects a vote copied from another voter", async () => {
    const record = goldenCertificate('ballot') as { casts: { voter: number; vote: string }[] };
    expect(await post('ballot', record)).toMatchObject({
      status: 200,
      body: { verdict: 'valid', details: { cast: 4 } },
    });
    const fields = ['swarm_id', 'epoch', 'table_hash', 'id', 'question', 'key'];
    const matter = Object.entries(record).filter(([field]) => fields.includes(field));
    const paper = { format: 'concordat.ballot-paper.v1', ...Object.fromEntries(matter) };
    const verdicts = [];
    for (const { voter, vote } of record.casts) verdicts.push((await post('ballot', { paper, voter, vote })).body);
    // The last voter copied the first voter's vote.
    expect(verdicts.map(({ verdict }) => verdict)).toEqual(['valid', 'valid', 'valid', 'invalid']);
    expect(verdicts.at(-1)).toMatchObject({ confidence: 1, details: { code: 'bad_choice' } });
  });

  it.each([
    ['message', {}, 'message'],
    ['message', { message: '*' }, 'message'],
    ['message', { message: '', more: 1 }, 'more'],
    ['evidence', { proof: 7 }, 'proof'],
    ['certificate', { swarm_key: {} }, 'body'],
  ])('returns 400 for a malformed %s request: %j', async (kind, payload, field) => {
    expect(await post(kind, payload)).toMatchObject({
      status: 400,
      body: { error: { code: 'INVALID_FIELD', details: [{ field }] } },
    });
  });

  it('returns its health, its stored evidence and the epoch chain', async () => {
    const get = async (url: string): Promise<unknown> => (await app.inject({ method: 'GET', url })).json();
    expect(await get('/health')).toEqual({ status: 'healthy', epoch: 1, members: ['n0', 'n1', 'n2', 'n3'] });
    expect(await get('/api/v1/evidence')).toMatchObject({ evidence: [{ node_id: 'n2' }], next: null });
    expect(await get('/api/v1/cluster/epochs?after=0')).toEqual(goldenCertificate('epochs'));
  });
});
