import { operationText, type KeyOperation, type SeenEntry } from './history';
import { effectOf, entryAfter, possibleEffectsOf, type Demand, type Effect } from './model';

/** The reason why a history is not linearizable. */
export interface Anomaly {
  /**
   * The kind of anomaly:
   *
   * - `answer`: a response contradicts itself or its call.
   * - `real-time`: operation A ended before operation B began, but B is ordered before A.
   * - `revision`: two writes have the same revision.
   * - `state`: no order of writes explains a response.
   * - `undecided`: the search reached its limit, so linearizability is not proven.
   */
  readonly kind: 'answer' | 'real-time' | 'revision' | 'state' | 'undecided';
  readonly text: string;
}

/**
 * An operation's effect with its position in the order. For a write, `revision` is the revision that the write creates.
 * For a read, it is the revision that the read observes.
 */
interface Placed {
  readonly effect: Effect;
  readonly revision: number;
}

/** The first operation in a candidate order whose preconditions are not met, with those preconditions. */
interface Unmet {
  readonly placed: Placed;
  readonly oneOf: readonly Demand[];
  /** The revision of each key's last write before this operation. */
  readonly writtenAt: ReadonlyMap<string, number>;
}

/**
 * The maximum number of orders to try. A linearizable history needs about one try per unanswered write that took
 * effect.
 */
const TRIES_MAX = 20_000;

const isWrite = ({ effect }: Placed): boolean => effect.writes.size > 0;
/** Returns the revision of the state just before an operation. */
const found = (placed: Placed): number => placed.revision - Number(isWrite(placed));
const inOrder = (a: Placed, b: Placed): number => a.revision - b.revision || found(a) - found(b);
const anomaly = (kind: Anomaly['kind'], why: string, ...operations: KeyOperation[]): Anomaly => ({
  kind,
  text: [why, ...operations.map(operationText)].join('\n  '),
});

/**
 * Checks that a history is linearizable: there must be an order of all operations that respects their start and end
 * times and explains every response. Returns undefined if there is such an order, and otherwise the anomaly. The keys
 * must initially be absent and have no other writers. Other clients may still create revisions through leases or other
 * keys.
 *
 * The revisions in the responses already give the order of the operations that were answered. The search only has to
 * assign unused revisions to the writes that got no response.
 */
export function findAnomaly(history: readonly KeyOperation[]): Anomaly | undefined {
  const answered: Placed[] = [];
  for (const operation of history) {
    const { answer } = operation;
    if (typeof answer === 'string') continue;
    const effect = effectOf(operation, answer);
    if (effect === undefined) return anomaly('answer', 'a response does not match its call', operation);
    answered.push({ effect, revision: answer.revision });
  }
  const floors = floorsOf(history, answered);
  const writers = new Map<number, KeyOperation>();
  for (const placed of answered) {
    const { operation } = placed.effect;
    const floor = floors.get(operation);
    if (found(placed) < 0) return anomaly('answer', 'a write made no revision', operation);
    if (floor !== undefined && found(placed) < floor.revision)
      return anomaly(
        'real-time',
        'the second operation began after the first ended, but is ordered before it',
        floor.effect.operation,
        operation,
      );
    if (!isWrite(placed)) continue;
    const other = writers.get(placed.revision);
    if (other !== undefined) return anomaly('revision', 'two writes have the same revision', other, operation);
    writers.set(placed.revision, operation);
  }
  const open = history.filter(({ answer }) => answer === 'unknown').flatMap(possibleEffectsOf);
  const search = (insertionsMax: number): Anomaly | undefined => new Search(open, floors).run(answered, insertionsMax);
  answered.sort(inOrder);
  // Few writes are usually missing, and an unlimited search can use all its tries after one wrong choice.
  return search(1) && search(2) && search(Infinity);
}

/**
 * Maps each operation to its latest predecessor: among the operations that ended before it began, the one with the
 * highest revision.
 */
function floorsOf(history: readonly KeyOperation[], answered: readonly Placed[]): Map<KeyOperation, Placed> {
  const byEnd = [...answered].sort((a, b) => a.effect.operation.endMs - b.effect.operation.endMs);
  const floors = new Map<KeyOperation, Placed>();
  let [next, highest]: [number, Placed | undefined] = [0, undefined];
  for (const operation of [...history].sort((a, b) => a.startMs - b.startMs)) {
    for (let ended = byEnd[next]; ended !== undefined; ended = byEnd[++next]) {
      if (ended.effect.operation.endMs >= operation.startMs) break;
      if (ended.revision > (highest?.revision ?? 0)) highest = ended;
    }
    if (highest !== undefined) floors.set(operation, highest);
  }
  return floors;
}

function firstUnmet(order: readonly Placed[]): Unmet | undefined {
  const entries = new Map<string, SeenEntry | null>();
  const writtenAt = new Map<string, number>();
  for (const placed of order) {
    const oneOf = placed.effect.demands.find((each) => !each.some(({ key, holds }) => holds(entries.get(key) ?? null)));
    if (oneOf !== undefined) return { placed, oneOf, writtenAt };
    for (const [key, value] of placed.effect.writes) {
      entries.set(key, entryAfter(value, placed.revision));
      writtenAt.set(key, placed.revision);
    }
  }
  return undefined;
}

/**
 * Searches for a valid order by inserting writes that got no response, until all preconditions are met. The search
 * cannot miss a valid order. A failed precondition on a key can be repaired only by inserting a write of that key, and
 * the search tries every such write.
 */
class Search {
  private tries = 0;
  /**
   * Among the answered operations whose preconditions failed in some candidate order, the one with the highest
   * revision. The search reports this operation as the most likely cause of the anomaly.
   */
  private furthest: Placed | undefined;

  constructor(
    private readonly open: readonly Effect[],
    private readonly floors: ReadonlyMap<KeyOperation, Placed>,
  ) {}

  run(answered: readonly Placed[], insertionsMax: number): Anomaly | undefined {
    if (this.completes(this.withObservedWrites(answered), insertionsMax)) return undefined;
    const at = this.furthest === undefined ? [] : [this.furthest.effect.operation];
    return this.tries > TRIES_MAX
      ? anomaly('undecided', `none of ${TRIES_MAX} orders explains this answer, and there are more`, ...at)
      : anomaly('state', 'no order explains this answer', ...at);
  }

  /**
   * Adds each unanswered write that alone can explain a value that a response returned. Every valid order contains these
   * writes. Without them, the search would first try many other writes at the revisions that other workloads created.
   */
  private withObservedWrites(answered: readonly Placed[]): Placed[] {
    const order = [...answered];
    for (const { key, seen } of answered.flatMap(({ effect }) => effect.demands.flat())) {
      if (!seen) continue;
      const { value, revision } = seen;
      const [effect, ...others] = this.open.filter(({ writes }) => writes.get(key) === value);
      if (effect === undefined || others.length > 0) continue;
      const conflicts = (placed: Placed): boolean =>
        isWrite(placed) && (placed.revision === revision || placed.effect.operation === effect.operation);
      const floor = this.floors.get(effect.operation)?.revision ?? 0;
      if (revision > floor && !order.some(conflicts)) order.push({ effect, revision });
    }
    return order.sort(inOrder);
  }

  private completes(order: readonly Placed[], insertionsLeft: number): boolean {
    if (++this.tries > TRIES_MAX) return false;
    const unmet = firstUnmet(order);
    if (unmet === undefined) return true;
    const { placed } = unmet;
    if (placed.effect.operation.answer !== 'unknown' && placed.revision >= (this.furthest?.revision ?? 0))
      this.furthest = placed;
    if (insertionsLeft === 0) return false;
    for (const repair of this.repairs(order, unmet)) {
      if (this.completes([...order, repair].sort(inOrder), insertionsLeft - 1)) return true;
      if (this.tries > TRIES_MAX) break;
    }
    return false;
  }

  private *repairs(order: readonly Placed[], { placed, oneOf, writtenAt }: Unmet): Generator<Placed> {
    const writes = order.filter(isWrite);
    const taken = new Set(writes.map(({ revision }) => revision));
    const used = new Set(writes.map(({ effect }) => effect.operation));
    for (const { key, holds } of oneOf) {
      for (const effect of this.open) {
        const value = effect.writes.get(key);
        if (value === undefined || used.has(effect.operation)) continue;
        const after = Math.max(writtenAt.get(key) ?? 0, this.floors.get(effect.operation)?.revision ?? 0);
        for (let revision = found(placed); revision > after; revision--)
          if (!taken.has(revision) && holds(entryAfter(value, revision))) yield { effect, revision };
      }
    }
  }
}
