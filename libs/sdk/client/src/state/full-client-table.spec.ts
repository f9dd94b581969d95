import { RefusedRequest } from '../ask-members';
import { settled } from '../testing/fake-time';
import { envelopeIn, HISTORY, StateLink } from '../testing/state-link';

const { requestLifetimeMaxMs: KEPT_MS } = HISTORY.genesis.table;

/** Returns fake members that evict idle client keys, and reject unknown keys once `isFull` is set. */
function membersWithTable(): { link: StateLink; table: { isFull: boolean } } {
  const link = new StateLink();
  const table = { isFull: false };
  const usedAtMs = new Map<string, number>();
  link.all(({ question, honest }) => {
    if (question['envelope'] === undefined) return honest();
    const { signerKey } = envelopeIn(question);
    const isKnown = performance.now() - (usedAtMs.get(signerKey) ?? -Infinity) <= KEPT_MS;
    if (table.isFull && !isKnown)
      return Promise.reject(new RefusedRequest(429, 'POOL_FULL', 'the client table is full'));
    usedAtMs.set(signerKey, performance.now());
    return honest();
  });
  return { link, table };
}

describe('a lease holder in a cluster that has reached its client limit and rejects new clients', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it('keeps its lease even if the client limit was reached before the first renewal', async () => {
    const { link, table } = membersWithTable();
    const lease = await settled(link.client().state.lease(3_000));
    table.isFull = true;
    await jest.advanceTimersByTimeAsync(7_000);
    expect(lease.signal.aborted).toBe(false);
  });

  it("keeps its lease and can still write, even if the lease's TTL exceeds the timeout for evicting idle clients", async () => {
    const { link, table } = membersWithTable();
    const { state } = link.client();
    const lease = await settled(state.lease(4 * KEPT_MS));
    await jest.advanceTimersByTimeAsync(KEPT_MS / 2);
    table.isFull = true;
    await jest.advanceTimersByTimeAsync(4 * KEPT_MS);
    expect(lease.signal.aborted).toBe(false);
    await expect(settled(state.put('key', 'value'))).resolves.toBeGreaterThan(0);
  });
});
