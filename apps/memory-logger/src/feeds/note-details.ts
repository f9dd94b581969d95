import { isRunning, type TicketNote } from '@concordat/audit-log';
import { StateError, type SwarmClient } from '@concordat/client';
import { type EpochFollower, ticketReceipt } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { clientId, type Digest, errorMessage, fromBase64Url, namedOperators } from '@concordat/protocol';
import { type ServiceLogger } from '@concordat/service';
import { type Change, fullName, isFinal, type Ticket } from '@concordat/shared-state';
import { clientIdsIn } from '@concordat/shared-state/display-names';
import { minimalReceipt } from './minimal-receipt';

/** The dependencies of NoteDetails. */
export interface NoteDetailsOptions {
  readonly swarmId: Digest;
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  /** It verifies the members' signatures on everything that it returns. */
  readonly client: {
    readonly tickets: Pick<SwarmClient['tickets'], 'receipt' | 'argumentsOf'>;
    readonly clients: Pick<SwarmClient['clients'], 'getMany' | 'list'>;
  };
  readonly logger: Pick<ServiceLogger, 'warn'>;
}

/** An attested item of the history, and its note without details. */
export interface Draft {
  readonly change: Change;
  readonly note: TicketNote;
}

/** After this many failures, a page is logged without the details that fail, before members discard later changes. */
const FAILURES_MAX = 3;
const CALL = { timeoutMs: 10_000 };
/** A caller waits for this read, and perhaps also for the logger to catch up. */
const LIST_CALL = { timeoutMs: 3_000 };
/** The names of the largest ticket fit, and the largest policy with this many names fits into an entry. */
const NAMES_MAX = 512;
/** Splits text between code points. Each takes at most 4 bytes in an entry. */
const PARTS = /.{1,32000}/gsu;
const DELETED: ReadonlySet<string> = new Set(['UNKNOWN_TICKET', 'ARGUMENTS_DROPPED']);

/** Returns the changed ticket if lists name it: if it is finished, started or unsure. */
function listedIn(change: Change): Ticket | undefined {
  const ticket = change.kind === 'ticket' ? (JSON.parse(change.value) as Ticket) : undefined;
  return ticket !== undefined && (isFinal(ticket.state) || isRunning(ticket.state)) ? ticket : undefined;
}

function idsIn(note: TicketNote, listed: Ticket | undefined): string[] {
  if (note.about === 'ticket' && listed === undefined) return [];
  return clientIdsIn([note, listed?.votes.map(({ voter }) => voter)]).slice(0, NAMES_MAX);
}

function tableOf(known: ReadonlyMap<string, string>, ids: readonly string[] = []): Record<string, string> | undefined {
  const entries = ids.filter((id) => known.has(id)).map((id) => [id, known.get(id) ?? ''] as const);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Adds what an auditor needs to notes: clients' names, the whole ticket, and at its end its receipt and arguments (Spec §12.6). */
export class NoteDetails {
  private failures = 0;
  private readonly operators = new Map<string, string>();
  private epochsRead = 0;

  constructor(private readonly options: NoteDetailsOptions) {}

  /** Returns the notes to log for one page of the history, in order. Rejects if the page should be tried again. */
  async complete(drafts: readonly Draft[]): Promise<TicketNote[]> {
    try {
      const notes = await this.fetchDetails(drafts);
      this.failures = 0;
      return notes;
    } catch (error) {
      this.failures++;
      throw error;
    }
  }

  /** Returns the names of all clients and operators. It omits the clients if the members do not respond. */
  async allNames(): Promise<string[]> {
    const { client, logger } = this.options;
    const clients = await client.clients.list({}, LIST_CALL).catch((error: unknown) => {
      logger.warn({ reason: errorMessage(error) }, 'could not read the names of the clients');
      return [];
    });
    const names = clients.flatMap(({ party, name, person = name }) =>
      [name, person].map((each) => fullName({ party, name: each })),
    );
    return [...names, ...this.operatorNames().values()];
  }

  private async fetchDetails(drafts: readonly Draft[]): Promise<TicketNote[]> {
    const tickets = drafts.map(({ change }) => listedIn(change));
    const ids = drafts.map(({ note }, at) => idsIn(note, tickets[at]));
    const [known, receipts] = await Promise.all([
      this.namesOf([...new Set(ids.flat())]),
      Promise.all(tickets.map(async (ticket) => ticket && this.receiptOf(ticket))),
    ]);
    const notes: TicketNote[] = [];
    for (const [at, { note }] of drafts.entries()) {
      const names = tableOf(known.names, ids[at]);
      const persons = tickets[at] && tableOf(known.persons, ids[at]);
      const receipt = receipts[at];
      const parts = await this.argumentNotes(tickets[at]);
      notes.push(...parts, {
        ...note,
        ...(names && { names }),
        ...(persons && { persons }),
        ...(receipt && { receipt }),
        ...(parts.length > 0 && { parts: parts.length }),
      });
    }
    return notes;
  }

  private async namesOf(ids: readonly string[]): Promise<Record<'names' | 'persons', ReadonlyMap<string, string>>> {
    const names = new Map<string, string>();
    const persons = new Map<string, string>();
    if (ids.length === 0) return { names, persons };
    for (const [id, name] of this.operatorNames()) names.set(id, name);
    const clients = await this.optional('names', this.options.client.clients.getMany(ids, CALL));
    for (const [at, each] of (clients ?? []).entries()) {
      if (each === null) continue;
      const { party, name, person = name } = each;
      names.set(ids[at] ?? '', fullName(each));
      if (person !== name) persons.set(each.id, fullName({ party, name: person }));
    }
    return { names, persons };
  }

  /** Includes former operators, because the logger may read a request after its operator was removed. */
  private operatorNames(): ReadonlyMap<string, string> {
    const { all } = this.options.follower.epochs;
    for (const { key, name } of all.slice(this.epochsRead).flatMap(({ table }) => namedOperators(table)))
      this.operators.set(clientId(nativeHash, fromBase64Url(key)), `operator:${name}`);
    this.epochsRead = all.length;
    return this.operators;
  }

  private async receiptOf(ticket: Ticket): Promise<Record<string, unknown>> {
    const { swarmId, client, follower } = this.options;
    // The signed receipt of a started ticket permits its action, so it does not belong in a log.
    const receipt = isFinal(ticket.state)
      ? await this.optional(`the receipt of ticket ${ticket.id}`, client.tickets.receipt(ticket, CALL))
      : undefined;
    if (receipt?.ticket.revision !== ticket.revision)
      return { ...ticketReceipt(swarmId, follower.epochs.newest, ticket, []) };
    // A list of tickets is verified with the logger's epoch chain.
    if (receipt.epoch > follower.epochs.newest.epoch) await follower.catchUp();
    return { ...minimalReceipt(receipt, follower.epochs) };
  }

  private async argumentNotes(ticket: Ticket | undefined): Promise<TicketNote[]> {
    if (ticket?.arguments_bytes === undefined || !isFinal(ticket.state)) return [];
    const { id } = ticket;
    const whole = await this.optional(`the arguments of ticket ${id}`, this.options.client.tickets.argumentsOf(ticket));
    return (whole?.match(PARTS) ?? []).map((text, part) => ({ about: 'arguments', id, part, text }));
  }

  /** Resolves with undefined if the members have deleted the detail, or if the page has failed too often. */
  private async optional<T>(detail: string, reading: Promise<T>): Promise<T | undefined> {
    try {
      return await reading;
    } catch (error) {
      const isDeleted = error instanceof StateError && DELETED.has(error.code);
      if (!isDeleted && this.failures < FAILURES_MAX) throw error;
      this.options.logger.warn({ detail, reason: errorMessage(error) }, 'an entry is logged without a detail');
      return undefined;
    }
  }
}
