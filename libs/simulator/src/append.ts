import type { CommittedBlock } from '@concordat/consensus';
import type { VoteLogEntry } from '@concordat/records';

/** What a host hands to its decision store. A gap: decisions from..through never come, for a state has taken their place. */
export type StoreEntry =
  | { readonly kind: 'decision'; readonly block: CommittedBlock }
  | { readonly kind: 'gap'; readonly from: number; readonly through: number };

/** What a host asked its disk to keep. */
export type Append = VoteLogEntry | StoreEntry;

/** What a power loss left of what was not durable yet. */
export interface CrashOutcome {
  /** Became durable without the member hearing of it. */
  readonly survived: readonly Append[];
  readonly lost: readonly Append[];
  /** Part of a group arrived: what it held is lost, and the log ends in something that is no group. */
  readonly torn: readonly Append[];
}

/** What was appended to a file and is not durable yet. */
export class Unsynced<Entry extends Append> {
  /** No sync has begun to write it. */
  waiting: Entry[] = [];
  /** A sync is about to write it. */
  underWay: Entry[] = [];

  /** Throws a RangeError while another sync is under way: a host never has two. */
  begin(): void {
    if (this.underWay.length > 0) throw new RangeError('two syncs of one file at once');
    this.underWay = this.waiting;
    this.waiting = [];
  }

  /** The sync returns: what it wrote. */
  complete(): readonly Entry[] {
    return this.underWay.splice(0);
  }
}
