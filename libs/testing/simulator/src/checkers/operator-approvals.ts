import { toBase64Url, type Committee } from '@concordat/protocol';
import { holdersIn, itemsOf, thresholdIn, type Facts } from '../operators/facts';
import type { Intent } from '../operators/keyring';
import type { LaterKeys } from '../operators/later-keys';
import { tooLight } from './weights';

/** The situation in which a request is executed. */
export interface Moment {
  readonly sequence: number;
  /** The log time. */
  readonly time: number;
  readonly committee: Committee;
  readonly facts: Facts;
}

/** An event after which the matching approvals count only if their signer has seen the event. */
interface Cancellation {
  readonly reason: 'used' | 'superseded' | 'withdrawn' | 'failed';
  readonly sequence: number;
  readonly matches: (intent: Intent) => boolean;
}

/** An approval that was valid when it was executed, with the epoch and the role of its key at that time. */
type Recorded = Intent & { readonly epoch: number; readonly role: string | undefined };

const KINDS_OF_MEMBERS: readonly string[] = ['join', 'leave', 'rotate', 'reputation'];

/**
 * The reference model of approvals (Spec §16.4, §16.5). Unlike the members, it uses no signature, change id or revision,
 * and it forgets nothing: it compares the sequence that a signer had seen with the complete list of events.
 */
export class ApprovalModel {
  readonly recorded: Recorded[] = [];
  private readonly cancellations: Cancellation[] = [];

  constructor(
    private readonly now: () => Moment,
    private readonly laterKeys: LaterKeys,
  ) {}

  roleOf(key: string): 'operator' | 'member' | undefined {
    const { facts, committee } = this.now();
    const role = (['operator', 'member'] as const).find((each) =>
      holdersIn(facts, each).some((holder) => holder.key === key),
    );
    // A new member key has no vote before its epoch starts.
    const isEarly =
      role === 'member' && !committee.table.members.some(({ publicKey }) => toBase64Url(publicKey) === key);
    return isEarly ? undefined : role;
  }

  /** Returns the reason why an approval does not count now, or undefined if it counts. */
  flawOf(approval: Intent): Cancellation['reason'] | 'removed' | 'member' | 'expired' | undefined {
    const role = this.roleOf(approval.key);
    if (role === undefined) return 'removed';
    if (role === 'member' && !KINDS_OF_MEMBERS.includes(approval.change.kind)) return 'member';
    return this.unseenBy(approval)[0]?.reason ?? (approval.expiresAt <= this.now().time ? 'expired' : undefined);
  }

  /** Returns the approvals of the same change that count now. */
  countingFor({ text }: Intent): Recorded[] {
    return this.recorded.filter((each) => each.text === text && this.flawOf(each) === undefined);
  }

  /** Returns the distinct keys of one role that have approved, and whether they suffice. */
  tally(approvals: readonly Intent[], role: 'operator' | 'member'): { keys: string[]; suffices: boolean } {
    const { facts, committee } = this.now();
    const keys = [...new Set(approvals.map(({ key }) => key))].filter((key) => this.roleOf(key) === role);
    if (role === 'operator') return { keys, suffices: keys.length >= thresholdIn(facts) };
    const signers = holdersIn(facts, 'member').flatMap(({ name, key }) =>
      keys.includes(key) ? (committee.indexOf(name) ?? []) : [],
    );
    return { keys, suffices: tooLight(committee, signers) === undefined };
  }

  /** Returns true if the signer's approvals were cancelled after it signed this withdrawal. */
  isSpent(withdrawal: Intent): boolean {
    return this.unseenBy(withdrawal).some(({ reason }) => reason === 'withdrawn' || reason === 'failed');
  }

  cancel(reason: 'withdrawn' | 'failed', { text }: Intent, keys: readonly string[]): void {
    this.add(reason, (each) => each.text === text && keys.includes(each.key));
  }

  onApplied(applied: Intent, lowersThreshold: boolean): void {
    const items = this.itemsOf(applied);
    this.add('used', (each) => each.text === applied.text);
    this.add('superseded', (each) => lowersThreshold || this.itemsOf(each).some((item) => items.includes(item)));
  }

  /** A change that names a later key modifies its client's item now, and modified the key's own item before. */
  private itemsOf({ change }: Intent): string[] {
    return [change, this.laterKeys.resolveChange(change)].flatMap(itemsOf);
  }

  private add(reason: Cancellation['reason'], matches: Cancellation['matches']): void {
    this.cancellations.push({ reason, sequence: this.now().sequence, matches });
  }

  private unseenBy(intent: Intent): Cancellation[] {
    return this.cancellations.filter(({ sequence, matches }) => sequence > intent.seen && matches(intent));
  }
}
