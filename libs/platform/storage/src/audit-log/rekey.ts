import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LogChain, type LogHead } from '@concordat/audit-log';
import { equalBytes, leafHash, utf8Bytes } from '@concordat/protocol';
import { StorageCorruption } from '../errors';
import { nodeFileSystem } from '../node-file-system';
import { type AuditLogOptions, baseIn } from './audit-log-files';
import { rekeyInventory } from './inventory';
import { listFiles, removeFiles } from './load-segments';
import { LogArchive } from './log-archive';
import { LogFolder } from './log-folder';
import { previousIn, textsIn } from './log-line';
import { LogDamage, LogSegment } from './log-segment';

/** The location of a log, and its new key. */
export interface RekeyOptions extends Pick<AuditLogOptions, 'folder' | 'hash' | 'key'> {
  /** Makes the key durable. It is called only if the entries match the head. */
  readonly storeKey: () => void;
}

/** Exists while the files may have two keys. The lines of the old key would otherwise count as damaged. */
const MARKER = 'unfinished-rekey';

/** Returns true if `rekeyLog` was interrupted, and must be repeated. */
export const isRekeying = (folder: string): boolean => existsSync(join(folder, MARKER));

const textsOf = async (folder: LogFolder, { path }: LogSegment): Promise<Map<number, string>> =>
  new Map(Array.from(textsIn(await folder.read(path)), ({ index, text }) => [index, text]));

/** Appends the hashes of a file's entries before `end`. They are unverified until the root is compared. */
async function appendHashes(folder: LogFolder, chain: LogChain, segment: LogSegment, end: number): Promise<void> {
  const texts = await textsOf(folder, segment);
  const stored = await segment.leaves.readUnverified();
  for (let index = segment.first; index < end && index === chain.size; index++) {
    const text = texts.get(index);
    const next = texts.get(index + 1);
    const own = text && leafHash(folder.hash, utf8Bytes(text)).toHex();
    const linked = next && previousIn(next);
    const leaf = own !== undefined && own === linked ? own : (stored(index) ?? linked ?? own);
    if (leaf !== undefined) chain.skip(leaf);
  }
}

/** Rewrites a file with its entries before `end` that match the chain, and keeps a copy if it has anything else. */
async function rewrite(folder: LogFolder, chain: LogChain, segment: LogSegment, end: number): Promise<void> {
  const { first, path, leaves } = segment;
  const texts = await textsOf(folder, segment);
  const proven = [...texts].filter(
    ([index, text]) =>
      index >= first && index < end && equalBytes(leafHash(folder.hash, utf8Bytes(text)), chain.tree.leaf(index)),
  );
  if (proven.length < Math.max(texts.size, end - first)) await folder.keepCopy(path);
  leaves.write(chain, first, end);
  leaves.finish(end);
  const lines = proven.sort(([a], [b]) => a - b).map(([index, text]) => segment.lineOf(index, text, index));
  folder.replace(path, Buffer.concat(lines));
}

/**
 * Authenticates a log whose key is lost with a new key (Spec §12.11). Only the `witnessed` head proves that entries are
 * the logger's own, so later ones are set aside. An interrupted call can be repeated. Rejects with a LogDamage and
 * changes nothing if the entries do not match that head, or with a FolderInUse or a StorageFailure.
 */
export async function rekeyLog(options: RekeyOptions, witnessed: Omit<LogHead, 'log'> | undefined): Promise<void> {
  const { folder: path, hash, key } = options;
  const folder = new LogFolder(path, nodeFileSystem, key, hash);
  const firsts = listFiles(folder);
  const size = witnessed?.size ?? 0;
  // The open archive locks the directory.
  const archive = await LogArchive.open(path, hash).catch((error: unknown) => {
    throw error instanceof StorageCorruption ? new LogDamage(path, 0, `${error.reason}, and the key is lost`) : error;
  });
  try {
    const chain = new LogChain(hash, baseIn(archive, hash, path));
    const segments = firsts.filter((first) => first >= chain.size).map((first) => new LogSegment(folder, chain, first));
    const endOf = (at: number): number => Math.min(segments[at + 1]?.first ?? size, size);
    for (const [at, segment] of segments.entries()) await appendHashes(folder, chain, segment, endOf(at));
    if (chain.size !== size || (witnessed !== undefined && chain.tree.root().toHex() !== witnessed.root))
      throw new LogDamage(path, chain.size, 'the key is lost, and the entries do not match the witnessed head');
    folder.replace(join(path, MARKER), new Uint8Array(0));
    options.storeKey();
    for (const [at, segment] of segments.entries())
      if (segment.first <= size) await rewrite(folder, chain, segment, endOf(at));
      else await folder.keepCopy(segment.path).then(() => removeFiles(folder, segment));
    await rekeyInventory(folder);
    folder.sync();
    folder.remove(join(path, MARKER));
    folder.sync();
  } finally {
    await archive.close();
  }
}
