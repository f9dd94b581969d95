import { QuotaWatch } from './quota-watch';

interface Holder {
  name: string;
  used: Record<string, number>;
  party?: string;
  status?: string;
  reclaimable?: number;
  days?: number | null;
}

const forecastOf = ({ reclaimable = 0, days = null }: Partial<Holder>) => ({
  reclaimable_bytes: reclaimable,
  days_left: days,
});

const reportOf = (holder: Holder) => ({
  holder: holder.name,
  used: { bytes: 0, ...holder.used },
  max: { bytes: 100, keys: 100, leases: 100 },
  forecast: forecastOf(holder),
});

/** Returns a watch at acme over clients and shares whose limits are all 100. Each page lists one client. */
function watchOf(all: Holder[], shares: Holder[] = [], whole: Partial<Holder> = {}) {
  const clients = {
    list: ({ after }: { after: string }) => {
      const index = all.findIndex(({ name }) => name > after);
      return { clients: [{ party: 'acme', ...all[index] }], next: index + 1 < all.length ? all[index]!.name : null };
    },
    status: ({ status = 'active' }: Holder) => status,
    quotas: (client?: Holder) => (client === undefined ? shares : [client]).map(reportOf),
    forecast: () => forecastOf(whole),
  };
  const logged: object[] = [];
  const committee = { table: { members: [{ nodeId: 'acme' }] } };
  const member = { nodeId: 'acme', now: () => 0, committee, shared: { view: { clients } } };
  return { logged, watch: new QuotaWatch(member as never, { warn: (fields) => logged.push(fields) }) };
}

it.each([
  [0, ['share_nearly_full', 'quota_nearly_full']],
  [20, []],
])('reports a full share and quota with %i reclaimable bytes as %j', (reclaimable, codes) => {
  const full = { used: { bytes: 100 }, reclaimable };
  const { watch } = watchOf([{ name: 'acme/payer', ...full }], [{ name: '~pool', ...full }]);
  watch.check(0);
  expect(watch.problems().map(({ code }) => code)).toEqual(codes);
});

it("reports a party's share that one client's tickets fill, because its other clients cannot shrink them", () => {
  const { watch } = watchOf([{ name: 'idle', used: {} }], [{ name: 'acme', used: { bytes: 100 }, reclaimable: 90 }]);
  watch.check(0);
  expect(watch.problems()).toMatchObject([{ code: 'share_nearly_full' }]);
});

it.each([
  [[null, null, null], null],
  [[5, 9, null], 'payer'],
  [[5, 5, 9], 'acme'],
  [[5, 5, 5], null],
])('with %j days for a client, its share and the state, names %j as the room that ends first', (days, holder) => {
  const [client = null, share = null, whole = null] = days;
  const payer = { name: 'payer', party: 'globex', used: { bytes: 99 }, days: client };
  const { watch } = watchOf([payer], [{ name: 'acme', used: {}, days: share }], { days: whole });
  watch.check(0);
  expect(watch.room).toMatchObject({ holder, days_left: client });
  // Only the client's own party can raise its quota.
  expect(watch.count).toBe(0);
});

it.each([
  [{ bytes: 80 }, 'active', 0],
  [{ bytes: 81 }, 'active', 1],
  [{ bytes: 1, keys: 81 }, 'active', 1],
  [{ leases: 100 }, 'active', 0],
  [{ bytes: 100 }, 'revoked', 0],
])('counts a client that uses %j and is %s as %i', (used, status, count) => {
  const { watch } = watchOf([{ name: 'payer', used, status }]);
  watch.check(0);
  expect([watch.count, watch.problems().length]).toEqual([count, count]);
});

it('reads one page every 5 s, logs a client once, and ends the problem when the client has room', () => {
  const payer = { name: 'payer', used: { bytes: 90 } };
  const { watch, logged } = watchOf([{ name: 'idle', used: { bytes: 0 } }, payer]);
  const countAt = (nowMs: number) => {
    watch.check(nowMs);
    return watch.count;
  };
  expect([0, 4_999, 5_000, 10_000, 15_000].map(countAt)).toEqual([0, 0, 1, 1, 1]);
  expect(logged).toEqual([{ clients: ['acme/payer'] }]);
  expect(JSON.stringify(watch.problems())).not.toContain('payer');
  payer.used.bytes = 10;
  expect([20_000, 25_000].map(countAt)).toEqual([1, 0]);
});
