import { type RequestOf } from '@concordat/api';
import { type DamagedRange, readEntry } from '@concordat/audit-log';
import { CliError, EXIT, type HttpApi } from '@concordat/tooling';
import { withoutRepetitions, type UnverifiedEntry } from './entry-description';
import { archivedEntries, withRetries } from './logger-pages';

/** The maximum number of entries that a memory logger returns per request. */
const PAGE_MAX = 256;
/**
 * The maximum number of pages to search for distinct entries. In a quiet swarm, most entries only repeat earlier ones.
 */
const PAGES_MAX = 20;

/** A memory logger's response, with entries in log order. */
export interface EntriesPage {
  readonly entries: readonly UnverifiedEntry[];
  readonly damaged_ranges?: readonly DamagedRange[] | undefined;
}

/** A page of the files, whose indexes have gaps where entries are damaged. */
interface FilesPage extends EntriesPage {
  readonly from: number;
  readonly next: number | null;
}

async function pageOf(api: HttpApi, request: RequestOf<'list_log_entries'>): Promise<FilesPage> {
  const page = await api.call('list_log_entries', request);
  if ('entries' in page) return page;
  throw new CliError(EXIT.no, 'NO_LOG', `the response from ${api.server} has no log entries field.`);
}

/** Returns the newest entries of an audit log, including repetitions. Rejects with a CliError on failure. */
export const newestOf = (api: HttpApi, limit: number): Promise<EntriesPage> => pageOf(api, { limit });

/** Returns up to `limit` of the newest entries that are not repetitions. Rejects with a CliError on failure. */
export async function newestDistinct(api: HttpApi, limit: number): Promise<EntriesPage> {
  const answer = await pageOf(api, { limit: PAGE_MAX });
  let entries = answer.entries;
  let distinct = withoutRepetitions(entries);
  const { oldest } = distinct.length >= limit ? { oldest: Infinity } : await api.call('get_log_status');
  for (let pages = 1, start = answer.from; pages < PAGES_MAX && distinct.length < limit && start > oldest; pages++) {
    const end = answer.damaged_ranges?.find(({ from, through }) => from < start && start <= through + 1)?.from ?? start;
    start = Math.max(oldest, end - PAGE_MAX);
    entries = [...(await between(api, start, end)), ...entries];
    distinct = withoutRepetitions(entries);
  }
  return { ...answer, entries: distinct.slice(-limit) };
}

/** Returns the newest entries of the archive. Rejects with a CliError on failure. */
export async function newestArchived(api: HttpApi, limit: number): Promise<EntriesPage> {
  const entries: UnverifiedEntry[] = [];
  for await (const kept of archivedEntries(api, await startOfNewest(api, limit))) {
    const entry = readEntry(kept.entry);
    if (typeof entry === 'string')
      throw new CliError(EXIT.no, 'NO_LOG', `archived entry ${kept.index} from ${api.server} is invalid: ${entry}.`);
    if (entries.push(entry) > limit) entries.shift();
  }
  return { entries };
}

/**
 * Returns an index at most one page before the newest `limit` archived entries. It uses a binary search, because a
 * logger lists its archive only forwards, and the indexes have gaps.
 */
async function startOfNewest(api: HttpApi, limit: number): Promise<number> {
  let low = 0;
  let { oldest: high } = await withRetries(() => api.call('get_log_status'));
  while (high - low > PAGE_MAX) {
    const middle = low + Math.floor((high - low) / 2);
    const later = archivedEntries(api, middle, limit);
    let count = 0;
    while (count < limit && (await later.next()).done !== true) count++;
    if (count === limit) low = middle;
    else high = middle;
  }
  return low;
}

/** Fetches the entries from `start` up to `end`, which is at most one page. Large entries may need several requests. */
async function between(api: HttpApi, start: number, end: number): Promise<UnverifiedEntry[]> {
  const found: UnverifiedEntry[] = [];
  for (let from = start; from < end;) {
    const { entries, next } = await pageOf(api, { from, limit: end - from });
    found.push(...entries);
    from = next !== null && next > from ? next : end;
  }
  return found;
}
