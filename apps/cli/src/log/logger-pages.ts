import { setTimeout as sleep } from 'node:timers/promises';
import { type KeptEntry, keptShape } from '@concordat/audit-log';
import { RefusedRequest } from '@concordat/client';
import { validated } from '@concordat/protocol/checks';
import { CliError, EXIT, type HttpApi, messageOf } from '@concordat/tooling';

/** The time that a logger names in `Retry-After`. */
const PAUSE_MS = 1_000;
/** How often a request is repeated, by HTTP status. A logger responds with 500 if it prunes the page that it reads. */
const RETRIES_MAX: Readonly<Record<number, number>> = { 429: 120, 500: 2 };

/** Repeats one request of a long download while the logger refuses it temporarily. */
export async function withRetries<T>(request: () => Promise<T>): Promise<T> {
  const retries = new Map<number, number>();
  for (;;) {
    try {
      return await request();
    } catch (thrown) {
      const status = thrown instanceof CliError && thrown.cause instanceof RefusedRequest ? thrown.cause.status : 0;
      const count = retries.get(status) ?? 0;
      if (count >= (RETRIES_MAX[status] ?? 0)) throw thrown;
      retries.set(status, count + 1);
      await sleep(PAUSE_MS);
    }
  }
}

/** Yields a logger's archived entries from index `from` on, without verifying them. Rejects with a CliError. */
export async function* archivedEntries(api: HttpApi, from: number, pageLimit?: number): AsyncGenerator<KeptEntry> {
  for (let next = from; ;) {
    const request = { kept: true, from: next, ...(pageLimit !== undefined && { limit: pageLimit }) };
    const page = await withRetries(() => api.call('list_log_entries', request));
    if (!('kept' in page)) throw noLog(api, 'the response has no archived entries field');
    if (page.kept.length === 0) return;
    for (const kept of parsed(api, () => page.kept.map((each) => validated(keptShape, each, 'kept')))) {
      if (kept.index < next) throw noLog(api, `the archive does not advance after index ${next}`);
      next = kept.index + 1;
      yield kept;
    }
  }
}

/** Returns the error for a response that cannot be part of a log. */
export const noLog = ({ server }: HttpApi, reason: string): CliError =>
  new CliError(EXIT.no, 'NO_LOG', `${server} did not return a valid audit log: ${reason}.`);

/** Parses a part of a response. Throws a CliError on failure. */
export function parsed<T>(api: HttpApi, parse: () => T): T {
  try {
    return parse();
  } catch (thrown) {
    throw noLog(api, messageOf(thrown));
  }
}
