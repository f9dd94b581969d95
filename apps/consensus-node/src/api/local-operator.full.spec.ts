import 'reflect-metadata';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Role } from '@concordat/api';
import { createKeyFile } from '@concordat/crypto';
import { type Access, EVERYBODY, OPEN_ACCESS, type SettingProblem } from '@concordat/service';
import { createMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { FakeMember, OPERATOR } from '../testing/fake-member';
import { createHttpApp } from '../testing/http-app-of';
import { LocalOperator, readLocalOperator } from './local-operator';

const score = { node_id: 'n3', behavior_score: 0.95, reason: 'consistent_voting' };

describe("a local development member that signs requests on the operator's behalf", () => {
  const apps: NestFastifyApplication[] = [];
  let member: FakeMember;
  beforeEach(() => (member = new FakeMember()));
  afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));

  async function open(access: Access = EVERYBODY) {
    const app = await createHttpApp({
      member,
      metrics: createMetrics(undefined, { processMetrics: false }),
      accessPolicy: { ...OPEN_ACCESS, access },
      operator: new LocalOperator({ scheme: 'ed25519', ...OPERATOR }, () => 7),
      logger: { error: () => undefined },
      onFatal: () => undefined,
    });
    apps.push(app);
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
    return async (payload: object, options: object = {}, path = 'reputation/update') => {
      const response = await app.inject({ method: 'POST', url: `/api/v1/${path}`, payload, ...options });
      const body = response.json<Record<string, unknown> & { error?: { code: string; message: string } }>();
      return { status: response.statusCode, code: body.error?.code, body };
    };
  }

  it('signs membership requests from localhost, each with a new nonce', async () => {
    const ask = await open();
    expect(await ask(score)).toMatchObject({ status: 200, body: { new_reputation: 0.985 } });
    expect((await ask(score)).status).toBe(200);
    expect((await ask({ node_id: 'n0', f: 0 }, {}, 'cluster/leave')).body).toMatchObject({ cluster_size: 3 });
    expect((await ask({ ...score, reason: undefined })).code).toBe('INVALID_FIELD');
    expect((await ask([1])).code).toBe('INVALID_FIELD');
  });

  it("picks an unused nonce for a request without one, but keeps a caller's nonce even if it is already used", async () => {
    const ask = await open();
    expect((await ask({ ...score, nonce: 8 })).status).toBe(200);
    // This request has no nonce, so the member chooses one. Its fake clock suggests 7, but the member must choose a
    // nonce above 8, the last one used.
    expect((await ask(score)).status).toBe(200);
    expect((await ask({ ...score, nonce: 8 })).code).toBe('NONCE_USED');
  });

  it('picks a higher nonce when an already used timestamp nonce is an hour ahead of the clock', async () => {
    const ask = await open();
    expect((await ask({ ...score, nonce: 3_600_007 })).status).toBe(200);
    expect((await ask(score)).status).toBe(200);
    expect((await ask(score)).status).toBe(200);
  });

  it.each(['10.0.0.7', '::ffff:10.0.0.7', 'fe80::1'])(
    'rejects a request that does not come from localhost (source address: %s)',
    async (remoteAddress) => {
      const ask = await open();
      expect(await ask({ ...score, nonce: 1 }, { remoteAddress })).toMatchObject({ status: 403, code: 'UNAUTHORISED' });
    },
  );

  it('rejects a request with a foreign Host header (DNS rebinding)', async () => {
    const ask = await open();
    const headers = { host: 'evil.example', origin: 'http://evil.example' };
    expect((await ask({ ...score, nonce: 1 }, { headers })).code).toBe('UNAUTHORISED');
  });

  it('does not sign a request that already has a signature header', async () => {
    const ask = await open();
    const headers = { 'Concordat-Signature': 'key=AQ;signature=AQ' };
    expect((await ask({ ...score, nonce: 1 }, { headers })).code).toBe('UNAUTHORISED');
  });

  it('requires an access token with the operator role if token authentication is enabled', async () => {
    const ask = await open({ who: (role) => ({ name: 'somebody', role: role as Role }) });
    const stranger = { headers: { authorization: 'proposer' } };
    expect((await ask({ ...score, nonce: 1 }, stranger)).code).toBe('UNAUTHORISED');
    expect((await ask(score, { headers: { authorization: 'operator' } })).status).toBe(200);
  });

  it('loads the operator key only if the genesis marks the cluster as local and the key file is readable', () => {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-operator-'));
    try {
      const file = join(folder, 'operator.json');
      createKeyFile(file, 'ed25519');
      const read = (path: string, of: Parameters<typeof readLocalOperator>[1]) => {
        const problems: SettingProblem[] = [];
        return readLocalOperator(path, of, problems) === undefined ? problems[0]?.message : 'an operator';
      };
      expect(read(file, { local: true })).toBe('an operator');
      expect(read(file, {})).toMatch(/^is allowed only for a swarm whose genesis sets `local`/);
      expect(read(`${file}x`, { local: true })).toMatch(/^cannot be used/);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
