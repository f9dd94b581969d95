import {
  CALM,
  Cluster,
  PROTOCOL_STEPS,
  quickHash,
  Random,
  settle,
  START,
  Workload,
  type Fault,
  type ScheduleOptions,
} from '../index';

/** Returns a swarm that suffers only the listed faults, while a client submits a request every 20 ms. */
function swarmWith(faults: readonly Fault[], options: Partial<ScheduleOptions> = {}): Cluster {
  const cluster = new Cluster(5, { ...CALM, ...options, faults });
  const workload = new Workload(quickHash, new Random(5), cluster.signatures, START, cluster.options.workload);
  cluster.start();
  for (let atMs = 0; atMs < 400; atMs += 20)
    cluster.submit((atMs / 20) % 4, workload.ofClient(atMs, { client: 0, text: String(atMs) }), atMs);
  return cluster;
}

function settled(cluster: Cluster): Cluster {
  settle(cluster);
  expect(cluster.violations).toEqual([]);
  return cluster;
}

describe('simulated machine faults', () => {
  it('a paused member processes all queued messages when it resumes', () => {
    const cluster = swarmWith([{ kind: 'pause', atMs: 50, member: 2, forMs: 200 }]);
    cluster.runUntil(240);
    const behind = cluster.member(2).engine?.state().executed ?? 0;
    expect(cluster.agreement.length).toBeGreaterThan(behind + 3);
    cluster.runUntil(252);
    expect(cluster.member(2).engine?.state().executed).toBeGreaterThan(behind + 3);
    expect(cluster.witness.coverage.hits('pause', 'commit')).toBeGreaterThan(5);
    settled(cluster);
  });

  it('a member that crashes while paused restarts unpaused', () => {
    const cluster = swarmWith([
      { kind: 'pause', atMs: 50, member: 2, forMs: 300 },
      { kind: 'crash', atMs: 100, member: 2, point: 'now', downMs: 50 },
    ]);
    cluster.runUntil(200);
    // The restarted member has learned the current stable checkpoint.
    expect(cluster.member(2).engine?.state().stable).toBe(8);
    settled(cluster);
  });

  it('a blocked link delivers its queued messages when it is unblocked', () => {
    const rules = [{ to: [3], delayMs: 'held' as const }];
    const cluster = swarmWith([{ kind: 'network', atMs: 50, forMs: 100, rules }]);
    cluster.runUntil(149);
    expect(cluster.agreement.length).toBeGreaterThan(4);
    expect(cluster.member(3).engine?.state().stable).toBe(0);
    cluster.runUntil(160);
    expect(cluster.member(3).engine?.state().stable).toBeGreaterThanOrEqual(4);
    expect(cluster.network.stats.lost).toBe(0);
    settled(cluster);
  });

  it('a failed disk write stops the member before it sends the unstored vote', () => {
    const cluster = swarmWith([{ kind: 'disk-error', atMs: 50, member: 0, operation: 'write', downMs: 60 }]);
    cluster.runUntil(75);
    expect(cluster.member(0).isUp).toBe(false);
    const steps = PROTOCOL_STEPS.filter((step) => cluster.witness.coverage.hits('disk-error', step) > 0);
    expect(steps.length).toBeGreaterThan(0);
    settled(cluster);
  });

  it('a member stays down until its disk is readable again', () => {
    const cluster = swarmWith([{ kind: 'disk-error', atMs: 50, member: 1, operation: 'read', downMs: 30 }]);
    cluster.runUntil(100);
    expect(cluster.member(1).isUp).toBe(false);
    expect(cluster.witness.coverage.hits('disk-error', 'restart')).toBe(1);
    cluster.runUntil(112);
    expect(cluster.member(1).isUp).toBe(true);
    settled(cluster);
  });

  it('a leader with a large clock skew is replaced', () => {
    const clock: Fault = { kind: 'clock', atMs: 30, member: 0, byMs: 5000, forMs: 2000 };
    const cluster = swarmWith([clock], { logTimeBoundMs: 100 });
    cluster.runUntil(1000);
    expect(cluster.member(1).engine?.state().view).toBeGreaterThan(0);
    expect(cluster.witness.coverage.hits('clock-skew', 'pre-prepare')).toBeGreaterThan(0);
    settled(cluster);
  });

  it('a crash in the middle of a broadcast violates no invariant', () => {
    const crash: Fault = { kind: 'crash', atMs: 50, member: 0, point: 'mid-send', step: 'commit', downMs: 40 };
    const cluster = swarmWith([crash]);
    cluster.runUntil(85);
    expect(cluster.member(0).isUp).toBe(false);
    expect(cluster.witness.coverage.hits('crash-mid-send', 'commit')).toBe(1);
    settled(cluster);
  });

  it('a crash that is scheduled for the moment a member stores a checkpoint happens at that moment', () => {
    const crash: Fault = { kind: 'crash', atMs: 0, member: 2, point: 'before-sync', step: 'checkpoint', downMs: 40 };
    const cluster = swarmWith([crash]);
    cluster.runUntil(300, () => !cluster.member(2).isUp);
    expect(cluster.agreement.length).toBeGreaterThanOrEqual(CALM.checkpointInterval);
    expect(cluster.witness.coverage.hits('crash-before-persist', 'checkpoint')).toBe(1);
    settled(cluster);
  });

  it("a flipped bit on a member's disk may prevent its restart, but violates no invariant", () => {
    let down = 0;
    for (let atMs = 100; atMs < 160; atMs += 3) {
      const cluster = swarmWith([{ kind: 'bit-flip', atMs, member: 3, downMs: 20 }]);
      cluster.runUntil(400);
      down += cluster.member(3).isUp ? 0 : 1;
      expect(cluster.witness.coverage.hits('bit-flip', 'restart')).toBe(1);
      settled(cluster);
    }
    expect(down).toBeGreaterThan(5);
  });
});
