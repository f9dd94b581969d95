import { DEFAULT_LIMITS } from '@concordat/shared-state';
import { createMeters } from './meters';
import { createStateMetrics } from './state-metrics';

it("exports the shared state's usage, limits and usage ratios, also for a limit of 0", async () => {
  const meters = createMeters(undefined, { processMetrics: false });
  createStateMetrics(meters).sample({
    revision: 7,
    idempotencyBytes: 130,
    usage: { bytes: 900, keys: 5, leases: 0, history_bytes: 30, compacted: 0 },
    limits: { ...DEFAULT_LIMITS, bytes: 1_000, keys: 20, leases: 0, history_bytes: 40 },
  });
  const { body } = await meters.scrape();
  expect(body.split('\n').filter((line) => /^state_/.test(line) && !line.includes('_total'))).toEqual([
    'state_revision 7',
    ...['state_bytes 900', 'state_keys 5', 'state_leases 0', 'state_history_bytes 30'],
    'state_idempotency_bytes 130',
    ...['state_limit_bytes 1000', 'state_limit_keys 20', 'state_limit_leases 0', 'state_limit_history_bytes 40'],
    'state_used_ratio{limit="bytes"} 0.9',
    'state_used_ratio{limit="keys"} 0.25',
    'state_used_ratio{limit="leases"} 0',
  ]);
});
