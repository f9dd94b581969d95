import { type CallOptions, type SwarmTickets, type Ticket } from '@concordat/client';
import { TicketsOfKey } from '@concordat/shared-state';

/** Tells which tickets await the vote of a client's key. `follow` keeps it up to date while the policies change. */
export class FollowedVoter {
  readonly id: string;
  private own: TicketsOfKey;

  constructor(private readonly tickets: Pick<SwarmTickets, 'id' | 'policies'>) {
    this.id = tickets.id ?? '';
    this.own = new TicketsOfKey(this.id, []);
  }

  awaitsVote(ticket: Ticket): boolean {
    return this.own.awaitsVote(ticket);
  }

  /** Reads the policies. Resolves with true if the key now votes for other approvers. */
  async reload(options: CallOptions): Promise<boolean> {
    const before = [...this.own.approvers].join();
    this.own = new TicketsOfKey(this.id, await this.tickets.policies(options));
    return [...this.own.approvers].join() !== before;
  }
}
