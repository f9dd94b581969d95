import {
  isIncluded,
  limitRanges,
  type LogEntry,
  type LogHead,
  mergeRanges,
  readEntry,
  signedHead,
  signedTicketPage,
  type TicketQuery,
} from '@concordat/audit-log';
import { isSignedByItsKey, type Signed, signedAppointment } from '@concordat/guards';
import { canonicalJson, type Digest, type Genesis, swarmId } from '@concordat/protocol';
import { anyObject, hexDigest, list, oneOf, record, validated } from '@concordat/protocol/checks';
import { type AcrossEpochs, provenEpochs } from '../epochs/epoch-chain';
import { must } from '../verdict';
import type { VerifierPrimitives } from '../verifier';
import { type Caveats, type ListedTicket, LoggedTickets, type TicketListProof } from './logged-tickets';
import { checkHead } from './verify-head';

/** The `format` field of an exported list of tickets. */
export const TICKET_LIST_FORMAT = 'concordat.log-tickets.v1';

const headerShape = record({
  format: oneOf([TICKET_LIST_FORMAT]),
  head: signedHead,
  appointment: signedAppointment,
  epochs: anyObject,
});
const provenShape = record({ entry: anyObject, path: list(64, hexDigest) });

/**
 * Verifies a list of tickets offline, one JSON value at a time (Spec §12.8). The constructor and the methods throw a
 * CertificateError, a ShapeError or a RangeError if the list is invalid.
 */
export class TicketListCheck {
  readonly head: Signed<LogHead>;
  /** The query of the pages so far. */
  query: TicketQuery = {};
  /** The index up to which the pages so far cover the log. */
  private next = 0;
  private readonly swarm: Digest;
  private readonly tickets: LoggedTickets;
  /** The indexes of the current page's remaining entries, last first. */
  private expected: number[] = [];
  private lastIndex = -1;
  private caveats: Caveats = {};

  constructor(
    header: unknown,
    genesis: Genesis,
    private readonly primitives: VerifierPrimitives,
    across: AcrossEpochs = {},
  ) {
    const { head, appointment, epochs: chain } = validated(headerShape, header);
    this.head = head;
    this.swarm = swarmId(primitives.hash, genesis);
    const epochs = provenEpochs(genesis, primitives, { chain, ...across });
    this.tickets = new LoggedTickets(genesis, primitives, epochs);
    checkHead({ head, appointment }, genesis, primitives, { epochs });
    must(
      isSignedByItsKey('appointment', this.swarm, appointment, primitives.verifySignature),
      'appointment: the signature is invalid',
    );
  }

  /** Verifies the next value, and returns its ticket if it has a finished one of the period. */
  add(value: unknown): ListedTicket | undefined {
    const index = this.expected.pop();
    if (index !== undefined) return this.tickets.add(this.provenEntry(index, value), this.query);
    this.addPage(value);
    return undefined;
  }

  end(): TicketListProof {
    must(this.next === this.head.value.size && this.expected.length === 0, 'the end of the list is missing');
    return { ...this.tickets.proofFor(this.head.value, this.query), ...this.caveats };
  }

  private addPage(value: unknown): void {
    const page = validated(signedTicketPage, value, 'page');
    const { root, query, from, next, indexes, ...caveats } = page.value;
    const name = `the page from entry ${this.next}`;
    must(page.key === this.head.key, `${name} is signed by another key`);
    must(isSignedByItsKey('log-tickets', this.swarm, page, this.primitives.verifySignature), `${name} was changed`);
    must(from === this.next && next > from, `${name} is missing`);
    const isSameQuery = from === 0 || canonicalJson(query) === canonicalJson(this.query);
    must(isSameQuery && root === this.head.value.root, `${name} belongs to another list`);
    // The logger may find damage while it searches any page.
    const damaged = limitRanges(
      mergeRanges([this.caveats, caveats].flatMap(({ damaged_ranges: ranges }) => ranges ?? [])),
    );
    this.caveats = { ...(from === 0 ? caveats : this.caveats), ...(damaged.length > 0 && { damaged_ranges: damaged }) };
    this.query = query;
    this.next = next;
    this.expected = indexes.toReversed();
  }

  private provenEntry(index: number, value: unknown): LogEntry {
    const name = `entry ${index}`;
    const { entry: fields, path } = validated(provenShape, value, name);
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
}
