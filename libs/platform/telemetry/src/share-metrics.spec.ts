import { POOL } from '@concordat/shared-state';
import { createMeters } from './meters';
import { createShareMetrics } from './share-metrics';

it('exports the use of each limited share and the admitted clients, and drops a party that has left', async () => {
  const meters = createMeters(undefined, { processMetrics: false });
  const metrics = createShareMetrics(meters);
  const used = { bytes: 900, keys: 5, leases: 0, tickets: 0, clients: 2 };
  const forecast = { tickets_per_day: 1, remembered_keys: 1, reclaimable_bytes: 600, days_left: null };
  metrics.sample([{ holder: 'former', max: { keys: 10 }, used }]);
  metrics.sample([
    { holder: 'acme', max: { bytes: 1_000, leases: 0, records: 7 }, used },
    { holder: POOL, max: { bytes: 1_000, keys: 20 }, used, forecast },
  ]);
  expect(
    (await meters.scrape()).body.split('\n').filter((line) => line.startsWith('state_') && !line.endsWith(' 0')),
  ).toEqual([
    'state_share_used_ratio{party="acme",limit="bytes"} 0.9',
    'state_share_used_ratio{party="~pool",limit="bytes"} 0.3',
    'state_share_used_ratio{party="~pool",limit="keys"} 0.25',
    'state_admitted_clients{party="acme"} 2',
  ]);
});
