import {
  type FinishedTicket,
  finishedTicketIn,
  isIncluded,
  isSelected,
  type LogEntry,
  type LogHead,
  readEntry,
  signedHead,
  signedTicketPage,
  ticketNoteIn,
  type TicketQuery,
} from '@concordat/audit-log';
import {
  anyObject,
  hex,
  isSignedByItsKey,
  listOf,
  oneOf,
  record,
  type Signed,
  signedAppointment,
} from '@concordat/guards';
import { canonicalJson, type Digest, type Epochs, type Genesis, swarmId } from '@concordat/protocol';
import { argumentsDigest, type Ticket } from '@concordat/shared-state';
import { type AcrossEpochs, provenEpochs } from '../epochs/epoch-chain';
import { verifyReceipt } from '../tickets/ticket-receipt';
import { must } from '../verdict';
import type { VerifierPrimitives } from '../verifier';
import { checkHead } from './verify-head';

/** The `format` field of an exported list of tickets. */
export const TICKET_LIST_FORMAT = 'concordat.log-tickets.v1';

const headerShape = record({
  format: oneOf([TICKET_LIST_FORMAT]),
  head: signedHead,
  appointment: signedAppointment,
  epochs: anyObject,
});
const provenShape = record({ entry: anyObject, path: listOf(hex, 64) });

/** A finished ticket whose entry is in the log. */
export interface ListedTicket extends FinishedTicket {
  readonly entry: LogEntry;
  /** True if f + 1 members have signed the ticket. Otherwise it rests on the logger's signature alone. */
  readonly isSigned: boolean;
  /** The arguments as canonical JSON; null if they are private, or if the log does not have them. */
  readonly arguments: string | null;
}

/** The summary of a valid list. */
export interface TicketListProof extends LogHead {
  readonly holds: true;
  readonly query: TicketQuery;
  readonly count: number;
  /** The number of tickets without the members' signatures. */
  readonly unsigned: number;
  /** The entries which say that tickets of the period may be missing. */
  readonly gaps: readonly LogEntry[];
}

/**
 * Verifies a list of tickets offline, one JSON value at a time (Spec §12.8). The constructor and the methods throw a
 * CertificateError, a ShapeError or a RangeError if the list is invalid.
 */
export class TicketListCheck {
  readonly head: Signed<LogHead>;
  /** The index up to which the pages so far cover the log. */
  private next = 0;
  private readonly swarm: Digest;
  private readonly epochs: Epochs;
  private readonly gaps: LogEntry[] = [];
  private query: TicketQuery = {};
  /** The indexes of the current page's remaining entries, last first. */
  private expected: number[] = [];
  private parts: string[] = [];
  private lastIndex = -1;
  private count = 0;
  private unsigned = 0;

  constructor(
    header: unknown,
    private readonly genesis: Genesis,
    private readonly primitives: VerifierPrimitives,
    across: AcrossEpochs = {},
  ) {
    const { head, appointment, epochs: chain } = headerShape(header, '');
    this.head = head;
    this.swarm = swarmId(primitives.hash, genesis);
    this.epochs = provenEpochs(genesis, primitives, { chain, ...across });
    checkHead({ head, appointment }, genesis, primitives, { epochs: this.epochs });
    must(
      isSignedByItsKey('appointment', this.swarm, appointment, primitives.verifySignature),
      'appointment: the signature is invalid',
    );
  }

  /** Verifies the next value, and returns its ticket if it has one. */
  add(value: unknown): ListedTicket | undefined {
    const index = this.expected.pop();
    if (index !== undefined) return this.addEntry(this.provenEntry(index, value));
    this.addPage(value);
    return undefined;
  }

  end(): TicketListProof {
    const { head, query, count, unsigned, gaps } = this;
    must(this.next === head.value.size && this.expected.length === 0, 'the end of the list is missing');
    return { holds: true, ...head.value, query, count, unsigned, gaps };
  }

  private addPage(value: unknown): void {
    const page = signedTicketPage(value, 'page');
    const { root, query, from, next, indexes } = page.value;
    const name = `the page from entry ${this.next}`;
    must(page.key === this.head.key, `${name} is signed by another key`);
    must(isSignedByItsKey('log-tickets', this.swarm, page, this.primitives.verifySignature), `${name} was changed`);
    must(from === this.next && next > from, `${name} is missing`);
    const isSameQuery = from === 0 || canonicalJson(query) === canonicalJson(this.query);
    must(isSameQuery && root === this.head.value.root, `${name} belongs to another list`);
    this.query = query;
    this.next = next;
    this.expected = indexes.toReversed();
  }

  private provenEntry(index: number, value: unknown): LogEntry {
    const name = `entry ${index}`;
    const { entry: fields, path } = provenShape(value, name);
    const entry = canonicalJson(fields);
    must(index > this.lastIndex, `${name} is repeated or out of order`);
    this.lastIndex = index;
    must(
      isIncluded(this.primitives.hash, { ...this.head.value, index, path, entry }),
      `${name} was changed or removed`,
    );
    const read = readEntry(entry);
    must(typeof read !== 'string' && read.index === index, `${name} is malformed`);
    return read;
  }

  private addEntry(entry: LogEntry): ListedTicket | undefined {
    const note = ticketNoteIn(entry.event);
    if (note?.about === 'arguments') {
      this.parts.push(note.text);
      return undefined;
    }
    const { index } = entry;
    const finished = finishedTicketIn(entry);
    const isSigned = finished !== undefined && this.hasSignatures(index, finished);
    must(isSelected(entry, this.query), `entry ${index} does not match the query`);
    if (finished === undefined) {
      this.gaps.push(entry);
      return undefined;
    }
    this.count++;
    this.unsigned += Number(!isSigned);
    return { ...finished, entry, isSigned, arguments: this.takeArguments(finished) };
  }

  private hasSignatures(index: number, { note, ticket }: FinishedTicket): boolean {
    const { receipt, id, revision } = note;
    if (receipt === undefined) return false;
    must(ticket?.id === id && ticket.revision === revision, `entry ${index} has the receipt of another ticket`);
    const { attestations } = receipt;
    if (Array.isArray(attestations) && attestations.length === 0) return false;
    const verdict = verifyReceipt(receipt, this.genesis, this.primitives, { epochs: this.epochs });
    must(verdict.holds, verdict.holds ? '' : `the receipt in entry ${index}: ${verdict.reason}`);
    return true;
  }

  private takeArguments({ note, ticket }: FinishedTicket): string | null {
    const { parts } = this;
    this.parts = [];
    if (ticket === undefined || parts.length !== note.parts) return ticket?.arguments ?? null;
    const text = parts.join('');
    must(this.digestOf(ticket, text) === ticket.digest, `the arguments of ticket ${ticket.id} do not match its digest`);
    return text;
  }

  private digestOf({ kind, resource }: Ticket, text: string): string {
    return argumentsDigest(this.primitives.hash, { kind, resource, arguments: text, salt: '' });
  }
}
