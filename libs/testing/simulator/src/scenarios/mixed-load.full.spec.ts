import type { Priority } from '@concordat/protocol';
import { colludingClient } from '../testing/colluding-client';
import { STEADY, SteadyLoad } from '../testing/steady-load';

describe('no member leaves the view of an honest HotStuff leader', () => {
  it('if an envelope needs a whole batch, and a small one arrives before each batch', () => {
    const replica = { ...STEADY.replica, batchSize: 500 };
    const load = new SteadyLoad({ engine: 'hotstuff', replica, waitMaxMs: Infinity }, []);
    const client = colludingClient(load);
    for (let step = 0; step < 500; step++) {
      load.submit(step % 4);
      if (step === 100) load.cluster.submit(2, client(replica.batchSize), 1);
      load.run(3);
    }
    expect(load.viewsLeft).toBe(0);
  });

  it("if its own envelope waits behind its more urgent ones and another member's burst", () => {
    const replica = { ...STEADY.replica, batchSize: 8 };
    const load = new SteadyLoad({ engine: 'hotstuff', replica, waitMaxMs: Infinity }, []);
    const client = colludingClient(load);
    const submit = (member: number, envelopes: number, count: number, priority: Priority): void => {
      for (let left = envelopes; left > 0; left--) load.cluster.submit(member, client(count, priority), 1);
      load.run(20);
    };
    submit(1, 100, replica.batchSize, 'normal');
    submit(2, 50, 1, 'high');
    submit(2, 1, 1, 'normal');
    submit(2, 400, 1, 'high');
    load.run(3_000);
    expect(load.viewsLeft).toBe(0);
  });
});
