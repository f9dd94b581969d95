import { LOG_FORMAT, type LogFile, readLogText } from '@concordat/client';
import { canonicalJson } from '@concordat/protocol';
import { CliError, EXIT, messageOf, type HttpApi } from '@concordat/tooling';

/** Maximum size of an audit log. A JavaScript string cannot be much longer. */
export const LOG_BYTES_MAX = 500 * 1024 * 1024;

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
