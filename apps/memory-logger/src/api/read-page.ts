import { type LogEntry, type Placeholder } from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

/**
 * Returns consecutive entries from index `from` up to, but excluding, `to`, with a placeholder for each damaged one. It
 * ends early after `bytesMax`, or if the entries are pruned meanwhile. Rejects with a StorageFailure.
 */
export async function readPage(
  files: AuditLogFiles,
  from: number,
  to: number,
  bytesMax: number,
): Promise<(LogEntry | Placeholder)[]> {
  const { tree } = files.chain;
  const items: (LogEntry | Placeholder)[] = [];
  for (let index = from, left = bytesMax; index < to && left > 0;) {
    const texts = await files.read(index, to - index, left);
    for (const text of texts) left -= Buffer.byteLength(text);
    items.push(...texts.map((text) => JSON.parse(text) as LogEntry));
    index += texts.length;
    if (index < tree.base.size) break;
    for (const end = Math.min(to, files.nextIntact(index)); index < end; index++)
      items.push({ damaged: tree.leaf(index).toHex(), index });
  }
  return items;
}
