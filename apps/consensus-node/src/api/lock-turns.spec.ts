import 'reflect-metadata';
import { refused, StateCalls } from '../testing/state-calls';

describe('a long poll by a client that waits for a lock', () => {
  let calls: StateCalls;
  /** Lease 1 holds the lock. From revision 8 on, leases 2 to 4 wait for the lock. */
  beforeEach(async () => {
    calls = await StateCalls.open();
    for (let count = 0; count < 4; count++) await calls.ask('state/grant', { ttl_ms: 60_000 });
    for (const lease of [1, 2, 3, 4]) await calls.ask('state/acquire', { name: 'a', lease });
  });
  afterEach(() => calls.close());

  const turn = (lease: number, after = 8): string =>
    `state/watch?of=locks&prefix=a&after=${after}&lease=${lease}&wait_ms=10000`;

  it('returns when that client gets the lock or its lease ends, but not when another client gets the lock', async () => {
    const third = await calls.waiting(turn(3));
    const fourth = await calls.waiting(turn(4));
    for (const lease of [1, 2, 4]) await calls.ask('state/revoke', { lease });
    const body = { revision: 8, changes: [], holders: [{ lease: 3, fence: 10 }], queued: false };
    expect([(await third.answer).body, (await fourth.answer).body]).toEqual([body, body]);
  });

  it.each([
    ['that is still waiting', 2, 8],
    ['that a lagging member does not know yet', 20, 21],
  ])('on timeout, returns the status "queued" for a lease %s', async (_, lease, after) => {
    const { answer } = await calls.waiting(turn(lease, after));
    calls.pass(10_000);
    expect((await answer).body).toMatchObject({ holders: [{ lease: 1, fence: 5 }], queued: true });
  });

  it.each(['of=keys', 'of=locks&attest=true'])(
    'is rejected with HTTP 400 if it has an incompatible query parameter: %s',
    async (query) => {
      expect(await calls.ask(`state/watch?prefix=a&after=0&lease=2&${query}`)).toMatchObject(
        refused(400, 'INVALID_FIELD'),
      );
    },
  );
});
