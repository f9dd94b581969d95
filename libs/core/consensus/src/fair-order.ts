/**
 * Merges queues so that each gets the same share, whatever the size of its items (self-clocked fair queuing; Golestani,
 * INFOCOM 1994). The position of each queue is kept between merges, because one item can fill a whole batch.
 */
export class FairOrder<Key> {
  /** The virtual time from which each queue that is not empty has waited. */
  private readonly waitsFrom = new Map<Key, number>();
  private time = 0;

  /** Yields the items in order. An item counts as served once the caller requests the next one. */
  *merge<Item>(queues: ReadonlyMap<Key, readonly Item[]>, sizeOf: (item: Item) => number): Generator<Item> {
    const { waitsFrom } = this;
    for (const key of waitsFrom.keys()) if (!queues.has(key)) waitsFrom.delete(key);
    for (const key of queues.keys()) if (!waitsFrom.has(key)) waitsFrom.set(key, this.time);
    const cursors = [...queues].map(([key, items]) => ({ key, items, index: 0 }));
    for (;;) {
      let next: { cursor: (typeof cursors)[number]; item: Item; endsAt: number } | undefined;
      for (const cursor of cursors) {
        const item = cursor.items[cursor.index];
        if (item === undefined) continue;
        const endsAt = (waitsFrom.get(cursor.key) ?? this.time) + sizeOf(item);
        if (next === undefined || endsAt < next.endsAt) next = { cursor, item, endsAt };
      }
      if (next === undefined) return;
      const { cursor, item, endsAt } = next;
      yield item;
      this.time = Math.max(this.time, endsAt);
      if (++cursor.index < cursor.items.length) waitsFrom.set(cursor.key, endsAt);
      else waitsFrom.delete(cursor.key);
    }
  }
}
