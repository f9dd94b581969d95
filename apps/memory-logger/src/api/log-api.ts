import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import {
  type DamagedRange,
  describeRange,
  limitRanges,
  rangesSince,
  type KeptEntry,
  type LogEntry,
  type LogHead,
  type Placeholder,
  signHead,
  type TicketQuery,
} from '@concordat/audit-log';
import { ENTRY_PROOF_FORMAT, epochChainToJson, LOG_FORMAT } from '@concordat/client/internal';
import { type Signed, signValue } from '@concordat/guards';
import { DAY_MS, type Epochs } from '@concordat/protocol';
import { type GuardIdentity, type HandlersOf, healthHandler, type GuardStanding } from '@concordat/service';
import { type AuditLogFiles, RECENT_RECEIPTS } from '@concordat/storage';
import { type TicketCoverage } from '../feeds/ticket-coverage';
import { type WitnessedHead } from '../log/head-witness';
import { type RetentionBounds } from '../log/retention-bounds';
import { upgradeTime } from '../log/upgrade-time';
import { credentialsOf } from './credentials';
import { countGaps, searchEntries } from './entry-search';
import { checkMember, checkNames, namesForList } from './list-names';
import { listTimes } from './list-times';
import { readPage } from './read-page';
import { searchTickets } from './ticket-search';

/** Why a logger does not log. */
export interface Stoppage {
  readonly status: 'damaged' | 'deaf' | 'unappointed' | 'full' | 'behind';
  readonly reason: string;
}

/** The parts of the memory logger that the API handlers use. */
export interface LoggerPort {
  readonly identity: GuardIdentity;
  /** The name under which the members record the log. */
  readonly logName: string;
  /** The log's files. Undefined if the log was found damaged at startup. */
  readonly files: AuditLogFiles | undefined;
  /** Absent if the log was found damaged at startup. */
  readonly standing?: GuardStanding;
  /** The verified epochs. Absent if the log was found damaged at startup. */
  readonly epochs?: Epochs;
  /** The entries that were dropped before their retention time, by class. Absent if the log was damaged at startup. */
  readonly droppedEarly?: Readonly<Record<string, number>>;
  /** Absent if the log was found damaged at startup. */
  readonly retention?: RetentionBounds;
  /** The bytes by which the log may still grow on its disk. Absent if the log was found damaged at startup. */
  readonly roomBytes?: number;
  /** True if the members may have finished tickets that the log does not have yet. */
  readonly isBehind?: boolean;
  /** Absent if the log was found damaged at startup. */
  readonly coverage?: Pick<TicketCoverage, 'catchUp'>;
  /** Resolves with the names of the members' clients and operators. Absent if the log was found damaged at startup. */
  membersNames?(): Promise<readonly string[]>;
  readonly damage: string | undefined;
  readonly witnessed: WitnessedHead | undefined;
  readonly sequence: number;
  readonly stoppage: Stoppage | undefined;
  /** The reason why the log's copy in JetStream is missing, or undefined if the copy is complete. */
  readonly copyMissing: string | undefined;
  /**
   * Rereads and verifies the whole log. Resolves with a description of the damage, or undefined if the log is intact.
   */
  verify(): Promise<string | undefined>;
}

type LogPage = Pick<AnswerOf<'export_log'>, 'format' | 'swarm_id' | 'log' | 'from' | 'entries' | 'next'> & {
  readonly placeholders: Placeholder[];
};

/** Creates the handlers of the memory logger's API. */
export function loggerHandlers(logger: LoggerPort): HandlersOf<'memory-logger'> {
  const log = new LogApi(logger);
  return {
    ...healthHandler(() => logger.standing?.addTo(log.status()) ?? log.status()),
    get_log_status: () => log.status(),
    list_log_entries: (request) => log.entries(request),
    search_log: (request) => log.search(request),
    export_log: (request) => log.export(request),
    list_log_tickets: (request) => log.tickets(request),
    prove_log_entry: (request) => log.prove(request),
    prove_log_consistency: (request) => log.consistency(request),
    verify_log: () => log.verify(),
  };
}

/** Serves read requests for the audit log. All methods throw an ApiError for an invalid request. */
export class LogApi {
  constructor(private readonly logger: LoggerPort) {}

  /** Returns the log's health, size and Merkle root, and the latest log head that the members have ordered. */
  status(): AnswerOf<'get_log_status'> {
    const { identity, files, damage, witnessed, sequence, stoppage, copyMissing, retention } = this.logger;
    const size = files?.durableSize ?? 0;
    const archiveBytes = files?.archive.usage.bytes ?? 0;
    const limit = retention?.archiveBytesMax ?? Infinity;
    const archiveBytesMax = limit < Infinity ? limit : archiveBytes + (this.logger.roomBytes ?? Infinity);
    return {
      ...{ log: this.logger.logName, swarm_id: identity.swarmId },
      status: damage !== undefined ? 'damaged' : (stoppage?.status ?? 'healthy'),
      damage: damage ?? null,
      damaged_ranges: limitRanges(files?.damagedRanges ?? []),
      not_logging_because: stoppage?.reason ?? null,
      size,
      oldest: files?.chain.tree.base.size ?? 0,
      root: files === undefined ? null : files.chain.tree.root(size).toHex(),
      bytes: files?.bytes ?? 0,
      archived: files?.archive.usage.count ?? 0,
      archive_bytes: archiveBytes,
      ...(archiveBytesMax < Infinity && { archive_bytes_max: archiveBytesMax }),
      ...(retention && { audit_retention_days: retention.auditAgeMaxMs / DAY_MS }),
      dropped_early: this.logger.droppedEarly ?? {},
      witnessed: witnessed ?? null,
      sequence,
      copy: copyMissing ?? 'kept',
    };
  }

  /**
   * Returns entries from index `from`, or the newest entries if `from` is omitted. With `kept`, returns archived
   * entries, by default the oldest.
   */
  async entries({ from, limit, kept }: InputOf<'list_log_entries'>): Promise<AnswerOf<'list_log_entries'>> {
    const { durableSize, archive } = this.files;
    if (kept) {
      const found = withinPage(await this.files.readArchived(from ?? 0, limit));
      const sizes = new Set(found.map(({ size }) => size));
      return {
        kept: found,
        receipts: archive.receipts.filter(({ value }) => sizes.has(value.size)),
        ...this.damageSince(),
      };
    }
    const { placeholders: _, ...page } = await this.page(from ?? Math.max(this.oldest, durableSize - limit), limit);
    return { ...page, ...this.damageSince() };
  }

  /** Returns the newest entries that match a query, from the files and the archive. */
  async search({ before, limit, ...query }: InputOf<'search_log'>): Promise<AnswerOf<'search_log'>> {
    const found = await searchEntries(this.files, query, { before, limit, bytesMax: PAGE_BYTES_MAX });
    if (found.entries.length === 0) {
      const { identity, epochs } = this.logger;
      if (query.member !== undefined) await checkMember(this.files, query.member, identity.nodeId, epochs);
      await checkNames(this.files, query, this.membersNames);
    }
    return {
      log: this.logger.logName,
      ...found,
      gaps: await countGaps(this.files, query),
      ...this.damageSince(query.since),
    };
  }

  /**
   * Returns a page of entries with everything that is needed to verify the page offline: a signed log head, the
   * logger's appointment, and the receipts for pruned entries. Only the last page has the epoch chain.
   */
  async export({ from, limit }: InputOf<'export_log'>): Promise<AnswerOf<'export_log'>> {
    const { placeholders, ...page } = await this.page(from ?? this.oldest, limit);
    const head = this.headAt(page.from + page.entries.length + placeholders.length);
    const { damaged_ranges: ranges } = this.damageSince();
    const { swarmId, signer } = this.logger.identity;
    return {
      ...page,
      ...(placeholders.length > 0 && { placeholders }),
      head,
      ...(head && ranges && { damage: signValue('log-damage', swarmId, { root: head.value.root, ranges }, signer) }),
      ...credentialsOf(this.logger.identity, page.next === null ? this.logger.epochs : undefined),
      receipts: this.files.archive.receipts.slice(-RECENT_RECEIPTS),
      archived: this.files.archive.usage.count,
    };
  }

  /** Searches a part of the log for tickets. The first page also has what is needed to verify all pages. */
  async tickets({
    from,
    size: requestedSize,
    with_open: withOpen,
    with_names: withNames,
    ...terms
  }: InputOf<'list_log_tickets'>): Promise<AnswerOf<'list_log_tickets'>> {
    const { files } = this;
    const { identity, epochs } = this.logger;
    const { swarmId, genesis, signer } = identity;
    const query = terms as TicketQuery;
    this.checkWitnessed();
    const isFirst = from === 0;
    const [coverage, names] = await Promise.all([
      isFirst && withOpen && requestedSize === undefined ? this.logger.coverage?.catchUp() : undefined,
      isFirst && withNames ? namesForList(files, query, this.membersNames) : undefined,
    ]);
    const madeAt = Date.now();
    const size = requestedSize ?? files.durableSize;
    const isBehind = coverage === undefined ? this.logger.isBehind : !coverage.isCurrent;
    if (isFirst && withNames) await checkNames(files, query, this.membersNames);
    this.checkDurable('size', size);
    if (from >= size) throw unknown('from', `entry ${from}`);
    const head = this.within('size', () => this.headAt(size));
    const { entries, next } = await searchTickets(files, { query, from, size, withOpen }).catch((error: unknown) => {
      throw error instanceof RangeError ? unknown('size', error.message) : error;
    });
    const indexes = entries.map(({ entry }) => entry.index);
    const upgradedAt = await upgradeTime(files, madeAt);
    const caveats = {
      ...(isBehind === true && { behind: true }),
      ...(upgradedAt > (query.since ?? 0) && { upgraded_at: upgradedAt }),
      ...(isFirst && withOpen && (await listTimes(files, size, coverage, madeAt))),
      ...(names && { names }),
    };
    const page = {
      root: head?.value.root ?? '',
      query,
      from,
      next,
      indexes,
      ...caveats,
      ...this.damageSince(query.since),
    };
    return {
      head,
      ...credentialsOf(identity, undefined),
      ...(isFirst && epochs && { epochs: epochChainToJson(epochs, swarmId, genesis.table.epoch, epochs.all.length) }),
      page: signValue('log-tickets', swarmId, page, signer),
      entries,
    };
  }

  /** Returns a Merkle proof that the log contains the entry at `index`. */
  async prove({ index, size = this.provenSize }: InputOf<'prove_log_entry'>): Promise<AnswerOf<'prove_log_entry'>> {
    this.checkDurable('size', size);
    const { entry: text, path } = await this.inclusionOf(index, size);
    return {
      format: ENTRY_PROOF_FORMAT,
      entry: JSON.parse(text) as LogEntry,
      path,
      head: this.headAt(size),
      ...credentialsOf(this.logger.identity, this.logger.epochs),
    };
  }

  /** Returns a Merkle proof that the log of size `to` only appended entries to the log of size `from`. */
  consistency({
    from,
    to = this.files.durableSize,
  }: InputOf<'prove_log_consistency'>): AnswerOf<'prove_log_consistency'> {
    this.checkDurable('to', to);
    const { tree } = this.files.chain;
    return this.within('from', () => ({
      ...{ from, to, root_from: tree.root(from).toHex(), root_to: tree.root(to).toHex() },
      proof: tree.consistency(from, to).map((bytes) => bytes.toHex()),
    }));
  }

  /** Rereads the whole log and reports whether it is unchanged since it was written. */
  async verify(): Promise<AnswerOf<'verify_log'>> {
    const reason = await this.logger.verify();
    return { holds: reason === undefined, reason: reason ?? null, size: this.logger.files?.durableSize ?? 0 };
  }

  private readonly membersNames = async (): Promise<readonly string[]> => (await this.logger.membersNames?.()) ?? [];

  private async inclusionOf(index: number, size: number): Promise<{ entry: string; path: string[] }> {
    const { files } = this;
    const [entry] = await files.read(index, 1);
    if (entry !== undefined && index >= this.oldest)
      return {
        entry,
        path: this.within('size', () => files.chain.tree.path(index, size)).map((bytes) => bytes.toHex()),
      };
    const [kept] = await files.readArchived(index, 1, size).catch((error: unknown) => {
      throw error instanceof RangeError ? unknown('size', error.message) : error;
    });
    const damaged = files.damagedRanges.find(({ from, through }) => from <= index && index <= through);
    if (kept?.index !== index && damaged !== undefined)
      throw new ApiError(
        503,
        'LOG_DAMAGED',
        `the audit log is damaged: the logger cannot read ${describeRange(damaged)}`,
      );
    if (kept?.index !== index) throw unknown('index', `entry ${index}`);
    return { entry: kept.entry, path: [...kept.path] };
  }

  private get files(): AuditLogFiles {
    const { files, damage } = this.logger;
    if (files !== undefined) return files;
    throw new ApiError(503, 'LOG_DAMAGED', `the audit log is damaged: ${damage ?? ''}`);
  }

  /** Throws an ApiError if the log contradicts the members' head. Its ranges then do not state all that it lacks. */
  private checkWitnessed(): void {
    const { stoppage } = this.logger;
    if (stoppage?.status === 'damaged')
      throw new ApiError(503, 'LOG_DAMAGED', `the audit log is damaged: ${stoppage.reason}`);
  }

  /** Returns the field that states the damaged ranges, if there are any. Call it after reading, which may find more. */
  private damageSince(since?: number): { damaged_ranges?: DamagedRange[] } {
    const ranges = limitRanges(rangesSince(this.files.damagedRanges, since));
    return ranges.length === 0 ? {} : { damaged_ranges: ranges };
  }

  private get oldest(): number {
    return this.files.chain.tree.base.size;
  }

  private get provenSize(): number {
    return this.logger.witnessed?.size ?? this.files.durableSize;
  }

  /**
   * Throws an ApiError if `size` includes entries that are not on disk yet. The logger must not sign a head that covers
   * such entries. A crash could lose them, other entries would then take their indexes, and the signed head would look
   * like proof of a rewritten log.
   */
  private checkDurable(field: string, size: number): void {
    if (size > this.files.durableSize) throw unknown(field, `a log size of ${size} entries`);
  }

  /** Returns the signed head of the log at `size` entries, or null if `size` is 0. */
  private headAt(size: number): Signed<LogHead> | null {
    const { swarmId, signer } = this.logger.identity;
    const { tree } = this.files.chain;
    return size === 0
      ? null
      : signHead(swarmId, { log: this.logger.logName, size, root: tree.root(size).toHex() }, signer);
  }

  private async page(from: number, limit: number): Promise<LogPage> {
    if (from < this.oldest) throw unknown('from', `entry ${from}`);
    const size = this.files.durableSize;
    if (from > size)
      throw new ApiError(400, 'FUTURE_CURSOR', `from is ${from}, but the log has only ${size} entries`, {
        cursor: from,
        size,
      });
    const { swarmId } = this.logger.identity;
    const items = await readPage(this.files, from, Math.min(from + limit, size), PAGE_BYTES_MAX);
    if (from < this.oldest) throw unknown('from', `entry ${from}`);
    const end = from + items.length;
    return {
      ...{ format: LOG_FORMAT, swarm_id: swarmId, log: this.logger.logName, from },
      entries: items.filter((item) => 'event' in item),
      placeholders: items.filter((item) => 'damaged' in item),
      next: end < this.files.durableSize ? end : null,
    };
  }

  private within<T>(field: string, prove: () => T): T {
    try {
      return prove();
    } catch (error) {
      if (error instanceof RangeError) throw unknown(field, error.message);
      throw error;
    }
  }
}

/** The size limit of a page. The broker limits a message to 1 MiB. */
const PAGE_BYTES_MAX = 512 * 1024;

/** Returns the first entries that fit into a page. The largest possible entry fits. */
function withinPage(entries: readonly KeptEntry[]): KeptEntry[] {
  let bytes = 0;
  return entries.filter((kept) => (bytes += Buffer.byteLength(JSON.stringify(kept))) <= PAGE_BYTES_MAX);
}

const unknown = (field: string, what: string): ApiError =>
  new ApiError(404, 'UNKNOWN_ENTRY', `${what}: not found in this log, or already pruned`, [
    { field, message: 'is outside the stored range of the log' },
  ]);
