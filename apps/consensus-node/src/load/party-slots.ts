import { ApiError } from '@concordat/api';
import { type CallSource } from '@concordat/service';

/**
 * Shares a number of slots among admitted clients. A party gets a slot only while it holds fewer than are free, and a
 * client only while it holds fewer than half as many. One party can thus take a half, and one client a third.
 */
export class PartySlots {
  /** By party and by client. A client's name contains a slash, and a party's name does not. */
  private readonly held = new Map<string, number>();

  constructor(
    private free: number,
    /** What a slot is used for, in the plural. */
    private readonly subject: string,
  ) {}

  /** Takes slots, and returns the function that frees them. Throws an ApiError if the caller has used up its share. */
  take({ party, client }: Pick<CallSource, 'party' | 'client'>, slots = 1): (() => void) | undefined {
    if (party === undefined) return undefined;
    if (2 * (this.held.get(client) ?? 0) >= this.free) throw this.refusal(client);
    if ((this.held.get(party) ?? 0) >= this.free) throw this.refusal(`the party ${party}`);
    this.count([party, client], slots);
    return () => this.count([party, client], -slots);
  }

  private count(holders: readonly string[], more: number): void {
    this.free -= more;
    for (const holder of holders) {
      const held = (this.held.get(holder) ?? 0) + more;
      if (held === 0) this.held.delete(holder);
      else this.held.set(holder, held);
    }
  }

  private refusal(holder: string): ApiError {
    return new ApiError(429, 'OVERLOADED', `${holder} has too many ${this.subject} at this member: try another member`);
  }
}
