import { QuotaWatch } from './quota-watch';

interface Client {
  name: string;
  used: Record<string, number>;
  status?: string;
}

/** Returns a watch over clients whose limits are all 100, and of whom each page lists one. */
function watchOf(all: Client[]) {
  const clients = {
    list: ({ party, after }: { party: string; after: string }) => {
      const index = all.findIndex(({ name }) => name > after);
      return { clients: [{ ...all[index], party }], next: index + 1 < all.length ? all[index]!.name : null };
    },
    status: ({ status = 'active' }: Client) => status,
    quotas: ({ used }: Client) => [{ used, max: { bytes: 100, keys: 100, leases: 100 } }],
  };
  const logged: object[] = [];
  const member = { nodeId: 'acme', now: () => 0, shared: { view: { clients } } };
  return { logged, watch: new QuotaWatch(member as never, { warn: (fields) => logged.push(fields) }) };
}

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
