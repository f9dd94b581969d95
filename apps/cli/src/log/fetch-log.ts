import { type AnswerOf } from '@concordat/api';
import { type KeptEntry, keptShape, signedReceipt } from '@concordat/audit-log';
import { LOG_FORMAT, type LogFile, readLogText } from '@concordat/client';
import { canonicalJson } from '@concordat/protocol';
import { CliError, EXIT, messageOf, type HttpApi } from '@concordat/tooling';

/** Maximum size of an audit log. A JavaScript string cannot be much longer. */
export const LOG_BYTES_MAX = 500 * 1024 * 1024;

/** How often a download, or its part, is tried while the logger keeps pruning. */
const ATTEMPTS_MAX = 5;

type ExportPage = AnswerOf<'export_log'>;

/** Downloads a whole audit log from a memory logger, without verifying it. Rejects with a CliError on failure. */
export async function fetchLog(api: HttpApi, withArchive = true): Promise<LogFile> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    try {
      const log = await new Download(api).run(withArchive);
      if (log !== undefined) return log;
    } catch (thrown) {
      if (!(thrown instanceof CliError && thrown.code === 'UNKNOWN_ENTRY')) throw thrown;
    }
  }
  throw noLog(api, 'it prunes entries faster than they can be downloaded. Raise its LOG_MEBIBYTES_MAX');
}

/** Yields a logger's archived entries from index `from` on, without verifying them. Rejects with a CliError. */
export async function* archivedEntries(api: HttpApi, from = 0): AsyncGenerator<KeptEntry> {
  for (let next = from; ;) {
    const page = await api.call('list_log_entries', { kept: true, from: next });
    if (!('kept' in page)) throw noLog(api, 'the response has no archived entries field');
    if (page.kept.length === 0) return;
    for (const kept of parsed(api, () => page.kept.map((each) => keptShape(each, 'kept')))) {
      if (kept.index < next) throw noLog(api, `the archive does not advance after index ${next}`);
      next = kept.index + 1;
      yield kept;
    }
  }
}

/** One attempt to download a log, during which the logger may prune. */
class Download {
  private readonly archive: KeptEntry[] = [];
  private readonly lines: string[] = [];
  private bytes = 0;

  constructor(private readonly api: HttpApi) {}

  /** Resolves with undefined if the logger pruned so often that the parts do not fit together. */
  async run(withArchive: boolean): Promise<LogFile | undefined> {
    const { api, archive } = this;
    const first = await (withArchive ? this.fetchArchive() : api.call('export_log', {}));
    if (first === undefined) return undefined;
    const { swarm_id, head, appointment, epochs } = await this.fetchEntries(first);
    if (head === null) throw new CliError(EXIT.no, 'EMPTY_LOG', `${api.server} has logged nothing yet.`);
    const all = parsed(api, () => first.receipts.map((each) => signedReceipt(each, 'receipts')));
    const receipts = all.filter(({ value }) => value.size <= first.from);
    if (archive.some(({ size }) => size < (receipts[0]?.value.size ?? 0))) return undefined;
    const read = readLogText(JSON.stringify({ format: LOG_FORMAT, swarm_id, head, appointment, epochs, receipts }));
    if (!('header' in read)) throw noLog(api, read.reason);
    if (archive.length === 0) return { header: read.header, entries: this.lines };
    return { header: { ...read.header, archived: archive.length }, archive, entries: this.lines };
  }

  /** Fetches the archive, and returns the page of entries that directly follows it. */
  private async fetchArchive(): Promise<ExportPage | undefined> {
    const { api, archive } = this;
    for (let covered = 0, attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const page = await api.call('export_log', {});
      // Loggers before 0.4.0 omit `archived`. They do not serve the receipts that link their archive to the log.
      if (page.archived === undefined || page.from === covered) return page;
      covered = page.from;
      for await (const kept of archivedEntries(api, (archive.at(-1)?.index ?? -1) + 1)) {
        this.count(JSON.stringify(kept));
        archive.push(kept);
      }
    }
    return undefined;
  }

  /** Fetches all entries from the first page on, and returns the last page. */
  private async fetchEntries(first: ExportPage): Promise<ExportPage> {
    const { api } = this;
    for (let page = first, from = -1; ; page = await api.call('export_log', { from })) {
      const { entries, next } = page;
      for (const line of parsed(api, () => entries.map((entry) => canonicalJson(entry)))) {
        this.count(line);
        this.lines.push(line);
      }
      if (next === null || entries.length === 0) return page;
      if (next <= from) throw noLog(api, `the page of entries after index ${from} does not advance to later entries`);
      from = next;
    }
  }

  private count(line: string): void {
    this.bytes += line.length + 1;
    if (this.bytes > LOG_BYTES_MAX) throw noLog(this.api, `it sends more than ${LOG_BYTES_MAX} bytes`);
  }
}

const noLog = ({ server }: HttpApi, reason: string): CliError =>
  new CliError(EXIT.no, 'NO_LOG', `${server} did not return a valid audit log: ${reason}.`);

function parsed<T>(api: HttpApi, parse: () => T): T {
  try {
    return parse();
  } catch (thrown) {
    throw noLog(api, messageOf(thrown));
  }
}
