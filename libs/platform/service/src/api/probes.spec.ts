import 'reflect-metadata';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { OPEN_ACCESS } from '../access/access-policy';
import { controllersModule, createTestApp } from '../testing/test-app';
import { BARE_GUARD } from '../testing/bare-guard';

afterEach(() => jest.restoreAllMocks());

describe('the readiness and liveness probes of a guard (monitoring service)', () => {
  const reasons: string[] = [];
  let app: NestFastifyApplication;
  beforeAll(async () => {
    app = await createTestApp({
      module: controllersModule('security-monitor', BARE_GUARD, () => reasons),
      bodyBytesMax: 1_000,
      accessPolicy: { ...OPEN_ACCESS, requestsPerSecond: 1 },
      logger: { error: () => undefined },
      onFatal: () => undefined,
    });
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
  });
  afterAll(() => app.close());

  const ask = async (url: string, remoteAddress = '127.0.0.1') => {
    const response = await app.inject({ url, remoteAddress });
    return [response.statusCode, response.json<unknown>()];
  };

  it('report not ready with a reason, but still alive, when the broker is unreachable', async () => {
    expect(await ask('/readyz')).toEqual([200, { ready: true, reasons: [] }]);
    reasons.push('it cannot reach the broker');
    expect(await ask('/readyz')).toEqual([503, { ready: false, reasons }]);
    expect(await ask('/livez')).toEqual([200, { alive: true }]);
  });

  it('are exempt from the rate limit', async () => {
    // Stop the clock, so that all requests fall into one period of the rate limit.
    jest.spyOn(performance, 'now').mockReturnValue(performance.now());
    const urls = ['/health', '/health', '/livez', '/readyz'];
    const answers = await Promise.all(urls.map((url) => ask(url, '10.0.0.1')));
    expect(answers.slice(1).map(([status]) => status)).toEqual([429, 200, 503]);
  });

  it('appear in the OpenAPI document', async () => {
    const [, document] = await ask('/api/docs/openapi.json');
    expect(document).toHaveProperty(['paths', '/readyz', 'get', 'responses', '503']);
    expect(document).toHaveProperty(['paths', '/livez', 'get', 'responses', '200']);
  });
});
