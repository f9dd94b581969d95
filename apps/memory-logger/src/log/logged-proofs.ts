import { type LogEntry } from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

/** Returns the ids of all proofs in the log, including the archive. Rejects with a StorageFailure. */
export async function loggedProofs(files: AuditLogFiles): Promise<ReadonlySet<string>> {
  const ids = new Set<string>();
  for await (const { entry } of files.index.select(({ kind }) => kind === 'proof')) {
    const { event } = JSON.parse(entry) as LogEntry;
    if (event.kind === 'proof') ids.add(event.proof);
  }
  return ids;
}
