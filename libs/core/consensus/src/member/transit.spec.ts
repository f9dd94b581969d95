import { memberIndex } from '@concordat/protocol';
import { DEFAULT_REPLICA_CONFIG, type ReplicaConfig } from '../replica-config';
import { testCommittee } from '../testing/fixtures';
import { Timeouts } from './timeouts';
import { Transit } from './transit';

const LEADER = memberIndex(0);

/** A member whose pool holds `bytes` until the test changes them. */
function waitingFor(bytes: number, settings: Partial<ReplicaConfig> = {}) {
  const config = { ...DEFAULT_REPLICA_CONFIG, ...settings };
  const pool = { size: 0, releasedBytes: 0 };
  const context = { at: 0, committee: testCommittee(), config, pool, timeouts: new Timeouts(config) };
  const transit = new Transit(context);
  const fill = (releasedBytes: number): void => {
    Object.assign(pool, { size: Math.sign(releasedBytes), releasedBytes });
    transit.update();
  };
  const wait = (ms: number): void => {
    context.at += ms;
    transit.update();
  };
  const execute = (executedBytes: number, afterMs: number): void => {
    wait(afterMs);
    transit.onExecuted(executedBytes);
  };
  fill(bytes);
  return { transit, fill, wait, execute };
}

describe('the allowance for envelopes in transit', () => {
  it.each([
    ['is 0 for small requests', 12_000, {}, 0],
    ['assumes four links of 4 Mbit/s', 62_500, {}, 500],
    ['assumes narrower links if the timeout is longer', 62_500, { phaseTimeoutMs: 2_000 }, 2_000],
    ['is at most two timeouts because of the size alone', 30_000_000, {}, 1_000],
  ])('%s', (_, bytes, settings, expectedMs) => {
    expect(waitingFor(bytes, settings).transit.ms).toBe(expectedMs);
  });

  it('is twice the time at the measured rate', () => {
    const { transit, execute } = waitingFor(250_000);
    execute(100_000, 100);
    expect(transit.ms).toBe(500);
  });

  it('exceeds two timeouts if executions are slow, but not the cap', () => {
    const { transit, execute } = waitingFor(30_000_000);
    execute(100_000, 600);
    expect(transit.ms).toBe(2_400);
    execute(100_000, 3_000);
    expect(transit.ms).toBe(DEFAULT_REPLICA_CONFIG.viewChangeTimeoutMaxMs);
  });

  it('grows more slowly than the time without an execution', () => {
    const { transit, wait } = waitingFor(30_000_000);
    wait(3_000);
    expect(transit.ms).toBe(1_500);
  });

  it('forgets a high rate for resends when the pool is empty, and for the leader after a long pause', () => {
    const { transit, fill, wait, execute } = waitingFor(250_000);
    const afterPause = (ms: number): number[] => {
      fill(0);
      wait(ms);
      fill(250_000);
      return [transit.ms, transit.msOf(LEADER)];
    };
    execute(250_000, 10);
    expect(afterPause(100)).toEqual([1_000, 0]);
    expect(afterPause(1_500)).toEqual([1_000, 1_000]);
  });

  it('does not grow for a member that has missed a heartbeat, until that member is heard again', () => {
    const { transit, fill } = waitingFor(25_000);
    transit.onHeartbeatCheck(LEADER, true);
    fill(250_000);
    transit.onHeartbeatCheck(LEADER, true);
    expect(transit.silenceMs(LEADER)).toBe(100);
    transit.onHeartbeatCheck(LEADER, false);
    expect(transit.silenceMs(LEADER)).toBe(500);
  });
});
