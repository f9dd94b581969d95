import type { EngineName } from '@concordat/protocol';
import { Burst, type BurstLoad } from '../testing/burst';
import { lost } from '../testing/scene';

const links = (megabits: number, members = 4): number[] => Array<number>(members).fill(megabits);
const SMALL: BurstLoad = { values: 1, valueBytes: 100 };
/** The default timeout of a client's call. */
const CALL_MS = 30_000;

describe.each<EngineName>(['pbft', 'hotstuff'])('with %s,', (engine) => {
  const wide = (): Burst => new Burst({ engine, megabits: links(1_000) });
  /** HotStuff sends each envelope to all members twice: in a relay, and in a proposal. */
  const copies = engine === 'pbft' ? 1 : 2;

  it.each<[string, number[], number[], BurstLoad]>([
    ['10 Mbit/s', links(10), [2], { envelopes: 30 }],
    ['10 Mbit/s, at the first leader', links(10), [0], { envelopes: 30 }],
    ['10 Mbit/s, at all members', links(10), [0, 1, 2, 3], { envelopes: 8 }],
    ['10 Mbit/s, with small values', links(10), [1], { envelopes: 400, valueBytes: 4_000 }],
    ['10 Mbit/s, with seven members', links(10, 7), [0, 2, 4, 6], { envelopes: 6 }],
    ['5 Mbit/s', links(5), [1], { envelopes: 15 }],
    ['2 Mbit/s, with single values', links(2), [1], { envelopes: 25, values: 1 }],
  ])('a burst is decided in time and with few resends at %s', (_, megabits, members, load) => {
    const burst = new Burst({ engine, megabits });
    for (const member of members) burst.submit(member, load);
    expect(burst.finish()).toBeLessThan(CALL_MS);
    expect(burst.amplification).toBeLessThan(copies + 0.9);
  });

  it('a burst is decided in time if the links have just become narrow', () => {
    const burst = wide();
    burst.submit(1, { envelopes: 30 });
    burst.finish();
    burst.limit(links(10));
    burst.submit(1, { envelopes: 30 });
    expect(burst.finish()).toBeLessThan(CALL_MS);
    expect(burst.amplification).toBeLessThan(copies + 0.5);
  });

  it('a member with one narrow link is not flooded with resends', () => {
    const burst = new Burst({ engine, megabits: [100, 100, 100, 10] });
    burst.submit(3, { envelopes: 30 });
    expect(burst.finish()).toBeLessThan(CALL_MS);
    expect(burst.amplification).toBeLessThan(2 * copies - 0.4);
  });

  it.each<[string, number, BurstLoad]>([
    ['a renewal', 1, { ...SMALL, priority: 'high' }],
    ["another client's request", 1, SMALL],
    ['a request at another member', 2, SMALL],
  ])('%s does not wait for the end of a burst', (_, member, load) => {
    const burst = new Burst({ engine, megabits: links(10) });
    burst.submit(1, { envelopes: 30 });
    for (let count = 0; count < 3; count++) {
      burst.run(700);
      expect(burst.finish(burst.submit(member, load))).toBeLessThan(5_000);
    }
  });

  it('a burst on wide links takes less than six times what one link needs', () => {
    const linkMs = 58;
    const burst = wide();
    burst.submit(1, { envelopes: 30 });
    expect(burst.finish()).toBeLessThan(6 * linkMs);
    expect(burst.viewsLeft).toBe(0);
  });

  it.each(['requests', engine === 'pbft' ? 'prePrepare' : 'proposal'] as const)(
    'a large %s message that is lost is sent again',
    (kind) => {
      const burst = wide();
      const loss = lost({ kinds: [kind] });
      burst.cluster.network.impose(loss);
      burst.submit(2);
      burst.run(50);
      burst.cluster.network.lift(loss);
      expect(burst.finish()).toBeLessThan(2_000);
      // A HotStuff view ends sooner, at the cost of one block.
      expect(burst.viewsLeft).toBeLessThanOrEqual(engine === 'pbft' ? 0 : 4);
    },
  );

  it('large envelopes do not delay the replacement of a leader that was down before they arrived', () => {
    const failoverMs = (load: BurstLoad): number => {
      const burst = wide();
      burst.cluster.crash(0, 'for-good');
      burst.run(300);
      return burst.finish(burst.submit(2, load));
    };
    expect(failoverMs({ envelopes: 2 })).toBeLessThan(failoverMs(SMALL) + 100);
  });

  it('large envelopes do not delay the replacement of a leader on links that are known to be wide', () => {
    const failoverMs = (load: BurstLoad): number => {
      const burst = wide();
      for (let count = 0; count < 3; count++) burst.finish(burst.submit(2, load));
      burst.cluster.crash(0, 'for-good');
      return burst.finish(burst.submit(2, load));
    };
    expect(failoverMs({})).toBeLessThan(failoverMs(SMALL) + 100);
  });

  it('large envelopes give a running leader that proposes nothing only a bounded time', () => {
    const burst = wide();
    burst.cluster.network.impose(lost({ from: [0], kinds: ['prePrepare', 'proposal'] }));
    for (const member of [0, 1, 2, 3]) burst.submit(member, { envelopes: 20 });
    expect(burst.finish(burst.submit(2, { ...SMALL, priority: 'high' }))).toBeLessThan(3_000);
  });
});
