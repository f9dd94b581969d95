import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createKeyFile, nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint, type GuardRole } from '@concordat/guards';
import { createEpochTable, digest, genesisToJson, nodeId, swarmId, type Genesis } from '@concordat/protocol';
import { DETECTION_DEFAULTS } from '@concordat/threat-detection';
import { configure } from './config';

describe('settings of a security monitor', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-monitor-'));
  const path = (name: string): string => join(folder, name);
  afterAll(() => rmSync(folder, { recursive: true }));

  const operator = createKeyFile(path('operator.json'), 'ed25519');
  const { publicKey } = createKeyFile(path('key.json'), 'ed25519');
  const members = Array.from({ length: 4 }, (_, index) => ({
    nodeId: nodeId(`n${index}`),
    publicKey: createKeyFile(path(`n${index}.json`), 'ed25519').publicKey,
  }));
  const table = createEpochTable({ members, operators: [operator.publicKey] });
  const genesis: Genesis = { swarm: 's', random: digest('1'.repeat(64)), table };
  writeFileSync(path('genesis.json'), JSON.stringify(genesisToJson(genesis)));
  const signer = { publicKey: operator.publicKey, sign: signatureSuite('ed25519').prepareSigner(operator.privateKey) };
  const appointmentOf = (role: GuardRole): string => {
    const guard = { nodeId: 'm', role, publicKey, until: Date.now() + 60_000 };
    writeFileSync(path(role), JSON.stringify(appoint(swarmId(nativeHash, genesis), guard, signer)));
    return path(role);
  };
  const env = {
    GENESIS_FILE: path('genesis.json'),
    KEY_FILE: path('key.json'),
    APPOINTMENT_FILE: appointmentOf('security-monitor'),
  };

  it('have defaults for everything except the identity files', () => {
    const { settings, identity, detection } = configure(env);
    expect([settings.HTTP_PORT, settings.PROTECTION_LEVEL, identity.nodeId]).toEqual([8101, 'standard', 'm']);
    expect(detection).toEqual(DETECTION_DEFAULTS);
  });

  it('ignore surrounding quotes and carriage returns', () => {
    const plain = {
      ...env,
      DETECT_LATE_SHARE: '0.25',
      LOG_PRETTY: 'true',
      NATS_URL: 'tls://a:4222',
      HTTP_PORT: '8105',
    };
    const messy = Object.fromEntries(Object.entries(plain).map(([name, text]) => [name, `"${text}"\r`]));
    expect(configure(messy).settings).toEqual(configure(plain).settings);
  });

  it('can override a detection threshold', () => {
    const { detection } = configure({ ...env, DETECT_LATE_SHARE: '0.25' });
    expect(detection).toEqual({ ...DETECTION_DEFAULTS, lateShare: 0.25 });
  });

  it.each([
    ['DETECT_REPLAYS must be a number above 0', { DETECT_REPLAYS: '0' }],
    ['appoints the role orchestrator', { APPOINTMENT_FILE: appointmentOf('orchestrator') }],
  ])(
    'are rejected if a value is invalid or the authorization file belongs to another service (error: "%s")',
    (says, wrong) => expect(() => configure({ ...env, ...wrong })).toThrow(says),
  );
});
