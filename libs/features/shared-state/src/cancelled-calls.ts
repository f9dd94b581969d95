import { Reader, Writer } from '@concordat/protocol';
import { inSpace } from './layout';
import { BOUNDS } from './limits';
import type { Caller } from './namespaces';
import { ownerName, ownerOf } from './ownership';
import { WRITE_STEPS, type Store } from './store';

const countKey = (party: string | undefined): Uint8Array =>
  (party === undefined ? inSpace('cancelledCall').u8(0) : inSpace('cancelledCall').u8(3).text(party)).bytes();
const slotKey = (party: string | undefined, count: number): Uint8Array =>
  (party === undefined ? inSpace('cancelledCall').u8(1) : inSpace('cancelledCall').u8(4).text(party))
    .u16(count % BOUNDS.cancelledCalls)
    .bytes();
const callKey = (caller: Caller, callId: string): Uint8Array =>
  inSpace('cancelledCall')
    .u8(2)
    .text(ownerName(ownerOf(caller)))
    .text(callId)
    .bytes();

/**
 * Ring buffers of the most recently cancelled `lock` requests (Spec §14.5). A cancellation can be ordered before its
 * request, which would then take the lock for a caller that has stopped waiting. Each party and the pool have
 * their own buffer, so that a client cannot displace the cancellations of another party.
 *
 * The entries do not count toward the limits of the state, so that a caller can cancel while the state is full.
 */
export class CancelledCalls {
  constructor(private readonly store: Store) {}

  has(caller: Caller, callId: string): boolean {
    return this.store.tree.get(callKey(caller, callId)) !== undefined;
  }

  add(caller: Caller, callId: string): void {
    if (this.has(caller, callId)) return;
    const { tree, accounts } = this.store;
    const party = caller.account === undefined ? undefined : accounts.partyOf(caller.account);
    const stored = tree.get(countKey(party));
    const count = stored === undefined ? 0 : new Reader(stored).u64();
    const oldest = tree.get(slotKey(party, count));
    if (oldest !== undefined) tree.delete(oldest.slice());
    const key = callKey(caller, callId);
    tree.put(key, new Uint8Array(0));
    tree.put(slotKey(party, count), key);
    tree.put(countKey(party), new Writer(8).u64(count + 1).bytes());
    this.store.steps += 4 * WRITE_STEPS;
    this.store.revision++;
  }
}
