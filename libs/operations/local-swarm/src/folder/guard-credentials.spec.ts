import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMON_DEFAULTS, configureGuard, GUARD_SETTINGS } from '@concordat/service';
import { temporaryFolder } from '@concordat/tooling/testing';
import { guardCredentials, type GuardCredentials } from './guard-credentials';
import { openSwarmState } from './state-folder';

const DAY_MS = 24 * 60 * 60 * 1_000;

describe('generated credentials for guards (monitoring services)', () => {
  const temporary = temporaryFolder();
  afterAll(temporary.remove);
  const scene = (name: string) => {
    const folder = join(temporary.path, name);
    const { genesis, genesisFile } = openSwarmState({ folder, swarm: 'local', nodes: 1 });
    const operatorKeyFile = join(folder, 'operator.json');
    const at = (nowMs: number): GuardCredentials =>
      guardCredentials({
        folder: join(folder, 'guards', 'orchestrator'),
        role: 'orchestrator',
        genesis,
        operatorKeyFile,
        nowMs,
      });
    return { genesisFile, at };
  };

  it('are accepted only by a guard with the matching role', () => {
    const { genesisFile, at } = scene('accepted');
    const { keyFile, appointmentFile } = at(Date.now());
    const env = { GENESIS_FILE: genesisFile, KEY_FILE: keyFile, APPOINTMENT_FILE: appointmentFile };
    const addresses = { ...COMMON_DEFAULTS, NATS_URL: 'nats://127.0.0.1:4222', HTTP_HOST: '127.0.0.1', HTTP_PORT: '0' };
    const { identity } = configureGuard(GUARD_SETTINGS, addresses, env, 'orchestrator');
    expect(identity.nodeId).toBe('orchestrator');
    expect(() => configureGuard(GUARD_SETTINGS, addresses, env, 'memory-logger')).toThrow(
      'appoints the role orchestrator',
    );
  });

  it('are valid for more than a year after every start', () => {
    const { at } = scene('year');
    for (const day of [0, 334, 336, 1_000]) {
      const nowMs = Date.now() + day * DAY_MS;
      const { value } = JSON.parse(readFileSync(at(nowMs).appointmentFile, 'utf8')) as { value: { until: number } };
      expect(value.until - nowMs).toBeGreaterThan(390 * DAY_MS);
    }
  });

  it('are renewed with the same key when less than 13 months of validity remains', () => {
    const { at } = scene('renewed');
    const nowMs = Date.now();
    const read = (papers: GuardCredentials): string[] =>
      [papers.keyFile, papers.appointmentFile].map((file) => readFileSync(file, 'utf8'));
    const [key, appointment] = read(at(nowMs));
    expect(read(at(nowMs + 334 * DAY_MS))).toEqual([key, appointment]);
    const [sameKey, renewed] = read(at(nowMs + 336 * DAY_MS));
    expect([sameKey, renewed === appointment]).toEqual([key, false]);
  });

  it('get a new key if the key file is damaged, and keep a backup of that file', () => {
    const { at } = scene('damaged-key');
    const { keyFile, appointmentFile } = at(Date.now());
    const good = readFileSync(keyFile, 'utf8');
    writeFileSync(keyFile, good.slice(0, 20));
    at(Date.now());
    const { public_key: key } = JSON.parse(readFileSync(keyFile, 'utf8')) as { readonly public_key: string };
    expect(good).not.toContain(key);
    expect(JSON.parse(readFileSync(appointmentFile, 'utf8'))).toMatchObject({ value: { public_key: key } });
    expect(readFileSync(`${keyFile}.damaged`, 'utf8')).toBe(good.slice(0, 20));
  });

  it("are reissued if the file with the operator's signed authorization is damaged", () => {
    const { at } = scene('damaged');
    const { appointmentFile } = at(Date.now());
    const good = readFileSync(appointmentFile, 'utf8');
    writeFileSync(appointmentFile, good.slice(0, 100));
    at(Date.now());
    expect(JSON.parse(readFileSync(appointmentFile, 'utf8'))).toMatchObject({ value: { role: 'orchestrator' } });
  });
});
