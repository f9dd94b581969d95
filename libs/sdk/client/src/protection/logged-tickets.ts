import {
  type FinishedTicket,
  finishedTicketIn,
  isSelected,
  type LogEntry,
  type LogHead,
  ticketNoteIn,
  type TicketPage,
  type TicketQuery,
} from '@concordat/audit-log';
import type { Epochs, Genesis } from '@concordat/protocol';
import { argumentsDigest, type Ticket } from '@concordat/shared-state';
import { CertificateError } from '../json/json-fields';
import { verifyReceipt } from '../tickets/ticket-receipt';
import { must } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** A finished ticket whose entry is in the log. */
export interface ListedTicket extends FinishedTicket {
  readonly entry: LogEntry;
  /** True if f + 1 members have signed the ticket. Otherwise it rests on the logger's signature alone. */
  readonly isSigned: boolean;
  /** The arguments as canonical JSON; null if they are private, or if the log does not have them. */
  readonly arguments: string | null;
}

/** The logger's own reasons why a list may be incomplete. */
export type Caveats = Pick<TicketPage, 'behind' | 'upgraded_at'>;

/** The summary of a valid list. */
export interface TicketListProof extends LogHead, Caveats {
  readonly holds: true;
  readonly query: TicketQuery;
  readonly count: number;
  /** The number of tickets without the members' signatures. */
  readonly unsigned: number;
  /** The entries which say that tickets of the period may be missing. */
  readonly gaps: readonly LogEntry[];
}

/** Finds finished tickets among a log's entries, and verifies their receipts and arguments. */
export class LoggedTickets {
  private readonly gaps: LogEntry[] = [];
  private parts: string[] = [];
  private count = 0;
  private unsigned = 0;

  constructor(
    private readonly genesis: Genesis,
    private readonly primitives: VerifierPrimitives,
    private readonly epochs: Epochs,
  ) {}

  /** Takes the next entry, and returns its ticket if the query selects it. Throws a CertificateError if that is invalid. */
  add(entry: LogEntry, query: TicketQuery): ListedTicket | undefined {
    const { parts } = this;
    const note = ticketNoteIn(entry.event);
    this.parts = note?.about === 'arguments' ? [...(note.part === 0 ? [] : parts), note.text] : [];
    if (!isSelected(entry, query)) return undefined;
    const finished = finishedTicketIn(entry);
    if (finished === undefined) {
      this.gaps.push(entry);
      return undefined;
    }
    const isSigned = this.hasSignatures(entry.index, finished);
    this.count++;
    this.unsigned += Number(!isSigned);
    return { ...finished, entry, isSigned, arguments: this.argumentsOf(finished, parts) };
  }

  proofFor({ log, size, root }: LogHead, query: TicketQuery): TicketListProof {
    const { count, unsigned, gaps } = this;
    return { holds: true, log, size, root, query, count, unsigned, gaps };
  }

  private hasSignatures(index: number, { note, ticket }: FinishedTicket): boolean {
    const { receipt, id, revision } = note;
    if (receipt === undefined) return false;
    must(ticket?.id === id && ticket.revision === revision, `entry ${index} has the receipt of another ticket`);
    const { attestations } = receipt;
    if (Array.isArray(attestations) && attestations.length === 0) return false;
    const verdict = verifyReceipt(receipt, this.genesis, this.primitives, { epochs: this.epochs });
    if (!verdict.holds) throw new CertificateError(`the receipt in entry ${index}: ${verdict.reason}`, verdict.missing);
    return true;
  }

  private argumentsOf({ note, ticket }: FinishedTicket, parts: readonly string[]): string | null {
    if (ticket === undefined || parts.length !== note.parts) return ticket?.arguments ?? null;
    const text = parts.join('');
    must(this.digestOf(ticket, text) === ticket.digest, `the arguments of ticket ${ticket.id} do not match its digest`);
    return text;
  }

  private digestOf({ kind, resource }: Ticket, text: string): string {
    return argumentsDigest(this.primitives.hash, { kind, resource, arguments: text, salt: '' });
  }
}
