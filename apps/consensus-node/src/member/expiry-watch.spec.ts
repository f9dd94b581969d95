import { DAY_MS } from '@concordat/protocol';
import { ExpiryWatch } from './expiry-watch';

interface Client {
  name: string;
  expires_at: number | null;
  state?: string;
}

/** Returns a watch at time 0 over clients of whom each page lists one. */
function watchOf(all: Client[]) {
  const list = ({ party, after }: { party: string; after: string }) => {
    const index = all.findIndex(({ name }) => name > after);
    const next = index + 1 < all.length ? all[index]!.name : null;
    return { clients: [{ state: 'admitted', ...all[index], party }], next };
  };
  const logged: object[] = [];
  const member = { nodeId: 'acme', now: () => 0, shared: { view: { clients: { list } } } };
  return { logged, watch: new ExpiryWatch(member as never, { warn: (fields) => logged.push(fields) }) };
}

it.each([
  [null, 'admitted', 0],
  [7 * DAY_MS + 1, 'admitted', 0],
  [7 * DAY_MS, 'admitted', 1],
  [1, 'admitted', 1],
  [0, 'admitted', 0],
  [1, 'revoked', 0],
])('counts a client that expires in %s ms and is %s as %i', (expiresAt, state, count) => {
  const { watch } = watchOf([{ name: 'payer', expires_at: expiresAt, state }]);
  watch.check(0);
  expect([watch.count, watch.problems().length]).toEqual([count, count]);
});

it('names a client once, only in the log, and ends the problem when its party extends it', () => {
  const payer: Client = { name: 'payer', expires_at: DAY_MS };
  const { watch, logged } = watchOf([{ name: 'lasting', expires_at: null }, payer]);
  const countAt = (nowMs: number): number => {
    watch.check(nowMs);
    return watch.count;
  };
  expect([0, 4_999, 5_000, 10_000, 15_000].map(countAt)).toEqual([0, 0, 1, 1, 1]);
  expect(logged).toEqual([{ clients: ['acme/payer'] }]);
  expect(JSON.stringify(watch.problems())).not.toContain('payer');
  payer.expires_at = null;
  expect([20_000, 25_000].map(countAt)).toEqual([1, 0]);
});
