import { utf8Text } from '@concordat/protocol';
import { decodeJson, encodeJson, inSpace } from '../layout';
import { fail, type Failure } from '../results';
import type { Store } from '../store';
import { ARGUMENT_SHARES, TICKET_BOUNDS } from './bounds';
import type { TicketOutcomes } from './requests';
import type { Ticket } from './types';

/** An ended ticket whose arguments are still stored. */
type Retained = readonly [id: number, bytes: number];

const partKey = (id: number, part: number): Uint8Array => inSpace('arguments').u64(id).u8(part).bytes();
const retainedKey = ({ revision }: Ticket): Uint8Array => inSpace('retainedArguments').u64(revision).bytes();
const isContinuationByte = (byte = 0): boolean => byte >> 6 === 2;

/** Stores the verified large arguments of tickets (Spec §15.9). */
export class StoredArguments {
  /** The size of the arguments of ended tickets. They have a limit of their own, and count towards no quota. */
  retainedBytes = 0;

  constructor(private readonly store: Store) {
    for (const [, stored] of store.below(inSpace('retainedArguments').bytes()))
      this.retainedBytes += (decodeJson(stored) as Retained)[1];
  }

  /** Stores valid UTF-8 in parts that end between characters, so that each part can be returned as text. */
  write(id: number, bytes: Uint8Array): void {
    for (let start = 0, part = 0; start < bytes.length; part++) {
      let end = start + TICKET_BOUNDS.partBytes;
      while (isContinuationByte(bytes[end])) end--;
      this.store.set(partKey(id, part), bytes.slice(start, end));
      start = end;
    }
  }

  /** Returns one part of a ticket's arguments. Arguments that the ticket itself contains have a single part. */
  read(ticket: Ticket, part: number): TicketOutcomes['get_arguments'] | Failure {
    const { id } = ticket;
    if (ticket.arguments_bytes === undefined && part === 0) return { text: ticket.arguments, more: false };
    const stored = this.store.tree.get(partKey(id, part));
    if (stored !== undefined) return { text: utf8Text(stored), more: this.has(id, part + 1) };
    return ticket.arguments_bytes === undefined || this.has(id, 0)
      ? fail('INVALID_FIELD', 'no_such_part', { field: 'part', ticket: id, part })
      : fail('ARGUMENTS_DROPPED', 'arguments_dropped', { ticket: id });
  }

  /** Returns all of a ticket's arguments, or null if they are private or were deleted. */
  textOf(ticket: Ticket): string | null {
    if (ticket.arguments_bytes === undefined) return ticket.arguments;
    const parts = Array.from(this.store.below(inSpace('arguments').u64(ticket.id).bytes()), ([, part]) =>
      utf8Text(part),
    );
    return parts.length === 0 ? null : parts.join('');
  }

  /** Keeps the arguments of a ticket that has just ended, and deletes the oldest ones beyond the limit. */
  retain(ticket: Ticket, bytes: number): void {
    const { store } = this;
    store.set(retainedKey(ticket), encodeJson([ticket.id, bytes] satisfies Retained));
    this.retainedBytes += bytes;
    while (this.retainedBytes > store.limits.bytes * ARGUMENT_SHARES.ended) {
      const [oldest] = store.below(inSpace('retainedArguments').bytes());
      if (oldest === undefined) return;
      this.remove(oldest[0]);
    }
  }

  /** Deletes the arguments of an ended ticket, if they are still stored. */
  drop(ticket: Ticket): void {
    this.remove(retainedKey(ticket));
  }

  private remove(storageKey: Uint8Array): void {
    const stored = this.store.tree.get(storageKey);
    if (stored === undefined) return;
    const [id, bytes] = decodeJson(stored) as Retained;
    this.store.remove(storageKey);
    for (let part = 0; this.has(id, part); part++) this.store.remove(partKey(id, part));
    this.retainedBytes -= bytes;
  }

  private has(id: number, part: number): boolean {
    return this.store.tree.get(partKey(id, part)) !== undefined;
  }
}
