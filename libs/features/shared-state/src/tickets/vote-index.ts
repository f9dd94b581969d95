import { Reader, type Writer } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import { inSpace } from '../layout';
import type { Store } from '../store';
import type { Ticket } from './types';

const NOTHING = new Uint8Array(0);

const votesOf = (voter: string): Writer => inSpace('voted', 56).text(voter);
const storageKeyFor = (voter: string, id: number): Uint8Array =>
  votesOf(voter)
    .u64(Number.MAX_SAFE_INTEGER - id)
    .bytes();

/** Returns the approvers that have voted on a ticket, and the keys with which they did. */
const votersOf = ({ votes }: Ticket): string[] => [...new Set(votes.flatMap(({ voter, key = voter }) => [voter, key]))];
const storageKeysOf = (ticket: Ticket): Uint8Array[] => votersOf(ticket).map((id) => storageKeyFor(id, ticket.id));

/** From protocol 5 on, finds tickets by their voters (Spec §15.11). Only ended tickets with votes have entries. */
export class VoteIndex {
  constructor(
    private readonly store: Store,
    private readonly open: ReadonlyMap<number, Ticket>,
  ) {}

  add(ticket: Ticket, account: Account): void {
    for (const storageKey of storageKeysOf(ticket)) this.store.set(storageKey, NOTHING, account);
  }

  /** Changes nothing, and counts no work, for a ticket that was never added. */
  remove(ticket: Ticket, account: Account): void {
    for (const storageKey of storageKeysOf(ticket)) this.store.remove(storageKey, account);
  }

  bytesOf(ticket: Ticket): number {
    return storageKeysOf(ticket).reduce((sum, { length }) => sum + length, 0);
  }

  /** Yields the ids below `before` of the open and ended tickets that have this voter, newest first. */
  *idsOf(voter: string, before: number): Generator<number> {
    this.store.steps += this.open.size;
    const open = [...this.open.values()]
      .filter(({ id, votes }) => id < before && votes.some((vote) => vote.voter === voter || vote.key === voter))
      .map(({ id }) => id)
      .sort((a, b) => a - b);
    for (const [storageKey] of this.store.below(votesOf(voter).bytes(), storageKeyFor(voter, before - 1))) {
      const ended = Number.MAX_SAFE_INTEGER - new Reader(storageKey.subarray(-8)).u64();
      yield* open.splice(open.findLastIndex((id) => id < ended) + 1).reverse();
      yield ended;
    }
    yield* open.reverse();
  }
}
