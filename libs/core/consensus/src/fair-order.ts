/**
 * Serves queues so that each gets the same share, whatever the size of its items (self-clocked fair queuing; Golestani,
 * INFOCOM 1994). The position of each queue is kept between batches, because one item can fill a whole batch.
 */
export class FairOrder<Key> {
  /** The virtual time from which each queue that is not empty has waited. */
  private readonly waitsFrom = new Map<Key, number>();
  private time = 0;

  /**
   * Fills one batch. The first item that `tryTake` refuses keeps its position. The other queues may use the room that
   * it leaves, without advancing their positions: a queue of large items would otherwise gain an unbounded lead.
   */
  serve<Item>(
    queues: ReadonlyMap<Key, readonly Item[]>,
    sizeOf: (item: Item, key: Key) => number,
    tryTake: (item: Item) => boolean,
  ): void {
    const { waitsFrom } = this;
    for (const key of waitsFrom.keys()) if (!queues.has(key)) waitsFrom.delete(key);
    for (const key of queues.keys()) if (!waitsFrom.has(key)) waitsFrom.set(key, this.time);
    const cursors = [...queues].map(([key, items]) => ({ key, items, index: 0 }));
    let isSpareRoom = false;
    for (;;) {
      let next: { cursor: (typeof cursors)[number]; item: Item; endsAt: number } | undefined;
      for (const cursor of cursors) {
        const item = cursor.items[cursor.index];
        if (item === undefined) continue;
        const endsAt = (waitsFrom.get(cursor.key) ?? this.time) + sizeOf(item, cursor.key);
        if (next === undefined || endsAt < next.endsAt) next = { cursor, item, endsAt };
      }
      if (next === undefined) return;
      const { cursor, item, endsAt } = next;
      if (!tryTake(item)) {
        cursor.index = cursor.items.length;
        isSpareRoom = true;
        continue;
      }
      if (!isSpareRoom) {
        this.time = Math.max(this.time, endsAt);
        waitsFrom.set(cursor.key, endsAt);
      }
      if (++cursor.index === cursor.items.length) waitsFrom.delete(cursor.key);
    }
  }
}
