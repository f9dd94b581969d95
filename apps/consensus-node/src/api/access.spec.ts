import 'reflect-metadata';
import { type Role } from '@concordat/api';
import { type Access, type Caller, permissionsOf, OPEN_ACCESS } from '@concordat/service';
import { createMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { FakeMember } from '../testing/fake-member';
import { createHttpApp } from '../testing/http-app-of';

const access: Access = {
  who: (authorization): Caller | undefined =>
    authorization === undefined || authorization === 'wrong'
      ? undefined
      : { name: 'somebody', role: authorization as Role },
};
const propose = ['POST', '/api/v1/propose', { value: 1 }] as const;

describe('token-based access control', () => {
  let app: NestFastifyApplication;
  beforeAll(async () => {
    app = await createHttpApp({
      member: new FakeMember(),
      metrics: createMetrics(undefined, { processMetrics: false }),
      accessPolicy: { ...OPEN_ACCESS, access, permissionOf: permissionsOf('member') },
      logger: { error: () => undefined },
      onFatal: () => undefined,
    });
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
  });
  afterAll(() => app.close());

  const call = async (method: 'GET' | 'POST' | 'HEAD', url: string, payload?: object, authorization?: string) => {
    const headers = authorization === undefined ? {} : { authorization };
    const response = await app.inject({ method, url, headers, ...(payload && { payload }) });
    const isJson = String(response.headers['content-type']).includes('json') && response.body !== '';
    const { error } = isJson ? response.json<{ error?: { code: string; message: string } }>() : {};
    return { status: response.statusCode, code: error?.code, message: error?.message, headers: response.headers };
  };

  it.each([
    ['GET', '/api/v1/health'],
    ['GET', '/metrics'],
    ['GET', '/livez'],
    ['GET', '/readyz'],
    ['HEAD', '/api/v1/health'],
  ] as const)('%s %s needs no token', async (method, url) => {
    expect((await call(method, url)).status).toBe(200);
  });

  it.each([
    ['GET', '/api/v1/history', 'reader'],
    ['HEAD', '/api/v1/history', 'reader'],
    ['GET', '/api/v1/cluster/status', 'reader'],
    ['POST', '/api/v1/validate/message', 'reader'],
    ['POST', '/api/v1/propose', 'proposer'],
    ['POST', '/api/v1/ballots', 'proposer'],
    ['POST', '/api/v1/ballots/n1:2:1/votes', 'proposer'],
    ['POST', '/api/v1/cluster/leave', 'proposer'],
    ['POST', '/api/v1/reputation/update', 'proposer'],
    ['GET', '/api/v1/state/key', 'reader'],
    ['GET', '/api/v1/state/watch', 'reader'],
    ['POST', '/api/v1/state/read', 'reader'],
    ['POST', '/api/v1/state/read/00', 'reader'],
    ['POST', '/api/v1/state/attest', 'reader'],
    ['POST', '/api/v1/state/put', 'proposer'],
    ['POST', '/api/v1/state/delete', 'proposer'],
    ['POST', '/api/v1/state/delete-prefix', 'proposer'],
    ['POST', '/api/v1/state/txn', 'proposer'],
    ['POST', '/api/v1/state/grant', 'proposer'],
    ['POST', '/api/v1/state/renew', 'proposer'],
    ['POST', '/api/v1/state/revoke', 'proposer'],
    ['POST', '/api/v1/state/acquire', 'proposer'],
    ['POST', '/api/v1/state/release', 'proposer'],
    ['POST', '/api/v1/state/submit', 'proposer'],
  ] as const)('%s %s requires the role %s', async (method, url, least) => {
    const payload = method === 'POST' ? {} : undefined;
    expect((await call(method, url, payload)).status).toBe(401);
    expect((await call(method, url, payload, 'wrong')).status).toBe(401);
    if (least === 'proposer')
      expect(await call(method, url, payload, 'reader')).toMatchObject({ status: 403, code: 'FORBIDDEN' });
    for (const role of [least, 'operator'])
      expect([401, 403]).not.toContain((await call(method, url, payload, role)).status);
  });

  it('distinguishes a missing token, an invalid token and an insufficient role', async () => {
    const nobody = await call(...propose);
    expect(nobody).toMatchObject({
      code: 'UNAUTHENTICATED',
      headers: { 'www-authenticate': 'Bearer realm="concordat"' },
    });
    const stranger = await call(...propose, 'wrong');
    expect(stranger.headers['www-authenticate']).toBe('Bearer realm="concordat", error="invalid_token"');
    expect(stranger.message).not.toContain('wrong');
    expect((await call(...propose, 'reader')).message).toBe(
      'somebody has the role reader, but this operation requires the role proposer',
    );
  });

  it('rejects an oversized unauthenticated request with 401, not 413', async () => {
    const payload = 'x'.repeat(20_000_000);
    const response = await app.inject({ method: 'POST', url: '/api/v1/propose', payload });
    expect(response.statusCode).toBe(401);
  });

  it('returns 404 for an unknown route without requiring a token', async () => {
    expect(await call('GET', '/api/v1/nowhere')).toMatchObject({ status: 404, code: 'NOT_FOUND' });
  });
});
