import { createEpochTable, type EpochTable, nodeId } from '@concordat/protocol';
import { type Environment, SettingsError } from '@concordat/service';
import { loadSettings } from './load-settings';
import { DEFAULTS } from './settings';
import { type NodeSettings, settleSettings } from './swarm-settings';

const table: EpochTable = createEpochTable({
  members: [1, 2, 3, 4].map((i) => ({ nodeId: nodeId(`n${i}`), publicKey: new Uint8Array(32).fill(i), weight: 1 })),
});
const needed = { NODE_ID: 'n1', DATA_DIR: '/d', GENESIS_FILE: '/g.json', KEY_FILE: '/k.json' };

function settle(env: Environment, file?: string): NodeSettings {
  const read = (path: string): Uint8Array => {
    if (file === undefined) throw new Error(`no ${path}`);
    return Buffer.from(file);
  };
  return settleSettings(
    loadSettings({ ...(file === undefined ? {} : { CONFIG_FILE: 'c.json' }), ...env }, read),
    table,
    [],
  );
}

function problemsOf(env: Environment, file?: string): string[] {
  try {
    settle(env, file);
    return [];
  } catch (error) {
    if (!(error instanceof SettingsError)) throw error;
    for (const { key, message } of error.problems) expect(error.message).toContain(`${key} ${message}`);
    return error.problems.map(({ key }) => key);
  }
}

describe('member settings', () => {
  it('have defaults', () => {
    const { local, replica } = settle(needed);
    expect(local).toMatchObject({
      ...needed,
      NATS_URL: 'nats://127.0.0.1:4222',
      HTTP_HOST: '127.0.0.1',
      HTTP_PORT: 8002,
      LOG_LEVEL: 'info',
      LOG_PRETTY: false,
      GROUP_COMMIT: 'auto',
    });
    expect(replica).toEqual({
      phaseTimeoutMs: 500,
      viewChangeTimeoutMs: 1000,
      viewChangeTimeoutMaxMs: 4000,
      statusIntervalMs: 100,
      quietAfterMs: 8_000,
      batchSize: 500,
      pipelineDepth: 8,
      eagerDepth: 1,
      fastPath: true,
      poolEnvelopesMax: 20_000,
      snapshotGap: 5000,
      poolBytesMax: 32 * 1024 * 1024,
    });
  });

  it('come from the config file, and environment variables override them', () => {
    const file = JSON.stringify({ phase_timeout_ms: 700, batch_size: '20', log_pretty: true, node_id: 'other' });
    const { local, replica } = settle({ ...needed, BATCH_SIZE: '30' }, file);
    expect([local.NODE_ID, local.LOG_PRETTY]).toEqual(['n1', true]);
    expect([replica.phaseTimeoutMs, replica.batchSize]).toEqual([700, 30]);
  });

  it('fix a timeout that is set explicitly, but not one that comes from a profile', () => {
    const { replica } = settle({ ...needed, PROFILE: 'edge', PHASE_TIMEOUT_MS: '2000' });
    expect([replica.isPhaseTimeoutFixed, replica.isViewChangeTimeoutFixed]).toEqual([true, undefined]);
  });

  it('treat an empty value as unset', () => {
    expect(
      settle({ ...needed, PHASE_TIMEOUT_MS: '', PROFILE: '', TOTAL_NODES: '', CONFIG_FILE: '' }).replica.phaseTimeoutMs,
    ).toBe(500);
  });

  it.each([
    ['low-latency', {}, { batchSize: 100, pipelineDepth: 16, eagerDepth: 4, phaseTimeoutMs: 300 }],
    ['low-latency', { BATCH_SIZE: '7' }, { batchSize: 7, pipelineDepth: 16 }],
    ['high-throughput', {}, { batchSize: 1000, phaseTimeoutMs: 2000, viewChangeTimeoutMaxMs: 16000 }],
    ['high-throughput', { PHASE_TIMEOUT_MS: '900' }, { phaseTimeoutMs: 900, batchSize: 1000 }],
  ])(
    'take their defaults from the selected tuning profile, and explicit values override those (profile %s, explicit values %p)',
    (PROFILE, given, expected) => {
      expect(settle({ ...needed, PROFILE, ...given }).replica).toMatchObject(expected);
    },
  );

  it.each([{ PROFILE: 'edge' }, { EDGE_OPTIMIZED: 'true' }])(
    'switch to the defaults for small devices when edge mode is enabled (environment: %p)',
    (env) => {
      const { local, replica } = settle({ ...needed, ...env });
      expect(local).toMatchObject({ COMPRESSION_ENABLED: true, NATS_PING_INTERVAL_MS: 15_000 });
      expect(replica).toMatchObject({ statusIntervalMs: 250, idleStatusIntervalMs: 500, batchSize: 100 });
      expect(replica).not.toHaveProperty('quietAfterMs');
      expect(settle(needed).replica).not.toHaveProperty('idleStatusIntervalMs');
      expect(settle({ ...needed, ...env, COMPRESSION_ENABLED: 'false' }).local.COMPRESSION_ENABLED).toBe(false);
    },
  );

  it('use the timing of the tuning profile named in PROFILE, even if EDGE_OPTIMIZED also requests small-device defaults', () => {
    const { local, replica } = settle({ ...needed, EDGE_OPTIMIZED: 'true', PROFILE: 'low-latency' });
    expect(local).toMatchObject({ COMPRESSION_ENABLED: true, GROUP_COMMIT: 'sync' });
    // The idle status interval must be less than a third of the 300 ms phase timeout, and also longer than the normal
    // status interval. No value meets both conditions here, so no idle interval is set.
    expect(replica).toMatchObject({ pipelineDepth: 16, phaseTimeoutMs: 300 });
    expect(replica).not.toHaveProperty('idleStatusIntervalMs');
    const given = { IDLE_STATUS_INTERVAL_MS: '500', PHASE_TIMEOUT_MS: '1500' };
    expect(problemsOf({ ...needed, ...given })).toEqual(['IDLE_STATUS_INTERVAL_MS']);
    const asked = { ...needed, EDGE_OPTIMIZED: 'true', PHASE_TIMEOUT_MS: '1000' };
    expect(settle(asked).replica.idleStatusIntervalMs).toBe(333);
  });

  const bad: readonly [string, Environment][] = [
    ['NODE_ID', { NODE_ID: 'a.b' }],
    ['NODE_ID', { NODE_ID: '' }],
    ['HTTP_PORT', { HTTP_PORT: '65536' }],
    ['HTTP_PORT', { HTTP_PORT: '80.5' }],
    ['HTTP_HOST', { HTTP_HOST: 'a b' }],
    ['HTTP_HOST', { HTTP_HOST: 'localhost:8002' }],
    ['NATS_URL', { NATS_URL: 'not a url' }],
    ['NATS_URL', { NATS_URL: 'http://127.0.0.1:8002' }],
    ['TRACES_URL', { TRACES_URL: 'http://:4318' }],
    ['BATCH_SIZE', { BATCH_SIZE: '1_000' }],
    ['KEY_FILE', { KEY_FILE: '~/key.json' }],
    ['PHASE_TIMEOUT_MS', { PHASE_TIMEOUT_MS: 'soon' }],
    ['PHASE_TIMEOUT_MS', { PHASE_TIMEOUT_MS: '0' }],
    ['PHASE_TIMEOUT_MS', { PHASE_TIMEOUT_MS: '1e3' }],
    ['VIEW_CHANGE_TIMEOUT_MS', { VIEW_CHANGE_TIMEOUT_MS: '5000', VIEW_CHANGE_TIMEOUT_MAX_MS: '4000' }],
    ['STATUS_INTERVAL_MS', { STATUS_INTERVAL_MS: '-1' }],
    ['BATCH_SIZE', { BATCH_SIZE: '0' }],
    ['PIPELINE_DEPTH', { PIPELINE_DEPTH: '0' }],
    ['EAGER_DEPTH', { EAGER_DEPTH: '0' }],
    ['POOL_ENVELOPES_MAX', { POOL_ENVELOPES_MAX: '0' }],
    ['POOL_BYTES_MAX', { POOL_BYTES_MAX: '1' }],
    ['SNAPSHOT_GAP', { SNAPSHOT_GAP: '0' }],
    ['RETAIN_MEBIBYTES', { RETAIN_MEBIBYTES: '15' }],
    ['RETAIN_MEBIBYTES', { RETAIN_MEBIBYTES: '10Gi' }],
    ['RETAIN_AGE_MS', { RETAIN_AGE_MS: '30' }],
    ['RETAIN_SEQUENCES', { RETAIN_SEQUENCES: '-1' }],
    ['GROUP_COMMIT', { GROUP_COMMIT: 'never' }],
    ['LOG_LEVEL', { LOG_LEVEL: 'loud' }],
    ['LOG_PRETTY', { LOG_PRETTY: 'yes' }],
    ['PROFILE', { PROFILE: 'toString' }],
    ['TOTAL_NODES', { TOTAL_NODES: '5' }],
    ['BYZANTINE_THRESHOLD', { BYZANTINE_THRESHOLD: '0' }],
    ['CONSENSUS_THRESHOLD', { CONSENSUS_THRESHOLD: '2' }],
    ['CONSENSUS_PROTOCOL', { CONSENSUS_PROTOCOL: 'hotstuff' }],
    ['WEIGHTED_VOTING', { WEIGHTED_VOTING: 'true' }],
    ['REQUIRE_SIGNATURES', { REQUIRE_SIGNATURES: 'false' }],
    ['ENABLE_CRYPTO', { ENABLE_CRYPTO: 'false' }],
    ['EDGE_OPTIMIZED', { EDGE_OPTIMIZED: 'yes' }],
    ['COMPRESSION_ENABLED', { COMPRESSION_ENABLED: '1' }],
    ['COMPRESSION_MIN_BYTES', { COMPRESSION_MIN_BYTES: '63' }],
    ['IDLE_STATUS_INTERVAL_MS', { IDLE_STATUS_INTERVAL_MS: '-1' }],
    ['NATS_PING_INTERVAL_MS', { NATS_PING_INTERVAL_MS: '0' }],
    ['EVENT_LOOP_SAMPLE_MS', { EVENT_LOOP_SAMPLE_MS: '9' }],
    ['REPUTATION_DECAY', { REPUTATION_DECAY: '0.5' }],
    ['REPUTATION_WHATEVER', { REPUTATION_WHATEVER: '1' }],
    ['MIN_REPUTATION', { MIN_REPUTATION: '0.1' }],
    ['CONFIG_FILE', { CONFIG_FILE: '/nowhere.json' }],
  ];
  it.each(bad)('are rejected with an error that names the invalid setting (setting %s, environment %p)', (key, env) => {
    expect(problemsOf({ ...needed, ...env })).toEqual([key]);
  });

  it.each([
    ['invalid JSON', '{', ['CONFIG_FILE']],
    ['a top-level array', '[]', ['CONFIG_FILE']],
    ['an unknown name', '{"batchsize": 1}', ['batchsize (in c.json, line 1)']],
    ['an upper-case name', '{"BATCH_SIZE": 1}', ['BATCH_SIZE (in c.json, line 1)']],
    ['an object as a value', '{"batch_size": {}}', ['batch_size (in c.json, line 1)']],
    ['a bad value', '{"batch_size": "many"}', ['batch_size (in c.json, line 1)']],
    ['a repeated name', '{"batch_size": 1,\r\n"batch_size": 2}', ['CONFIG_FILE']],
    ['an unknown name below others', '{\r\n"batch_size": 1,\r\n"size": 2}', ['size (in c.json, line 3)']],
    ['an unsupported setting', '{"min_reputation": 0.1}', ['min_reputation (in c.json, line 1)']],
  ])('reject a config file with %s', (_, file, keys) => {
    expect(problemsOf(needed, file)).toEqual(keys);
  });

  it('accept redundant environment variables that only repeat a value from the genesis or a default', () => {
    const agreed = { TOTAL_NODES: '4', BYZANTINE_THRESHOLD: '1', CONSENSUS_PROTOCOL: 'pbft', WEIGHTED_VOTING: 'false' };
    const off = {
      REPUTATION_ENABLED: 'false',
      EDGE_OPTIMIZED: 'false',
      COMPRESSION_ENABLED: 'false',
      REQUIRE_SIGNATURES: 'true',
      ENABLE_CRYPTO: 'true',
      CONSENSUS_THRESHOLD: '3',
    };
    expect(problemsOf({ ...needed, ...agreed, ...off, HOME: '/root', NODE_ENV: 'production' })).toEqual([]);
  });

  it('ignore surrounding quotes, spaces and carriage returns', () => {
    const plain: Environment = {
      ...DEFAULTS,
      ...needed,
      HTTP_NAMES: 'a,b',
      TRACES_URL: 'http://127.0.0.1:4318/v1/traces',
    };
    const messy = Object.fromEntries(Object.entries(plain).map(([name, text]) => [name, ` "${String(text)}" \r`]));
    expect(settle(messy)).toEqual(settle(plain));
    expect(problemsOf({ ...messy, CONFIG_FILE: '""', LOG_PRETTY: 'True', MIN_REPUTATION: "'False'" })).toEqual([]);
  });

  it('load from a UTF-8 or UTF-16 file, but not from a Latin-1 file', () => {
    const text = '\uFEFF{\r\n "data_dir": "/Büro ",\r\n "batch_size": "20"\r\n}';
    const { DATA_DIR: _, ...others } = needed;
    const load = (file: Buffer) => loadSettings({ ...others, CONFIG_FILE: 'c.json' }, () => file);
    for (const file of [Buffer.from(text), Buffer.from(text, 'utf16le')])
      expect(load(file)).toMatchObject({ settings: { DATA_DIR: '/Büro', BATCH_SIZE: 20 }, problems: [] });
    const [problem] = load(Buffer.from(text, 'latin1')).problems;
    expect(problem).toEqual({ key: 'CONFIG_FILE', message: 'is not UTF-8 or UTF-16 text: c.json' });
  });

  it('reject an invalid NATS_URL without printing its password', () => {
    const env = { ...needed, NATS_URL: 'nats://me:pass word@broker' };
    expect(problemsOf(env)).toEqual(['NATS_URL']);
    expect(() => settle(env)).toThrow(/^(?!.*pass word)/);
  });

  it('report all invalid values in one error', () => {
    const keys = bad.map(([key]) => key);
    const all = Object.assign({}, ...bad.map(([, env]) => env)) as Environment;
    expect(new Set(problemsOf({ ...all, NODE_ID: 'a.b' }))).toEqual(new Set([...keys, 'DATA_DIR', 'GENESIS_FILE']));
  });
});
