import { DAY_MS } from '@concordat/protocol';
import { basisIn, idOf } from '../testing/bench';
import { RetentionBench } from '../testing/retention-bench';
import type { PolicyTerms } from '../tickets/types';

const PERIODS = { keep_ms: 5 * DAY_MS, remember_ms: 40 * DAY_MS };

function agentWith(bytes: number, terms: Partial<PolicyTerms> = {}) {
  const bench = new RetentionBench({ ...PERIODS, ...terms });
  bench.admit('n0', 'agent', { quota: { bytes } });
  let day = 0;
  /** Pays one invoice, and waits for a day. Returns false if there is no room. */
  const liveDay = (): boolean => {
    if (bench.ask({ key: `day-${++day}` }).error !== undefined) return false;
    bench.pay(`day-${day}`);
    bench.pass(1);
    return true;
  };
  const forecast = () => bench.state.clients.quotas(bench.state.clients.get('n0/agent'), bench.time)[0]?.forecast;
  return { bench, liveDay, forecast };
}

describe('the forecast of a quota', () => {
  it.each([
    [8000, {}],
    [4000, { shrink_early: true }],
  ])('of %i bytes names about the day on which it is full, under %j', (bytes, terms) => {
    const { liveDay, forecast } = agentWith(bytes, terms);
    for (let day = 0; day < 3; day++) liveDay();
    const { days_left: daysLeft, tickets_per_day: perDay } = forecast()!;
    let lived = 0;
    while (liveDay()) lived++;
    expect(perDay).toBe(1);
    // An open ticket is as large as nine records.
    expect(daysLeft! - lived).toBeGreaterThanOrEqual(0);
    expect(daysLeft! - lived).toBeLessThanOrEqual(9);
  });

  it('has no end if old keys are forgotten as fast as new ones come', () => {
    const { liveDay, forecast } = agentWith(12_000);
    liveDay();
    expect(forecast()).toEqual({ tickets_per_day: 1, remembered_keys: 1, reclaimable_bytes: 0, days_left: null });
  });

  it('counts as reclaimable exactly the bytes that shrinking frees', () => {
    const { bench, liveDay, forecast } = agentWith(12_000, { shrink_early: true });
    liveDay();
    const expected = bench.heldBy('agent')!.bytes - forecast()!.reclaimable_bytes;
    bench.pass(5);
    expect([bench.heldBy('agent')!.bytes, forecast()!.reclaimable_bytes]).toEqual([expected, 0]);
  });

  it("ends with the party's share, and is reported for that party alone", () => {
    const { bench, liveDay, forecast } = agentWith(1_000_000);
    bench.run('operator', { op: 'set_share', party: 'n0', bytes: 3200 });
    liveDay();
    expect(forecast()?.days_left).toBe(2);
    const shares = bench.state.clients.quotas(undefined, bench.time);
    expect(shares.filter((share) => share.forecast).map(({ holder }) => holder)).toEqual(['n0']);
  });

  it('is absent in protocol 4', () => {
    const bench = new RetentionBench({}, basisIn(4));
    bench.admit('n0', 'agent');
    bench.pay('a');
    expect(JSON.stringify(bench.run('agent', { op: 'get_quotas', client: idOf('agent') }))).not.toContain('forecast');
  });
});
