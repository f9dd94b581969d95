import { createEpochTable, nodeId } from '@concordat/protocol';
import { type Environment } from '@concordat/service';
import { loadSettings } from './load-settings';
import { LOCAL, PROFILES } from './settings';
import { type NodeSettings, settleSettings } from './swarm-settings';

const table = createEpochTable({
  members: [1, 2, 3, 4].map((i) => ({ nodeId: nodeId(`n${i}`), publicKey: new Uint8Array(32).fill(i), weight: 1 })),
});
const needed = { NODE_ID: 'n1', DATA_DIR: '/d', GENESIS_FILE: '/g.json', KEY_FILE: '/k.json' };

function settle(env: Environment): NodeSettings {
  const loaded = loadSettings({ ...needed, ...env }, () => new Uint8Array(0));
  return settleSettings(loaded, table, []);
}

/** Covers each order of magnitude, and the limits of the ranges. */
const NUMBERS = [
  ...[0, 3, 16, 64, 90, 65_535, 1 << 17, 1 << 20, 2 ** 32, 2 ** 34, 2 ** 52],
  ...[60_000, 600_000, 3_600_000, 86_400_000, 31_536_000_000, 3_153_600_000_000],
  ...Array.from({ length: 10 }, (_, power) => 10 ** power),
];

/** Each setting that takes a number, with the valid ones among NUMBERS. */
const RANGES = Object.entries(LOCAL)
  .map(([name, schema]) => ({ name, values: NUMBERS.filter((value) => schema.safeParse(`${value}`).data === value) }))
  .filter(({ values }) => values.length > 0);

describe('member settings that constrain each other', () => {
  it.each(['', ...Object.keys(PROFILES)])('accept any one setting across its range (profile %p)', (PROFILE) => {
    expect(RANGES.map(({ name }) => name)).toContain('VIEW_CHANGE_TIMEOUT_MAX_MS');
    for (const { name, values } of RANGES)
      for (const value of values) {
        const { local, replica } = settle({ PROFILE, [name]: String(value) });
        const violated = Object.entries({
          kept: Reflect.get(local, name) === value,
          cap: replica.viewChangeTimeoutMs <= replica.viewChangeTimeoutMaxMs,
          idle: 3 * (replica.idleStatusIntervalMs ?? 0) < replica.phaseTimeoutMs,
          batch: replica.batchSize <= table.batchRequestsMax,
          window: replica.pipelineDepth <= table.windowSize,
        }).filter(([, holds]) => !holds);
        expect([name, value, violated]).toEqual([name, value, []]);
      }
  });

  it.each([
    [{ VIEW_CHANGE_TIMEOUT_MS: '10000' }, { viewChangeTimeoutMaxMs: 10_000 }],
    [{ VIEW_CHANGE_TIMEOUT_MS: '4000' }, { viewChangeTimeoutMaxMs: 4_000 }],
    [{ VIEW_CHANGE_TIMEOUT_MAX_MS: '600' }, { viewChangeTimeoutMs: 600 }],
    [{ IDLE_STATUS_INTERVAL_MS: '1000' }, { phaseTimeoutMs: 3_001, idleStatusIntervalMs: 1_000 }],
    [{ STATUS_INTERVAL_MS: '1000' }, { phaseTimeoutMs: 3_001 }],
    [{ PHASE_TIMEOUT_MS: '100' }, { statusIntervalMs: 100 }],
    [
      { STATUS_INTERVAL_MS: '1000', PHASE_TIMEOUT_MS: '500' },
      { statusIntervalMs: 1_000, phaseTimeoutMs: 500 },
    ],
    [{ EAGER_DEPTH: '16' }, { pipelineDepth: 16 }],
  ])('move a default only as far as %p requires', (env, expected) => {
    expect(settle(env).replica).toMatchObject(expected);
  });

  it('let long round trips raise a timeout that followed another setting', () => {
    expect(settle({ IDLE_STATUS_INTERVAL_MS: '1000' }).replica).not.toHaveProperty('isPhaseTimeoutFixed');
  });

  it.each([
    [
      { VIEW_CHANGE_TIMEOUT_MS: '10000', VIEW_CHANGE_TIMEOUT_MAX_MS: '4000' },
      'VIEW_CHANGE_TIMEOUT_MS is 10000, but must be at most VIEW_CHANGE_TIMEOUT_MAX_MS, which is 4000',
    ],
    [
      { IDLE_STATUS_INTERVAL_MS: '500', PHASE_TIMEOUT_MS: '1500' },
      'IDLE_STATUS_INTERVAL_MS is 500, but must be less than a third of PHASE_TIMEOUT_MS, which is 1500',
    ],
  ])('reject the explicit values %p with an error that names both', (env, message) => {
    expect(() => settle(env)).toThrow(message);
  });

  it('are capped by the genesis, with a warning only for an explicit value', () => {
    expect(settle({ BATCH_SIZE: '1001', EAGER_DEPTH: '1000' })).toMatchObject({
      replica: { batchSize: 1_000, pipelineDepth: table.windowSize },
      warnings: ['BATCH_SIZE is 1001, but the member uses 1000, the batch_requests_max of the genesis'],
    });
  });
});
