import {
  finishedTicketIn,
  listedAs,
  type LogEntry,
  type LoggedTicket,
  type LogHead,
  runningTicketIn,
  TicketGaps,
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

/** A ticket whose entry is in the log. */
export interface ListedTicket extends LoggedTicket {
  /** When the ticket ended, if it has. Before protocol 6, it is the time of the entry. */
  readonly endedAt?: number;
  readonly entry: LogEntry;
  /** True if f + 1 members have signed the ticket. Otherwise it rests on the logger's signature alone. */
  readonly isSigned: boolean;
  /** The arguments as canonical JSON; null if they are private, or if the log does not have them. */
  readonly arguments: string | null;
}

/** What the logger states about a whole list, such as the reasons why it may be incomplete. */
export type Caveats = Omit<TicketPage, 'root' | 'query' | 'from' | 'next' | 'indexes'>;

/** The summary of a valid list. */
export interface TicketListProof extends LogHead, Caveats {
  readonly holds: true;
  readonly query: TicketQuery;
  /** The number of finished tickets whose time is in the period. */
  readonly count: number;
  /** The tickets that were still started or unsure. */
  readonly open: readonly ListedTicket[];
  /** The tickets of earlier periods that ended in this one. */
  readonly earlier: readonly ListedTicket[];
  /** The number of finished tickets without the members' signatures. */
  readonly unsigned: number;
  /** The entries which say that tickets of the period may be missing. */
  readonly gaps: readonly LogEntry[];
}

/** Finds tickets among a log's entries, and verifies their receipts and arguments. */
export class LoggedTickets {
  private readonly gaps = new TicketGaps();
  private readonly open = new Map<number, ListedTicket>();
  private readonly earlier: ListedTicket[] = [];
  /** The revision of each listed ticket that has finished, by its id. */
  private readonly finished = new Map<number, number>();
  private parts: string[] = [];
  private count = 0;
  private unsigned = 0;

  constructor(
    private readonly genesis: Genesis,
    private readonly primitives: VerifierPrimitives,
    private readonly epochs: Epochs,
  ) {}

  /**
   * Takes the next entry, and returns its ticket if the query lists it as `finished`. The proof has the other tickets.
   * Throws a CertificateError if a listed ticket is invalid.
   */
  add(entry: LogEntry, query: TicketQuery): ListedTicket | undefined {
    const { parts } = this;
    const note = ticketNoteIn(entry.event);
    this.parts = note?.about === 'arguments' ? [...(note.part === 0 ? [] : parts), note.text] : [];
    if (note?.about === 'ticket' || note?.about === 'lost') this.open.delete(note.id);
    const logged = finishedTicketIn(entry) ?? runningTicketIn(entry);
    if (logged === undefined) this.gaps.add(entry, query);
    const role = logged && listedAs(logged, query);
    if (logged === undefined || role === undefined) return undefined;
    // The logger may log a ticket again whose entry is damaged, and an import may then restore that entry.
    const { id, revision, recovered } = logged.note;
    if (this.finished.get(id) === revision || (recovered === true && this.finished.has(id))) return undefined;
    if (role !== 'open') this.finished.set(id, revision);
    const isSigned = this.hasSignatures(entry.index, logged);
    const listed = { ...logged, entry, isSigned, arguments: this.argumentsOf(logged, parts) };
    if (role === 'open') this.open.set(logged.note.id, listed);
    else this.unsigned += Number(!isSigned);
    if (role === 'earlier') this.earlier.push(listed);
    if (role !== 'finished') return undefined;
    this.count++;
    return listed;
  }

  proofFor({ log, size, root }: LogHead, query: TicketQuery): TicketListProof {
    const { count, earlier, unsigned } = this;
    const { entries: gaps } = this.gaps;
    return { holds: true, log, size, root, query, count, open: [...this.open.values()], earlier, unsigned, gaps };
  }

  private hasSignatures(index: number, { note, ticket }: LoggedTicket): boolean {
    const { receipt, id, revision } = note;
    if (receipt === undefined) return false;
    must(ticket?.id === id && ticket.revision === revision, `entry ${index} has the receipt of another ticket`);
    const { attestations } = receipt;
    if (Array.isArray(attestations) && attestations.length === 0) return false;
    const verdict = verifyReceipt(receipt, this.genesis, this.primitives, { epochs: this.epochs });
    if (!verdict.holds) throw new CertificateError(`the receipt in entry ${index}: ${verdict.reason}`, verdict.missing);
    return true;
  }

  private argumentsOf({ note, ticket }: LoggedTicket, parts: readonly string[]): string | null {
    if (ticket === undefined || parts.length !== note.parts) return ticket?.arguments ?? null;
    const text = parts.join('');
    must(this.digestOf(ticket, text) === ticket.digest, `the arguments of ticket ${ticket.id} do not match its digest`);
    return text;
  }

  private digestOf({ kind, resource }: Ticket, text: string): string {
    return argumentsDigest(this.primitives.hash, { kind, resource, arguments: text, salt: '' });
  }
}
