import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ticketEvent, type TicketNote, type TicketQuery } from '@concordat/audit-log';
import {
  ticketReceipt,
  type ListedTicket,
  TICKET_LIST_FORMAT,
  TicketListCheck,
  type TicketListProof,
} from '@concordat/client/internal';
import type { TicketReceipt } from '@concordat/client/verify';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { appoint, type KeySigner } from '@concordat/guards';
import {
  createEpochTable,
  DAY_MS,
  Epochs,
  type Genesis,
  nodeId,
  swarmId,
  toBase64Url,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { type GuardIdentity } from '@concordat/service';
import { type AdmittedClient, attestedBytes, isFinal, type Ticket } from '@concordat/shared-state';
import { ClientBench, idOf } from '@concordat/shared-state/testing';
import { AuditLogFiles, openLogKey } from '@concordat/storage';
import { LogApi, type LoggerPort } from '../api/log-api';
import { NoteDetails } from '../feeds/note-details';
import { ticketNoteOf } from '../feeds/ticket-note';
import { Pruner } from '../log/pruner';
import { type RetentionSettings } from '../log/retention-bounds';
import { createLoggerMetrics } from '../metrics';

/** Returns a new key. */
export function newSigner(): KeySigner {
  const suite = signatureSuite('ed25519');
  const { publicKey, privateKey } = suite.generate();
  return { publicKey, sign: suite.prepareSigner(privateKey) };
}

const keys = [0, 1, 2, 3].map(newSigner);
const operator = newSigner();
const signer = newSigner();
const members = keys.map(({ publicKey }, at) => ({ nodeId: nodeId(`n${at}`), publicKey }));
const table = createEpochTable({ members, operators: [operator.publicKey] });
const genesis: Genesis = { swarm: 'test', random: ZERO_DIGEST, table };
const id = swarmId(nativeHash, genesis);
const epochs = new Epochs(nativeHash, genesis.table);
const guard = { nodeId: 'logger', role: 'memory-logger', publicKey: signer.publicKey, until: 1 } as const;
const silent = (): void => undefined;
const logger = { info: silent, warn: silent, error: silent };
const bench = new ClientBench();
const NAMES = ['ann', 'ann-2', 'bob', 'agent', 'payer'];

const FLAGS = { with_open: true, with_names: false };

export const IDENTITY = {
  nodeId: 'logger',
  swarmId: id,
  genesis,
  signer,
  appointment: appoint(id, guard, operator),
} as GuardIdentity;
/** A payment that ann and bob have approved. */
export const PAID = bench.get(bench.ticketIn('done'));
export const FIRST_DAY = Date.UTC(2027, 0, 1);
export const SETTINGS: RetentionSettings = {
  RETENTION_DAYS: 7,
  CRITICAL_RETENTION_DAYS: 90,
  AUDIT_RETENTION_DAYS: 'auto',
  LOG_MEBIBYTES_MAX: 256,
  ARCHIVE_MEBIBYTES_MAX: 'auto',
};

/** Returns a receipt that two of the four members have signed. */
export function receiptOf(ticket: Ticket): TicketReceipt {
  const bytes = attestedBytes(nativeHash, id, { ticket: ticket.id, revision: ticket.revision }, ticket);
  const signed = keys.slice(0, 2).map(({ sign }, at) => ({ node_id: `n${at}`, signature: toBase64Url(sign(bytes)) }));
  return ticketReceipt(id, epochs.newest, ticket, signed);
}

/** Verifies a list. Throws if it is invalid. */
export function verified([header, ...values]: readonly unknown[]): TicketListProof & { tickets: ListedTicket[] } {
  const check = new TicketListCheck(header, genesis, verifierPrimitives('ed25519'));
  const tickets = values.flatMap((value) => check.add(value) ?? []);
  return { ...check.end(), tickets };
}

function clientOf(client: string): AdmittedClient | null {
  const name = NAMES.find((each) => idOf(each) === client);
  return name === undefined
    ? null
    : ({ id: client, party: 'n0', name, person: name.replace('-2', '') } as AdmittedClient);
}

/** A logger's real files, pruning and API. Tests can replace the members' responses in `client`. */
export class TicketLog {
  now = FIRST_DAY;
  readonly client = {
    tickets: {
      receipt: (ticket: unknown): Promise<TicketReceipt> => Promise.resolve(receiptOf(ticket as Ticket)),
      argumentsOf: (): Promise<string | null> => Promise.resolve(null),
    },
    clients: {
      getMany: (ids: readonly string[]) => Promise.resolve(ids.map(clientOf)),
      list: () => Promise.resolve(NAMES.flatMap((name) => clientOf(idOf(name)) ?? [])),
    },
  };
  readonly details = new NoteDetails({
    ...{ swarmId: id, client: this.client, logger },
    follower: { epochs, catchUp: () => Promise.resolve() },
  });
  private revision = 0;

  private constructor(
    public files: AuditLogFiles,
    readonly folder: string,
    private readonly segmentBytesMax: number,
  ) {}

  static async create(segmentBytesMax = 1): Promise<TicketLog> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-ticket-log-'));
    return new TicketLog(await TicketLog.open(folder, segmentBytesMax), folder, segmentBytesMax);
  }

  static async keyOf(folder: string): Promise<Uint8Array> {
    return (await openLogKey({ folder, keyFile: join(folder, 'log-key'), hash: nativeHash })).key;
  }

  private static async open(folder: string, segmentBytesMax: number): Promise<AuditLogFiles> {
    return AuditLogFiles.open({ folder, hash: nativeHash, key: await TicketLog.keyOf(folder), segmentBytesMax });
  }

  /** Copies this closed log, lets `change` alter the copy's directory, and opens the copy. */
  async copy(change: (folder: string) => Promise<void>): Promise<TicketLog> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-ticket-log-'));
    cpSync(this.folder, folder, { recursive: true });
    await change(folder);
    return new TicketLog(await TicketLog.open(folder, this.segmentBytesMax), folder, this.segmentBytesMax);
  }

  readonly record = (note: TicketNote): Promise<void> => {
    this.files.append(ticketEvent(note), this.now, false);
    return this.files.flush();
  };

  /** Appends the entries of tickets that differ from PAID in the given fields. */
  async finish(...tickets: readonly Partial<Ticket>[]): Promise<void> {
    const drafts = tickets.map((fields) => {
      const revision = fields.revision ?? ++this.revision;
      const times = { started_at: this.now, ended_at: isFinal(fields.state ?? PAID.state) ? this.now : undefined };
      const value = JSON.stringify({ ...PAID, id: revision, revision, ...times, ...fields });
      const change = { kind: 'ticket', key: 'pay/1', revision, value } as const;
      return { change, note: ticketNoteOf(change) };
    });
    for (const note of await this.details.complete(drafts)) this.files.append(ticketEvent(note), this.now, false);
    await this.files.flush();
  }

  /** Sets the date, and prunes. Unless the date is wrong, that much time has really passed. */
  async pruneOnDay(day: number, settings: Partial<RetentionSettings> = {}, isDateWrong = false): Promise<void> {
    const { files, record } = this;
    const now = (this.now = FIRST_DAY + day * DAY_MS);
    if (!isDateWrong) await files.setBookmark(String(now), 'retention-clock');
    files.append({ kind: 'decision', epoch: 0, sequence: 1, view: 0, batch: id, time: now }, now, false);
    await files.flush();
    const metrics = createLoggerMetrics();
    const pruner = new Pruner({
      identity: IDENTITY,
      settings: { ...SETTINGS, ...settings },
      files,
      metrics,
      logger,
      record,
    });
    await pruner.prune({ log: 'logger', witnessed: files.durableSize, now, logTime: now });
  }

  /** Returns the logger's API. By default, the logger has caught up with the members. */
  api(port: Partial<LoggerPort> = {}): LogApi {
    const coverage = { catchUp: () => Promise.resolve({ until: this.now, isCurrent: true }) };
    const parts = { identity: IDENTITY, logName: 'logger', files: this.files, epochs, coverage };
    return new LogApi({ ...parts, membersNames: () => this.details.allNames(), ...port } as LoggerPort);
  }

  /** Returns the values of a list, as an export contains them. */
  async list(
    query: TicketQuery = {},
    port: Partial<LoggerPort> = {},
    flags: Partial<typeof FLAGS> = {},
  ): Promise<unknown[]> {
    const api = this.api(port);
    const values: unknown[] = [];
    for (let from = 0, size: number | undefined; from !== size;) {
      const { page, entries, ...header } = await api.tickets({ ...query, ...FLAGS, ...flags, from, size });
      size = header.head?.value.size;
      values.push(...(from === 0 ? [{ format: TICKET_LIST_FORMAT, ...header }] : []), page, ...entries);
      from = page.value.next;
    }
    return values;
  }

  async keys(query: TicketQuery = {}): Promise<(string | undefined)[]> {
    return verified(await this.list(query)).tickets.map(({ ticket }) => ticket?.key);
  }

  /** Closes the log, runs `meanwhile`, and opens it again. */
  async restart(meanwhile?: () => Promise<void>): Promise<void> {
    await this.files.close();
    await meanwhile?.();
    this.files = await TicketLog.open(this.folder, this.segmentBytesMax);
  }

  async remove(): Promise<void> {
    await this.files.close();
    rmSync(this.folder, { recursive: true });
  }
}
