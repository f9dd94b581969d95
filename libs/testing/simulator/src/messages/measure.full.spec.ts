import { measureMessages, messageFit } from './measure';

/** Returns a clock that advances by one millisecond on each call. */
function ticking(): () => number {
  let now = 0;
  return () => ++now;
}

const SIZES = [4, 7, 10, 13];

describe('the messages sent per consensus decision', () => {
  it.each([4, 7])('include (n - 1)^2 PREPAREs and n(n - 1) COMMITs in PBFT without the fast path (n = %i)', (n) => {
    const { byKind, decisions, messages, statuses, bytes, cpuMs } = measureMessages('pbft', n, ticking(), 1);
    expect(byKind.prepare).toBe((n - 1) ** 2);
    expect(byKind.commit).toBe(n * (n - 1));
    expect(byKind).not.toHaveProperty('status');
    expect(messages).toBeCloseTo(
      Object.values(byKind).reduce((sum, count) => sum + count, 0),
      9,
    );
    expect(statuses).toBe(0);
    expect(bytes / messages).toBeGreaterThan(60);
    expect(cpuMs).toBe(1 / decisions);
  });

  it("include less than half of PBFT's usual n(n - 1) COMMITs if unanimous PREPAREs may decide a batch", () => {
    const n = 7;
    const { byKind } = measureMessages('pbft', n, ticking());
    expect(byKind.prepare).toBe((n - 1) ** 2);
    expect(byKind.commit ?? 0).toBeLessThan((n * (n - 1)) / 2);
  });

  it('include about one proposal and one vote per member in HotStuff', () => {
    const n = 7;
    const { byKind } = measureMessages('hotstuff', n, ticking());
    // The counts are per batch, and are not exact. The run has three more blocks than batches, which adds messages. A
    // leader that also leads the next view does not send its own vote, which saves messages.
    expect(byKind.proposal).toBeGreaterThanOrEqual(n - 1);
    expect(byKind.proposal).toBeLessThan(1.25 * (n - 1));
    expect(byKind.vote).toBeLessThan(1.25 * n);
    expect(byKind).not.toHaveProperty('timeout');
    // For each checkpoint (every 8 sequences), each member sends one CHECKPOINT to the member that collects them, and
    // receives one STABLE message in return.
    expect(byKind.checkpoint).toBe((n - 1) / 8);
    expect(byKind.stable).toBe((n - 1) / 8);
  });

  it.each([
    [4, 12 / 0.1],
    [7, 42 / 0.1],
    [13, 156 / 0.2],
  ])('are reported separately from the heartbeat rate of an idle cluster (%i members)', (n, perSecond) => {
    expect(measureMessages('hotstuff', n, ticking()).idlePerSecond).toBeCloseTo(perSecond, -1);
  });

  it('grow quadratically with the cluster size for PBFT, and linearly for HotStuff', () => {
    const [pbft, hotstuff] = (['pbft', 'hotstuff'] as const).map((engine) =>
      messageFit(
        engine,
        SIZES.map((members) => measureMessages(engine, members, ticking(), 1)),
      ),
    );
    expect(pbft?.coefficients).toHaveLength(3);
    expect(pbft?.coefficients[2]).toBeCloseTo(2.1, 0);
    expect(pbft?.r2).toBeGreaterThan(0.999);
    expect(hotstuff?.coefficients).toHaveLength(2);
    expect(hotstuff?.coefficients[1]).toBeGreaterThan(3);
    expect(hotstuff?.coefficients[1]).toBeLessThan(4.5);
    expect(hotstuff?.r2).toBeGreaterThan(0.99);
  }, 60_000);
});
