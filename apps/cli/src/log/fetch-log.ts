import { agreedHead } from '@concordat/audit-log';
import { LOG_FORMAT, type LogFile, readLogText } from '@concordat/client';
import { canonicalJson, type Genesis } from '@concordat/protocol';
import { CliError, EXIT, messageOf, usageError, type HttpApi } from '@concordat/tooling';

/** Maximum size of an audit log. A JavaScript string cannot be much longer. */
export const LOG_BYTES_MAX = 500 * 1024 * 1024;

/** A log head, as reported by a member. */
export interface ReportedHead {
  readonly size: number;
  readonly root: string;
}

/** Downloads a whole audit log from a memory logger, without verifying it. Rejects with a CliError on failure. */
export async function fetchLog(api: HttpApi): Promise<LogFile> {
  const lines: string[] = [];
  let size = 0;
  for (let from: number | undefined; ;) {
    const { entries, next, ...last } = await api.call('export_log', { from });
    for (const line of entries.map((entry) => canonicalText(entry, api))) {
      size += line.length + 1;
      lines.push(line);
    }
    if (size > LOG_BYTES_MAX) throw noLog(api, `it sends more than ${LOG_BYTES_MAX} bytes`);
    if (next !== null && entries.length > 0) {
      if (next <= (from ?? -1))
        throw noLog(api, `the page of entries after index ${String(from)} does not advance to later entries`);
      from = next;
      continue;
    }
    const { swarm_id, head, appointment, epochs, receipts } = last;
    if (head === null) throw new CliError(EXIT.no, 'EMPTY_LOG', `${api.server} has logged nothing yet.`);
    const header = JSON.stringify({ format: LOG_FORMAT, swarm_id, head, appointment, epochs, receipts });
    const read = readLogText(`${[header, ...lines].join('\n')}\n`);
    if ('header' in read) return read;
    throw noLog(api, read.reason);
  }
}

const noLog = ({ server }: HttpApi, reason: string): CliError =>
  new CliError(EXIT.no, 'NO_LOG', `${server} did not return a valid audit log: ${reason}.`);

function canonicalText(entry: unknown, api: HttpApi): string {
  try {
    return canonicalJson(entry);
  } catch (thrown) {
    throw noLog(api, messageOf(thrown));
  }
}

/**
 * Returns the latest log head that f + 1 of the given members report identically, so that at least one honest member
 * confirms it. Returns undefined if they have no head for this log. Rejects with a CliError if too few members agree.
 */
export async function witnessedHead(
  members: readonly HttpApi[],
  log: string,
  { table }: Genesis,
): Promise<ReportedHead | undefined> {
  const needed = table.f + 1;
  if (members.length < needed)
    throw usageError(
      `specify at least ${needed} members with --witness, because up to ${table.f} of them may be Byzantine.`,
    );
  const answers = await Promise.allSettled(
    members.map(async (member) => {
      const { log_heads: all } = await member.call('list_log_heads');
      return all.find((head) => head.log === log);
    }),
  );
  const reported = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  const agreed = agreedHead(reported, needed);
  if (agreed !== undefined) return agreed.head;
  for (const answer of answers) if (answer.status === 'rejected') throw answer.reason;
  throw new CliError(
    EXIT.no,
    'NO_AGREEMENT',
    `fewer than ${needed} of these members report the same log head: try again.`,
  );
}
