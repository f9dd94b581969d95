import { MemberLoad, MemberState, TimeSlices } from '@concordat/consensus-node/parts';
import { ignore } from './lone-host';
import type { SwarmClock } from './swarm-clock';

/** The member shares its thread with the test, so it does not divide the thread's time among callers. */
class UnslicedThread extends TimeSlices {
  override resume(): undefined {
    return undefined;
  }
}

/** A member's limits on load, without time slices. */
export class UnslicedLoad extends MemberLoad {
  override readonly thread = new UnslicedThread(ignore);
}

/** A jump of the clock ages leases and tickets, but ends no wait. A client would pause after a long poll that ends early. */
export class JumpingState extends MemberState {
  constructor(
    private readonly swarmClock: SwarmClock,
    ports: ConstructorParameters<typeof MemberState>[0],
  ) {
    super(ports);
  }

  override async until(condition: () => boolean, waitMs: number): Promise<boolean> {
    const { callTimeMs } = this.swarmClock;
    const endMs = callTimeMs() + waitMs;
    while (!(await super.until(condition, endMs - callTimeMs())))
      if (this.hasStopped || callTimeMs() >= endMs) return false;
    return true;
  }
}
