import { ClientCounts } from './client-counts';

describe('per-client request counts for rate limiting', () => {
  const clock = jest.spyOn(performance, 'now');
  const wallClock = jest.spyOn(Date, 'now');
  afterAll(() => jest.restoreAllMocks());

  const askedBy = (counts: ClientCounts, client: string): readonly [current: number, ttl: number] => {
    let told: readonly [number, number] = [0, 0];
    counts.incr(client, (_, result) => (told = [result?.current ?? 0, result?.ttl ?? 0]), 1_000);
    return told;
  };

  it('reset after one second, even if the wall clock is set back', () => {
    const counts = new ClientCounts();
    clock.mockReturnValue(500);
    wallClock.mockReturnValue(1_800_000_000_000);
    expect([askedBy(counts, 'a'), askedBy(counts, 'a'), askedBy(counts, 'b')]).toEqual([
      [1, 1_000],
      [2, 1_000],
      [1, 1_000],
    ]);
    wallClock.mockReturnValue(1_800_000_000_000 - 3_600_000);
    clock.mockReturnValue(1_499.5);
    expect(askedBy(counts, 'a')).toEqual([3, 1]);
    clock.mockReturnValue(1_500);
    expect(askedBy(counts, 'a')).toEqual([1, 1_000]);
  });

  it('evict the oldest client when there are too many clients', () => {
    const counts = new ClientCounts();
    for (let client = 0; client <= 10_000; client++) askedBy(counts, String(client));
    expect(askedBy(counts, '10000')[0]).toBe(2);
    expect(askedBy(counts, '0')[0]).toBe(1);
  });
});
