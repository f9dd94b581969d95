import { answerBytes, BOUNDS, isFailure, type Result, type StateRequest } from './index';
import { Bench } from './testing/bench';
import { BatchLimits } from './work-limit';

const GET = { op: 'get', key: 'large' } as const;
const PUT = { op: 'put', key: 'small', value: '' } as const;
const CONFLICTING = { op: 'delete', key: 'large', if_revision: 0 } as const;
const isPutOff = (result: Result): boolean => isFailure(result) && result.error === 'ENVELOPE_FULL';

/**
 * Returns a shared state with one value of the maximum size, and with lease 1. A gateway created the lease, so it
 * belongs to callers that have no signing key.
 */
function withLargeValue(): Bench {
  const bench = new Bench();
  bench.grant('n0');
  bench.ask('ann', { op: 'put', key: 'large', value: 'x'.repeat(BOUNDS.valueBytes) });
  return bench;
}

describe('the processing quota for a group of requests sent in one message', () => {
  it('rejects further reads once earlier reads have returned too much data, but still allows writes', () => {
    const results = withLargeValue().batch('ann', [GET, GET, GET, PUT]);
    expect(results.map(isPutOff)).toEqual([false, false, true, false]);
  });

  it('rejects further writes once the responses to earlier writes have returned too much data', () => {
    const bench = withLargeValue();
    const before = bench.written;
    expect(bench.batch('ann', [CONFLICTING, CONFLICTING, PUT]).map(isPutOff)).toEqual([false, false, true]);
    expect(bench.written).toBe(before);
  });

  it('does not apply to requests that renew or expire leases', () => {
    const bench = withLargeValue();
    const flood = [GET, GET, CONFLICTING, CONFLICTING];
    const expire = { op: 'expire', leases: [[1, 1]] } as const;
    expect(bench.batch('n0', [...flood, { op: 'renew', leases: [1] }]).at(-1)).toEqual({ revision: 2, ended: [] });
    for (const member of ['n0', 'n1']) bench.batch(member, [...flood, expire]);
    expect(bench.state.leases.size).toBe(0);
  });

  it('runs out at the same request on a restarted member as on one that kept running', () => {
    const walks = Array<StateRequest>(30).fill({ op: 'delete_prefix', prefix: '~' });
    const executed = [false, true].map((restarts) => {
      const bench = new Bench();
      bench.batch(
        'operator',
        Array.from({ length: 1000 }, (_, n) => ({ ...PUT, key: `~${n}` })),
      );
      if (restarts) bench.restart();
      else bench.state.list({ prefix: '' });
      return bench.batch('ann', walks).findIndex(isPutOff);
    });
    expect(executed).toEqual([12, 12]);
  });

  it('is large enough for 1,000 writes of keys that are attached to leases', () => {
    const bench = new Bench();
    const leases = Array.from({ length: 4 }, () => bench.grant('ann'));
    const puts = Array.from({ length: 1000 }, (_, n) => ({ ...PUT, key: `k${n}`, lease: leases[n % 4]! }));
    expect(bench.batch('ann', puts).filter(isFailure)).toEqual([]);
  });
});

describe('the processing quota for a consensus batch', () => {
  it('once used up, rejects reads from all senders until the next batch', () => {
    const bench = withLargeValue();
    const results = Array.from({ length: 70 }, () => bench.envelope('ann', [GET])).flat();
    expect(results.findIndex(isPutOff)).toBe(64);
    expect(bench.batch('bob', [PUT, GET]).map(isPutOff)).toEqual([false, true]);
    expect(bench.batch('bob', [GET]).map(isPutOff)).toEqual([false]);
  });

  it('keeps a part of its steps for a party after another party has used them up', () => {
    const limits = new BatchLimits();
    const limitersOf = (holder: string) => limits.of(GET, { account: `${holder}/agent`, holder, parties: 4 });
    const spend = (holder: string, steps: number) => {
      for (const limiter of limitersOf(holder)) limiter.spend(GET, { bytes: 0, steps });
    };
    const isRefused = (holder: string) => limitersOf(holder).some((limiter) => limiter.refusal(GET) !== undefined);

    spend('first', BOUNDS.batchSteps + 1);
    spend('second', BOUNDS.batchSteps / 5);
    expect([isRefused('first'), isRefused('second')]).toEqual([true, false]);
    spend('second', 1);
    expect(isRefused('second')).toBe(true);
  });
});

it('the response size estimate counts 8 bytes for each number in a list', () => {
  expect(answerBytes({ revision: 1, ended: Array<number>(1000).fill(7) })).toBe(128 + 8000);
});
