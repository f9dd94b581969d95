import { readEntry } from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

const PAGE = 1_024;

/**
 * Returns the ids of all proofs in the log, including the archive. Rejects with a StorageFailure.
 */
export async function loggedProofs(files: AuditLogFiles): Promise<ReadonlySet<string>> {
  const ids = new Set<string>();
  const take = (text: string): void => {
    // A substring search is cheaper than parsing every entry.
    const entry = text.includes('"kind":"proof"') ? readEntry(text) : '';
    if (typeof entry !== 'string' && entry.event.kind === 'proof') ids.add(entry.event.proof);
  };
  const { archive, chain, durableSize } = files;
  for await (const { entry } of archive.select(({ entryClass }) => entryClass === 'evidence')) take(entry);
  for (let at = chain.tree.base.size; at < durableSize;) {
    const texts = await files.read(at, PAGE);
    texts.forEach(take);
    at += Math.max(1, texts.length);
  }
  return ids;
}
