import { join } from 'node:path';
import type { DamagedRange, PruningReceipt } from '@concordat/audit-log';
import type { Signed } from '@concordat/guards';
import { unlessThrown, utf8Bytes } from '@concordat/protocol';
import { encodeBookmark, MAC_LENGTH, verifyBookmark } from './log-bookmark';
import type { LogFolder } from './log-folder';

/** What the archive must contain. A file outside the archive stores it, so that a start can name what the archive lost. */
export interface Inventory {
  readonly receipts: readonly Signed<PruningReceipt>[];
  /** The indexes of the archived entries, in ascending order. */
  readonly indexes: readonly number[];
  readonly damaged: readonly DamagedRange[];
}

/** Distinguishes the file's content from a bookmark, which has the same kind of MAC. */
const LABEL = 'inventory\n';

export const inventoryPath = ({ path }: LogFolder): string => join(path, 'inventory');

/** Returns the inventory, or undefined if it is missing or damaged. Rejects with a StorageFailure. */
export async function readInventory(folder: LogFolder): Promise<Inventory | undefined> {
  const text = verifyBookmark(folder.key, (await folder.read(inventoryPath(folder))).toString());
  if (text?.startsWith(LABEL) !== true) return undefined;
  const { steps, ...rest } = JSON.parse(text.slice(LABEL.length)) as Omit<Inventory, 'indexes'> & { steps: number[] };
  let index = 0;
  return { ...rest, indexes: steps.map((step) => (index += step)) };
}

/** Authenticates the inventory of another key, so that its losses stay stated. Rejects with a StorageFailure. */
export async function rekeyInventory(folder: LogFolder): Promise<void> {
  const text = (await folder.read(inventoryPath(folder))).toString().slice(MAC_LENGTH);
  if (unlessThrown((): unknown => JSON.parse(text.slice(LABEL.length))) !== undefined)
    folder.replace(inventoryPath(folder), utf8Bytes(encodeBookmark(folder.key, text)));
}

/** Replaces the inventory durably. Throws a StorageFailure. */
export function writeInventory(folder: LogFolder, { indexes, ...rest }: Inventory): void {
  const steps = indexes.map((index, at) => index - (indexes[at - 1] ?? 0));
  const text = encodeBookmark(folder.key, `${LABEL}${JSON.stringify({ ...rest, steps })}`);
  folder.replace(inventoryPath(folder), utf8Bytes(text));
}
