import { SwarmError } from '@concordat/client';
import { DAY_MS } from '@concordat/protocol';
import type { EventTurns } from './event-turns';
import type { LoneMember } from './lone-member';
import type { SwarmClock } from './swarm-clock';
import type { TestClients } from './test-clients';

const ADVANCE_MS_MAX = 36_500 * DAY_MS;

/** The dependencies of Expiry. */
export interface ExpiryParts {
  readonly member: LoneMember;
  readonly clock: SwarmClock;
  readonly turns: EventTurns;
  readonly clients: TestClients;
}

/** Makes leases and tickets expire, by the same votes as in production. Only one method may run at a time. */
export class Expiry {
  constructor(private readonly parts: ExpiryParts) {}

  /** See `TestSwarm.advance`. */
  async advance(ms: number): Promise<void> {
    if (!Number.isInteger(ms) || ms < 0 || ms > ADVANCE_MS_MAX)
      throw new RangeError(`ms: must be a whole number from 0 to ${ADVANCE_MS_MAX}, not ${String(ms)}`);
    const { member, clock, turns, clients } = this.parts;
    // The member starts the timer of a lease or ticket when it first checks it, which must be before the jump.
    await this.check();
    await clock.withoutChecks(async () => {
      // A request that was signed before the jump would have passed its deadline.
      await clients.betweenRequests(() => clock.jump(ms));
      await member.order({ op: 'tick' });
      // A client renews a lease only after it has received the grant.
      await turns.settle();
      await clients.renewLeases();
    });
    await this.check();
  }

  /** See `TestSwarm.loseLock`. */
  async loseLock(name: string): Promise<void> {
    const { member, turns, clients } = this.parts;
    await this.check();
    const holders = [...member.shared.view.fences(name).keys()];
    if (holders.length === 0)
      throw new SwarmError(`the lock ${JSON.stringify(name)} has no holder: wait until it is acquired`);
    for (const id of holders) await this.expire(id);
    await clients.renewLeases();
    await turns.settle();
  }

  /** Votes again if a renewal has overtaken the vote. */
  private async expire(id: number): Promise<void> {
    const { member } = this.parts;
    while (!member.isLeaving) {
      const { view } = member.shared;
      const lease = view.leases.get(id);
      if (lease === undefined) return;
      const generation = view.voteGeneration(member.nodeId)?.generation;
      const terms = generation !== undefined && { epoch: member.committee.epoch, generation };
      await member.order({ op: 'expire', leases: [[id, lease.renewals]], ...terms });
      await this.check();
    }
  }

  /** Lets the member check its timers until nothing more is due. One check ends only a limited number of items. */
  private async check(): Promise<void> {
    const { member, clock, turns } = this.parts;
    await turns.settle();
    for (let before = -1; before !== member.ownRequests;) {
      before = member.ownRequests;
      clock.checkNow();
      await turns.settle();
    }
  }
}
