import { basisIn, Bench, idOf } from './testing/bench';
import { outcomeOf, TicketBench } from './testing/ticket-bench';

function resumed(bench: TicketBench): void {
  bench.succeed();
  bench.run('operator', { op: 'resume', scope: 'all' });
}

describe("a new cluster restored from an old cluster's snapshot", () => {
  it('keeps permanent keys, access rules and limits, but drops all leases and the keys and locks attached to them', () => {
    const bench = new Bench();
    bench.ask('operator', { op: 'set_namespace', prefix: 'prod/', writers: [idOf('ann')] });
    bench.ask('operator', { op: 'set_limits', keys: 7 });
    bench.ask('ann', { op: 'put', key: 'prod/model', value: 'large' });
    const { bytes } = bench.state.usage;
    const entry = bench.state.get('prod/model');
    const lease = bench.grant('ann');
    bench.ask('ann', { op: 'put', key: 'alive', value: '', lease });
    bench.ask('ann', { op: 'acquire', name: 'deploy', lease });
    bench.succeed(1000);
    const [halt] = bench.state.tickets.halts.all;
    expect(bench.state.usage).toMatchObject({
      bytes: bytes + 'xall/'.length + JSON.stringify(halt).length,
      keys: 1,
      leases: 0,
    });
    expect(bench.state.list({ prefix: '' }).entries).toEqual([entry]);
    expect([bench.state.limits.keys, bench.state.lock('deploy').held]).toEqual([7, 0]);
    expect(bench.ask('bob', { op: 'put', key: 'prod/model', value: '' })).toMatchObject({ error: 'NOT_PERMITTED' });
  });

  it('issues higher store revisions than a cluster that was restored from the same snapshot earlier', () => {
    const lost = new Bench();
    const next = new Bench();
    lost.succeed(1000);
    for (let count = 0; count < 900; count++) lost.grant('ann');
    next.succeed(1001);
    expect(next.grant('ann')).toBeGreaterThan(lost.state.revision);
  });

  it('cannot resume a watch from a revision of the old cluster', () => {
    const bench = new Bench();
    bench.succeed(1000);
    expect(bench.state.changes({ of: 'keys', prefix: '', after: 5 })).toBeUndefined();
  });

  it('rejects ticket requests at first, with a warning that actions requested after the snapshot could run twice', () => {
    const bench = new TicketBench();
    bench.run('operator', { op: 'halt', scope: 'kind', name: 'pay', reason: 'audit' });
    bench.succeed();
    expect(bench.ask().params?.['note']).toContain('first requested after the snapshot can repeat');
    bench.run('operator', { op: 'resume', scope: 'all' });
    expect(bench.ask().params?.['note']).toContain('audit');
  });

  it('keeps the reason that an operator gave for suspending tickets, even after several restores', () => {
    const bench = new TicketBench();
    bench.run('operator', { op: 'halt', scope: 'all', reason: 'audit' });
    for (; bench.time < 1_000_002; bench.time++) bench.succeed();
    expect(bench.state.tickets.halts.all[0]?.reason).toMatch(/^[^;]*can repeat; \S+ had halted it: audit$/);
  });

  it('returns the existing ticket, instead of a new one, when a client repeats a request that the old cluster completed', () => {
    const bench = new TicketBench();
    const ticket = bench.get(bench.ticketIn('done', { key: 'invoice-17' }));
    resumed(bench);
    expect(bench.ask()).toMatchObject({ ticket, repeated: true });
    expect(bench.budget).toMatchObject({ spent: 100, reserved: 0 });
  });

  it.each(['asked', 'granted', 'started', 'unsure'] as const)(
    'leaves it to an operator to record the outcome of a ticket that was unfinished in the snapshot (ticket state: %s)',
    (state) => {
      const bench = new TicketBench();
      const id = bench.ticketIn(state);
      resumed(bench);
      expect([bench.get(id).state, bench.budget?.reserved]).toEqual(['unsure', 100]);
      expect([bench.start(id), bench.revoke(id), bench.finish(id, 'no_effect', {}, 'operator')].map(outcomeOf)).toEqual(
        Array(3).fill('WRONG_STATE'),
      );
      bench.time += 1000;
      for (const name of ['agent', 'spare', 'n0'])
        expect(bench.finish(id, 'no_effect', {}, name).error).toBe('NOT_PERMITTED');
      expect(outcomeOf(bench.finish(id, 'done', { cost: 90 }, 'operator'))).toBe('done');
      expect(bench.budget).toMatchObject({ spent: 90, reserved: 0 });
    },
  );

  it('reserves budget for unfinished tickets without integer overflow, even if their total cost far exceeds the budget', () => {
    const bench = new TicketBench();
    bench.run('operator', { op: 'set_budget', name: 'money', limit: 1e15 });
    const ids = Array.from({ length: 11 }, () => bench.ticketIn('asked', { cost_max: 1e15 - 1 }));
    resumed(bench);
    expect([bench.budget?.reserved, bench.ask().error]).toEqual([9e15 - 9, 'OVER_BUDGET']);
    bench.time += 1000;
    for (const id of ids) bench.finish(id, 'no_effect', {}, 'operator');
    expect([bench.budget?.reserved, outcomeOf(bench.ask())]).toEqual([0, 'asked']);
  });

  it('keeps a resource locked if an unfinished ticket in the snapshot needed exclusive access to it', () => {
    const bench = new TicketBench({ budget: null });
    bench.policy({ name: 'deploys', kinds: ['deploy'], exclusive: true });
    for (const kind of ['pay', 'deploy', 'pay']) bench.ticketIn('granted', { kind });
    resumed(bench);
    expect(bench.start(bench.ticketIn('granted')).error).toBe('RESOURCE_BUSY');
  });

  it('starts with a state whose hash equals a recorded test vector', () => {
    const bench = new TicketBench({}, basisIn(3));
    for (const state of ['asked', 'granted', 'started', 'done'] as const) bench.ticketIn(state, { cost_max: 10 });
    bench.succeed();
    expect(bench.state.commit()?.digest).toBe('645927ef1f2754277db1224934da9790060b40f20f18c56f4ae442bc42d0826e');
  });
});
