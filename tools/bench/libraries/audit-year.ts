import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import type { LogQuery, TicketQuery } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { countGaps, searchEntries } from '../../../apps/memory-logger/src/api/entry-search';
import { FIRST_DAY, TicketLog, verified } from '../../../apps/memory-logger/src/testing/ticket-log';

const MEBIBYTE = 1 << 20;
/** A ticket causes about this many other entries. They are not archived, but they lengthen the proofs. */
const OTHER_ENTRIES = 8;

const hex = (bytes: number): string => randomBytes(bytes).toString('hex');
const print = (line: string): boolean => process.stdout.write(`${line}\n`);

/** Returns a payment with two votes and about 200 bytes of arguments. */
const payment = (key: string): Partial<Ticket> => ({
  key,
  arguments: JSON.stringify({ cents: 129_900, reference: hex(75), to: 'Acme' }),
  digest: hex(32),
  result: hex(32),
});

/** Prints and returns the milliseconds that a task takes. With `scanMs`, it also prints their share of a full scan. */
async function timed(name: string, task: () => Promise<unknown>, scanMs?: number): Promise<number> {
  const start = performance.now();
  await task();
  const ms = performance.now() - start;
  print(`${name}: ${(ms / 1000).toFixed(2)} s${scanMs === undefined ? '' : `, ${(ms / scanMs).toFixed(4)} of a scan`}`);
  return ms;
}

async function scan({ files }: TicketLog): Promise<void> {
  for await (const { entry } of files.index.select(() => true)) JSON.parse(entry);
}

async function firstPage({ files }: TicketLog, query: LogQuery): Promise<void> {
  const { entries } = await searchEntries(files, query, { before: undefined, limit: 50, bytesMax: MEBIBYTE });
  if (entries.length === 0 || (await countGaps(files, query)) > 0) throw new Error('the search has lost tickets.');
}

async function fill(log: TicketLog, perDay: number, days: number): Promise<void> {
  const decision = { kind: 'decision', epoch: 0, sequence: 1, view: 0, batch: hex(32), time: 0 } as const;
  const settings = perDay > 1_000 ? { ARCHIVE_MEBIBYTES_MAX: 3 * perDay } : {};
  for (let day = 0; day < days; day++)
    for (let done = 0; done < perDay; done += 1_000) {
      const count = Math.min(1_000, perDay - done);
      await log.pruneOnDay(day, settings);
      for (let other = 0; other < count * OTHER_ENTRIES; other++) log.files.append(decision, log.now, false);
      await log.finish(...Array.from({ length: count }, (_, at) => payment(`invoice-${day}-${done + at}`)));
    }
}

/**
 * Fills a logger's real files on virtual days, and fails if a ticket of the first day is missing. Each ticket has two
 * votes and 200 bytes of arguments.
 */
export async function main(perDayText = '1000', daysText = '400'): Promise<void> {
  const perDay = Number(perDayText);
  const days = Number(daysText);
  if (![perDay, days].every((each) => Number.isInteger(each) && each > 0) || days > 400)
    throw new Error('pass a number of tickets per day, and a number of days from 1 to 400.');
  const log = await TicketLog.create(4 * MEBIBYTE);
  const list = (query: TicketQuery, expected: number) => async (): Promise<void> => {
    const { count, gaps } = verified(await log.list(query));
    if (count !== expected || gaps.length > 0) throw new Error(`the list has ${count} of ${expected} tickets.`);
  };
  try {
    await timed('write', () => fill(log, perDay, days));
    const { count, bytes } = log.files.archive.usage;
    print(`archive: ${count} tickets in ${Math.round(bytes / MEBIBYTE)} MiB`);
    print(`disk: ${parseInt(execFileSync('du', ['-sm', log.folder], { encoding: 'utf8' }))} MiB`);
    await timed('restart', () => log.restart().then(() => log.files.index.update()));
    print(`heap: ${Math.round(process.memoryUsage().heapUsed / MEBIBYTE)} MiB`);
    const scanMs = await timed('read every entry', () => scan(log));
    const firstDay = { kind: 'finished', until: FIRST_DAY + DAY_MS } as const;
    await timed('first page of the first day', () => firstPage(log, firstDay), scanMs);
    await timed('first page of one key', () => firstPage(log, { kind: 'finished', key: 'invoice-0-0' }), scanMs);
    await timed('list and verify the first day', list({ until: FIRST_DAY + DAY_MS }, perDay));
    await timed('list and verify one key', list({ key: 'invoice-0-0' }, 1), scanMs);
  } finally {
    await log.remove();
  }
}
