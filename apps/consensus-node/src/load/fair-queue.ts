/** The groups to which an item belongs, from the widest to the narrowest. All flows of a queue have the same length. */
export type Flow = readonly string[];

/** The parameters of a FairQueue. */
export interface FairQueueOptions {
  /** The cost that a group may save up while it is idle. It lets a light caller's next item go first. */
  readonly credit: number;
  /** The relative shares of the widest groups. The default is 1. */
  readonly weights?: Readonly<Record<string, number>>;
}

/** The number of idle flows whose past cost is remembered. */
export const IDLE_FLOWS_MAX = 4_096;

class Group<Item> {
  readonly children = new Map<string, Group<Item>>();
  /** The children that have items. */
  readonly active = new Set<Group<Item>>();
  /** Only the narrowest groups have items of their own. */
  items: Item[] = [];
  /** The number of items in this group and below it. */
  size = 0;
  /** The virtual time among the children. */
  now = 0;
  /** The virtual time, among this group's siblings, at which its next item is due. */
  due: number;

  constructor(
    readonly name: string,
    readonly parent?: Group<Item>,
  ) {
    this.due = parent?.now ?? 0;
  }
}

/**
 * Hierarchical start-time fair queuing. At each level, the groups that have items get equal shares of the cost. The
 * cost of an item is needed only after the item was served, so it can be measured. The items of a flow keep their order.
 */
export class FairQueue<Item extends { readonly flow: Flow }> {
  private readonly root = new Group<Item>('');
  /** The flows without items, least recently used first. */
  private readonly idle = new Set<Group<Item>>();

  constructor(private readonly options: FairQueueOptions) {}

  get size(): number {
    return this.root.size;
  }

  push(item: Item): void {
    let group = this.root;
    for (const name of item.flow) {
      const child = group.children.get(name) ?? new Group(name, group);
      if (child.size === 0) {
        child.due = Math.max(child.due, group.now - this.options.credit);
        group.children.set(name, child);
        group.active.add(child);
      }
      group.size++;
      group = child;
    }
    group.size++;
    group.items.push(item);
    this.idle.delete(group);
  }

  /** Removes and returns the next item, unless `accepts` returns false for it. */
  shift(accepts: (item: Item) => boolean = () => true): Item | undefined {
    if (this.size === 0) return undefined;
    const leaf = this.descend(({ due }) => due);
    const item = leaf.items[0];
    if (item === undefined || !accepts(item)) return undefined;
    leaf.items.shift();
    this.onRemoved(leaf, 1);
    return item;
  }

  /** Records the cost of an item that `shift` has returned. */
  charge(flow: Flow, cost: number): void {
    let group = this.root;
    for (const name of flow) {
      const child = group.children.get(name);
      if (child === undefined) return;
      const weighted = group === this.root ? cost / (this.options.weights?.[name] ?? 1) : cost;
      // Virtual time must also advance while only new flows are served. Otherwise a caller that uses a new connection
      // for each call would always go first.
      group.now = Math.max(child.due, group.now + weighted / (2 * (group.active.size + 1)));
      child.due += weighted;
      group = child;
    }
  }

  /** Removes and returns the newest matching item of the flow that is found by following the largest groups. */
  popLargest(matches: (item: Item) => boolean): Item | undefined {
    const leaf = this.descend(({ size }) => -size);
    const index = leaf.items.findLastIndex(matches);
    if (index < 0) return undefined;
    this.onRemoved(leaf, 1);
    return leaf.items.splice(index, 1)[0];
  }

  /** Removes and returns all matching items. */
  removeWhere(matches: (item: Item) => boolean): Item[] {
    const visit = (group: Group<Item>): Item[] => {
      const removed = group.items.filter(matches);
      if (removed.length === 0) return [...group.active].flatMap(visit);
      group.items = group.items.filter((item) => !matches(item));
      this.onRemoved(group, removed.length);
      return removed;
    };
    return visit(this.root);
  }

  /** Follows the active child with the lowest rank at each level. */
  private descend(rank: (group: Group<Item>) => number): Group<Item> {
    for (let group = this.root; ;) {
      let best: Group<Item> | undefined;
      for (const child of group.active) if (best === undefined || rank(child) < rank(best)) best = child;
      if (best === undefined) return group;
      group = best;
    }
  }

  private onRemoved(leaf: Group<Item>, count: number): void {
    for (let group: Group<Item> | undefined = leaf; group !== undefined; group = group.parent) {
      group.size -= count;
      if (group.size === 0) group.parent?.active.delete(group);
    }
    if (leaf.size > 0 || this.idle.add(leaf).size <= IDLE_FLOWS_MAX) return;
    const oldest = this.idle.values().next().value as Group<Item>;
    this.idle.delete(oldest);
    for (let group = oldest; group.parent !== undefined && group.children.size === 0; group = group.parent)
      group.parent.children.delete(group.name);
  }
}
