import type { EngineName, Signed } from '@concordat/protocol';
import { is } from './left-behind';
import { SlowSuppliers } from './slow-suppliers';

const PAGES = 140;

/** A swarm whose lagging member needs a state of PAGES pages. */
function needingState(engine: EngineName, members = 4): SlowSuppliers {
  const swarm = new SlowSuppliers(engine, members);
  swarm.writePages(PAGES);
  swarm.dropDecisions();
  return swarm;
}

describe.each<EngineName>(['pbft', 'hotstuff'])('%s catch-up with a slow Byzantine peer', (engine) => {
  it('returns to honest peers after temporary message loss, even though the Byzantine peer keeps slowly sending valid state chunks', () => {
    const swarm = needingState(engine);
    const lossEndsAt = swarm.now + 1_200;
    swarm.onePagePerFetch([2], (_from, { kind }) => kind !== 'chunk' || swarm.now > lossEndsAt);
    expect(swarm.catchUp(4_000)).toBeLessThan(4_000);
  });

  it("is not slowed to the Byzantine peer's rate of one decision per retry interval", () => {
    const swarm = new SlowSuppliers(engine);
    swarm.decide(80);
    expect(swarm.catchUp(4_000, swarm.trickleDecisions(0))).toBeLessThan(4_000);
    expect(swarm.lagging.installs).toEqual([]);
  });

  it('switches to state transfer if only the Byzantine peer still has the decisions', () => {
    const swarm = new SlowSuppliers(engine);
    swarm.decide(80);
    swarm.dropDecisions([0, 1]);
    expect(swarm.catchUp(4_000, swarm.trickleDecisions(2))).toBeLessThan(4_000);
    expect(swarm.lagging.installs).toHaveLength(1);
  });
});

describe('a state transfer', () => {
  it('abandons an outdated state that only a slow Byzantine member offers', () => {
    const swarm = new SlowSuppliers('pbft', 7);
    swarm.writePages(PAGES);
    const liar = 5;
    const isCutOff = (to: number, { kind }: Signed): boolean => to === liar && kind !== 'fetch';
    swarm.filter = (_from, to, message) => !isCutOff(to, message);
    swarm.decide(20);
    swarm.dropDecisions();
    // Make the Byzantine member's offer of an outdated state reach the lagging member before the honest members'
    // offers.
    swarm.onePagePerFetch([liar], (from, { kind }) => {
      return kind !== 'snapshot' || from === liar || swarm.lagging.replica.state().snapshot !== undefined;
    });
    const { filter } = swarm;
    swarm.filter = (from, to, message) => !isCutOff(to, message) && filter(from, to, message);
    expect(swarm.catchUp(4_000)).toBeLessThan(4_000);
    expect(swarm.lagging.installs.map(({ sequence }) => sequence)).toEqual([swarm.node(0).replica.state().stable]);
  });

  it('is not delayed by a Byzantine member that keeps sending the same valid piece of the state', () => {
    const swarm = needingState('pbft');
    swarm.onePagePerFetch([1]);
    const { rewrite } = swarm;
    let repeated: Signed | undefined;
    swarm.rewrite = (from, to, message) => {
      if (from !== 1 || !is('chunk', message)) return message;
      repeated ??= rewrite(from, to, message);
      return repeated;
    };
    const repeat = (): void => repeated && swarm.inject(swarm.last, repeated);
    expect(swarm.catchUp(1_000, repeat)).toBeLessThan(1_000);
    expect(repeated).toBeDefined();
  });

  it('completes over a slow link while the cluster keeps deciding, without flooding the link', () => {
    const swarm = needingState('pbft');
    const carried = swarm.limitLink(150, 300);
    // The state contains each value twice: under its key, and in the history.
    const stateBytes = 2 * PAGES * 2_100;
    const keepDeciding = (): void => {
      if (swarm.now % 100 >= 10 || swarm.lagging.installs.length > 0) return;
      swarm.order();
      swarm.dropDecisions([0, 1, 2]);
    };
    expect(swarm.catchUp(10_000, keepDeciding)).toBeLessThan(10_000);
    expect(carried()).toBeLessThan(2 * stateBytes);
  });
});

describe("a lagging member's download of missed decisions", () => {
  it('is not delayed by one peer that responds slowly', () => {
    const swarm = new SlowSuppliers('pbft');
    swarm.decide(200);
    // Member 0 sends every decision that it is asked for, one every 90 ms.
    let queued = 0;
    swarm.delay = (from, _to, message) => {
      if (is('fetch', message)) queued = 0;
      return from === 0 && is('decided', message) ? 1 + 90 * queued++ : 1;
    };
    expect(swarm.catchUp(4_000)).toBeLessThan(4_000);
  });

  it('fetches each decision once over a slow link', () => {
    const swarm = new SlowSuppliers('pbft');
    swarm.decide(64);
    const carried = swarm.limitLink(1, 0, 30);
    expect(swarm.catchUp(4_000)).toBeLessThan(4_000);
    expect(carried()).toBe(30 * swarm.node(0).replica.state().executed);
  });
});
