import 'reflect-metadata';
import { encodeGrowth, LogChain, type LogGrowth, signHead } from '@concordat/audit-log';
import { verifyBatch } from '@concordat/client/verify';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { appoint } from '@concordat/guards';
import { OUTCOMES, sequence, utf8Text } from '@concordat/protocol';
import { until } from '@concordat/until';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { FakeMember, OPERATOR } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown> & { readonly error?: { readonly code: string } };
}

describe('the REST API for the audit logger', () => {
  let member: FakeMember;
  let app: NestFastifyApplication;

  beforeEach(async () => {
    member = new FakeMember();
    app = await httpAppOf(member);
  });
  afterEach(() => app.close());

  async function ask(method: 'GET' | 'POST', path: string, payload?: object): Promise<Answer> {
    const url = `/api/v1/cluster/${path}`;
    const response = await app.inject({ method, url, ...(payload === undefined ? {} : { payload }) });
    return { status: response.statusCode, body: response.json() };
  }

  const suite = signatureSuite('ed25519');
  const growth = (): LogGrowth => {
    const { publicKey, privateKey } = suite.generate();
    const chain = new LogChain(nativeHash);
    chain.append({ kind: 'gap', from: 1, through: 2 }, 1, false);
    const [logger, operator] = [{ publicKey, privateKey }, OPERATOR].map((keys) => ({
      publicKey: keys.publicKey,
      sign: suite.prepareSigner(keys.privateKey),
    }));
    const until = member.now() + 1;
    return {
      head: signHead(member.swarmId, { log: 'logger', size: 1, root: chain.tree.root().toHex() }, logger!),
      appointment: appoint(member.swarmId, { nodeId: 'logger', role: 'memory-logger', publicKey, until }, operator!),
      proof: [],
    };
  };
  const witnessed = { log: 'logger', size: 1, root: 'ab'.repeat(32), sequence: sequence(1) };

  it('submits a signed audit log checkpoint to consensus unchanged, and responds once the checkpoint is recorded', async () => {
    const asked = growth();
    member.outcomeOf = ({ category, value }) => {
      expect([category, utf8Text(value)]).toEqual(['log_head', utf8Text(encodeGrowth(asked))]);
      member.heads = [witnessed];
      return OUTCOMES.decided;
    };
    expect(await ask('POST', 'log-heads', asked)).toEqual({ status: 200, body: witnessed });
    expect(await ask('GET', 'log-heads')).toEqual({
      status: 200,
      body: { node_id: 'n1', executed: 1, log_heads: [witnessed] },
    });
  });

  it('rejects an invalid audit log checkpoint without submitting it to consensus', async () => {
    member.headRefusal = 'the log has 3 entries, but had 4 before';
    const { status, body } = await ask('POST', 'log-heads', growth());
    expect([status, body.error?.code, member.decisions.records.length]).toEqual([409, 'HEAD_REFUSED', 0]);
  });

  it('accepts only one of several checkpoints submitted concurrently for the same audit log', async () => {
    member.outcomeOf = () => {
      member.heads = [witnessed];
      return OUTCOMES.decided;
    };
    member.decidesAtOnce = false;
    const submitted = jest.spyOn(member.gateway, 'propose');
    let responses = 0;
    const calls = Array.from({ length: 20 }, () => ask('POST', 'log-heads', growth()).finally(() => responses++));
    await until('each call is submitted or answered', () => submitted.mock.calls.length + responses === 20);
    expect(submitted).toHaveBeenCalledTimes(1);
    member.decide();
    const answers = await Promise.all(calls);
    expect(answers.filter(({ status }) => status === 200)).toHaveLength(1);
    expect(answers.filter(({ body }) => body.error?.code === 'HEAD_REFUSED')).toHaveLength(19);
    expect(member.decisions.records).toHaveLength(1);
  });

  it.each([
    ['invalid', OUTCOMES.invalid],
    ['expired', OUTCOMES.expired],
  ])(
    'returns the error NOT_EXECUTED if consensus discards a submitted audit log checkpoint as %s',
    async (_, outcome) => {
      member.outcomeOf = () => outcome;
      expect(await ask('POST', 'log-heads', growth())).toMatchObject({
        status: 503,
        body: { error: { code: 'NOT_EXECUTED' } },
      });
    },
  );

  it('returns decisions as a paginated list with valid certificates', async () => {
    for (const value of [1, 2, 3]) await member.gateway.propose(proposal(value)).then(() => member.decide());
    const { body } = await ask('GET', 'decisions?from=2&limit=1');
    expect(body).toMatchObject({ executed: 3, oldest: 1, decisions: [{ sequence: 2 }] });
    const [decision] = body['decisions'] as unknown[];
    expect(verifyBatch(decision, member.swarmId, member.epochs, verifierPrimitives('ed25519'))).toMatchObject({
      ...{ holds: true, sequence: 2, isIdle: false, batch: member.decisions.records[1]?.batch?.digest },
    });
    expect((await ask('GET', 'decisions?from=4')).body['decisions']).toEqual([]);
    expect((await ask('GET', 'decisions')).status).toBe(400);
  });

  it('serves one read of decisions at a time, and rejects excess requests with POOL_FULL', async () => {
    await member.gateway.propose(proposal(1)).then(() => member.decide());
    // Block the first read until the first response, so that the queue fills.
    const read = member.decisions.read.bind(member.decisions);
    jest.spyOn(member.decisions, 'read').mockImplementationOnce(async (...range) => {
      await Promise.race(requests);
      return read(...range);
    });
    const requests = Array.from({ length: 40 }, () => ask('GET', 'decisions?from=1'));
    const answers = await Promise.all(requests);
    const codes = answers.map(({ status, body }) => body.error?.code ?? status);
    expect(new Set(codes)).toEqual(new Set([200, 'POOL_FULL']));
    const { most, bytesMax } = member.decisions.reads;
    expect(most).toBe(1);
    expect(bytesMax).toBeLessThanOrEqual(256 * 1024);
  });
});

const proposal = (value: number) =>
  ({
    value: Buffer.from(JSON.stringify(value)),
    category: 'general',
    priority: 'normal',
    proposer: '',
    metadata: new Uint8Array(0),
    timeoutMs: 1_000,
  }) as const;
