import { type AnswerOf, type RequestOf } from '@concordat/api';
import { signedReceipt } from '@concordat/audit-log';
import {
  LOG_FORMAT,
  archivedLine,
  type LogHeader,
  logHeaderIn,
  type LogVerifier,
  must,
} from '@concordat/client/internal';
import type { DecisionRefusal } from '@concordat/client/verify';
import { canonicalJson } from '@concordat/protocol';
import { validated } from '@concordat/protocol/checks';
import { CliError, EXIT, type HttpApi } from '@concordat/tooling';
import {
  type CheckedLog,
  confirmLog,
  knownHeads,
  type LogTrust,
  refusalFor,
  verifierFor,
  witnessedHead,
} from './check-log';
import { type ExportBody } from './export-body';
import { type LogGaps } from './log-gaps';
import { archivedEntries, noLog, parsed, withRetries } from './logger-pages';

/** How often a download starts from the beginning. */
const DOWNLOADS_MAX = 5;
/** How often one download catches up with the logger's pruning. */
const ROUNDS_MAX = 25;

type ExportPage = AnswerOf<'export_log'>;

interface FetchOptions {
  /** Receives the log, and is saved only if the log is valid. */
  readonly body?: ExportBody;
  readonly gaps?: LogGaps;
}

/** The logger has pruned so often between two requests that it no longer serves the receipts that link them. */
class MissedReceipts extends Error {}

const prunesTooFast = (api: HttpApi): CliError =>
  noLog(api, 'it prunes entries faster than they can be downloaded. Raise its LOG_MEBIBYTES_MAX');

/** Returns a page's entries, with the placeholders of the damaged ones at their positions. */
const itemsOf = ({ entries, placeholders }: ExportPage): readonly object[] =>
  placeholders === undefined ? entries : [...entries, ...placeholders].sort((a, b) => a.index - b.index);

/** Downloads and verifies a memory logger's whole log, one page at a time. Rejects with a CliError on failure. */
export async function fetchLog(
  api: HttpApi,
  trust: LogTrust,
  options: FetchOptions = {},
): Promise<CheckedLog | DecisionRefusal> {
  for (let attempt = 0; attempt < DOWNLOADS_MAX; attempt++) {
    try {
      return await new Download(api, trust, options).run();
    } catch (thrown) {
      if (!(thrown instanceof MissedReceipts)) return refusalFor(thrown);
      options.body?.truncate(0);
    }
  }
  throw prunesTooFast(api);
}

/** One download, during which the logger may prune. The archived entries that it has fetched remain valid. */
class Download {
  private readonly verifier: LogVerifier;
  private receipts: LogHeader['receipts'] = [];
  private archived = 0;
  private nextArchived = 0;

  constructor(
    private readonly api: HttpApi,
    private trust: LogTrust,
    private readonly options: FetchOptions,
  ) {
    this.verifier = verifierFor(trust);
  }

  async run(): Promise<CheckedLog> {
    const { body } = this.options;
    for (let covered = 0, round = 0; round < ROUNDS_MAX; round++) {
      const start = await this.fetchReceipts();
      if (start.from !== covered) {
        covered = start.from;
        await this.fetchArchive();
        continue;
      }
      const archiveBytes = body?.bytes ?? 0;
      try {
        return this.finish(start.log, await this.fetchEntries(start));
      } catch (thrown) {
        if (!(thrown instanceof CliError && thrown.code === 'UNKNOWN_ENTRY')) throw thrown;
        body?.truncate(archiveBytes);
      }
    }
    throw prunesTooFast(this.api);
  }

  private get pruned(): number {
    return this.receipts.at(-1)?.value.size ?? 0;
  }

  private page(request: RequestOf<'export_log'>): Promise<ExportPage> {
    return withRetries(() => this.api.call('export_log', request));
  }

  /** Collects the new pruning receipts, and returns a page that starts at the oldest entry that is not pruned. */
  private async fetchReceipts(): Promise<ExportPage> {
    const { api, pruned } = this;
    const page = await this.page({ limit: 1 });
    if (page.head === null) throw new CliError(EXIT.no, 'EMPTY_LOG', `${api.server} has logged nothing yet.`);
    const recent = parsed(api, () => page.receipts.map((each) => validated(signedReceipt, each, 'receipts')));
    if (pruned > 0 && !recent.some(({ value }) => value.size === pruned)) throw new MissedReceipts();
    const added = recent.filter(({ value }) => value.size > pruned && value.size <= page.from);
    this.verifier.addReceipts(added);
    this.receipts = [...this.receipts, ...added];
    return page;
  }

  private async fetchArchive(): Promise<void> {
    for await (const kept of archivedEntries(this.api, this.nextArchived)) {
      if (kept.size > this.pruned) await this.fetchReceipts();
      this.verifier.add(kept);
      this.options.gaps?.add(kept);
      this.options.body?.add(archivedLine(kept));
      this.archived++;
      this.nextArchived = kept.index + 1;
    }
  }

  /** Fetches all entries that are not pruned, and returns the last page. */
  private async fetchEntries(start: ExportPage): Promise<ExportPage> {
    const { api, trust } = this;
    // During a long download, the logger may have pruned the head that the members reported before it.
    if (trust.askAgain !== undefined && (witnessedHead(start.log, trust)?.size ?? Infinity) < start.from)
      this.trust = { ...trust, witnessed: await trust.askAgain() };
    this.verifier.beginEntries(knownHeads(start.log, this.trust));
    for (let { from } = start; ;) {
      const page = await this.page({ from });
      const { next } = page;
      const lines = parsed(api, () => itemsOf(page).map((item) => canonicalJson(item)));
      for (const line of lines) {
        this.verifier.add(line);
        this.options.gaps?.add(line);
        this.options.body?.add(line);
      }
      if (next === null || lines.length === 0) return page;
      if (next <= from) throw noLog(api, `the page of entries after index ${from} does not advance to later entries`);
      from = next;
    }
  }

  private finish(name: string, { swarm_id, head, appointment, epochs, damage }: ExportPage): CheckedLog {
    const { receipts, archived } = this;
    const fields = {
      format: LOG_FORMAT,
      swarm_id,
      head,
      appointment,
      epochs,
      damage,
      receipts,
      ...(archived > 0 && { archived }),
    };
    const header = parsed(this.api, () => logHeaderIn(JSON.stringify(fields)));
    // The name has selected the witnessed head with which the entries were compared.
    must(header.head.value.log === name, 'its name changed during the download');
    const checked = confirmLog(this.verifier.finish(header), this.trust);
    this.options.body?.save(JSON.stringify(header));
    return checked;
  }
}
