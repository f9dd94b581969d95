import { DEFAULT_REPLICA_CONFIG, type ReplicaConfig } from '../replica-config';
import { Timeouts } from './timeouts';

function timeoutsAt(roundTripMs: number, config: Partial<ReplicaConfig> = {}): number[] {
  const { progressMs, newViewMs, viewMs } = new Timeouts({ ...DEFAULT_REPLICA_CONFIG, ...config }, () => roundTripMs);
  return [progressMs, newViewMs, viewMs];
}

describe("a member's leader timeouts", () => {
  it('keep their defaults on a local network', () => {
    expect(timeoutsAt(40)).toEqual([500, 1_000, 125]);
  });

  it('grow with the round trip to a quorum', () => {
    expect(timeoutsAt(320)).toEqual([1_920, 1_920, 960]);
  });

  it('never grow beyond the cap', () => {
    expect(timeoutsAt(60_000)).toEqual([4_000, 4_000, 4_000]);
  });

  it('ignore the round trip if an operator has set them', () => {
    expect(timeoutsAt(320, { isPhaseTimeoutFixed: true })).toEqual([500, 1_920, 125]);
    expect(timeoutsAt(320, { isViewChangeTimeoutFixed: true })).toEqual([1_920, 1_000, 960]);
  });
});
