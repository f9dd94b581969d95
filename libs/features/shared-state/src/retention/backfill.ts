import { inSpace, storageKeyOf } from '../layout';
import type { Store } from '../store';

const DROPPING = inSpace('dropping').bytes();
const NOTHING = new Uint8Array(0);

/** The storage keys of the cursors of the passes after the upgrades to protocols 5 and 6. */
export const CURSOR_KEYS = {
  keyRecords: storageKeyOf('retention', 'cursor'),
  earlierRejections: storageKeyOf('retention', 'rejections'),
} as const;

/** Returns the first storage key of the key space `dropping` that is not before `from`. */
export function firstEnded(store: Store, from = DROPPING): Uint8Array | undefined {
  const [first] = store.below(DROPPING, from);
  return first?.[0];
}

/** One pass over the tickets that ended under an older protocol, in steps (Spec §15.11). */
export class Backfill {
  private hasEnded: boolean;

  /** `cursorKey` holds the next entry of `dropping` to visit. It is empty when none is left. */
  constructor(
    private readonly store: Store,
    private readonly cursorKey: Uint8Array,
  ) {
    this.hasEnded = store.tree.get(cursorKey)?.length === 0;
  }

  get isDone(): boolean {
    return this.hasEnded;
  }

  /** Visits the next `max` entries of `dropping`. */
  advance(max: number, visit: (storageKey: Uint8Array) => void): void {
    const { store, cursorKey } = this;
    let next = firstEnded(store, store.tree.get(cursorKey));
    for (let left = max; left > 0 && next !== undefined; left--) {
      visit(next);
      next = firstEnded(store, Uint8Array.of(...next, 0));
    }
    store.tree.put(cursorKey, next ?? NOTHING);
    this.hasEnded = next === undefined;
  }
}
