import { canonicalJson, type Digest, type MemberIndex } from '@concordat/protocol';
import { isFailure, type Change, type Result, type StateOperation, type StateView } from '@concordat/shared-state';
import { isClientKey } from '../clients/names';
import type { MemberResults } from '../state/state-log';
import type { Blame } from '../watch';
import { SWARM } from './locks';

interface Asked {
  readonly operation: StateOperation;
  readonly atMs: number;
}

/** The time until which a lease must exist, computed from the grant and renewal requests of its holder. */
interface Promised {
  readonly ttlMs: number;
  untilMs: number;
  /** The key that is attached to the lease. */
  key?: string;
  /** An earlier lease of the same `lock` call, which must have ended. */
  readonly replaces?: number;
}

/** A change to a key. `value` is absent for a delete. */
interface Written {
  readonly revision: number;
  readonly key: string;
  readonly value?: string;
}

const textOf = (change: Written | undefined): string =>
  change === undefined ? 'nothing' : `${change.revision} ${change.key} ${change.value ?? 'deleted'}`;

const resultsText = ({ sequence, results }: MemberResults): string => `${sequence} ${JSON.stringify(results)}`;

/**
 * Returns true if two results are equal. Field order is ignored, because members sign canonical JSON. The plain text is
 * compared first only because that is faster.
 */
const isAlike = (a: MemberResults, b: MemberResults): boolean =>
  resultsText(a) === resultsText(b) ||
  (a.sequence === b.sequence && canonicalJson(a.results) === canonicalJson(b.results));

/**
 * Checks the shared state against the clients' requests: correct members return equal results, leases do not end early,
 * and watchers receive every change.
 */
export class StateChecker {
  /** The number of leases that expired instead of being revoked. */
  expiries = 0;
  private readonly questions = new Map<Digest, Asked>();
  private readonly results = new Map<Digest, MemberResults>();
  private readonly leases = new Map<number, Promised>();
  /**
   * The keys that are attached to a lease. They are tracked separately, because they are deleted when the lease ends,
   * at a revision that no client request shows.
   */
  private readonly leased = new Set<string>();
  /** The latest lease of each `lock` call, until it releases the lock. */
  private readonly calls = new Map<string, number | 'cancelled'>();
  private readonly written: Written[] = [];

  /**
   * With `displacesCancellations`, another workload cancels more lock calls than members remember. Its checker then
   * decides whether a cancelled call may get a lease.
   */
  constructor(
    private readonly blame: Blame,
    private readonly displacesCancellations = false,
  ) {}

  asked(envelope: Digest, operation: StateOperation, atMs: number): void {
    this.questions.set(envelope, { operation, atMs });
  }

  /** Records that a quorum has acknowledged a keep-alive, on which the holder relies until `untilMs`. */
  keptAlive(id: number, untilMs: number): void {
    const lease = this.leases.get(id);
    if (lease === undefined) this.blame('lease-early', SWARM, `a quorum acknowledged lease ${id}, which has ended`);
    else lease.untilMs = Math.max(lease.untilMs, untilMs);
  }

  /** Records a write of the operators or of an application, which the watchers must receive. */
  expectWrite(write: Written): void {
    this.written.push(write);
  }

  executed(execution: MemberResults): void {
    const { member, envelope, results } = execution;
    const first = this.results.get(envelope);
    if (first !== undefined) {
      if (!isAlike(first, execution))
        this.blame(
          'state-results',
          member,
          `envelope ${envelope}: ${resultsText(execution)}, elsewhere ${resultsText(first)}`,
        );
      return;
    }
    this.results.set(envelope, execution);
    const [asked, [result]] = [this.questions.get(envelope), results];
    if (asked !== undefined && result !== null && result !== undefined && !isFailure(result)) this.note(asked, result);
  }

  /**
   * Checks the leases in a correct member's state. Call it after everything that the member executed has been passed to
   * `executed`.
   */
  check(member: MemberIndex, view: StateView, nowMs: number): void {
    for (const [id, { untilMs, key, replaces }] of this.leases) {
      if (replaces !== undefined && view.leases.has(replaces) && view.leases.has(id))
        this.blame('lease-outlives', member, `one lock call has the leases ${replaces} and ${id}`);
      if (id > view.revision || view.leases.has(id)) continue;
      if (nowMs < untilMs) this.blame('lease-early', member, `lease ${id} ended ${untilMs - nowMs} ms early`);
      if (key !== undefined && view.get(key) !== null) this.blame('lease-keys', member, `${key} outlives its lease`);
      this.leases.delete(id);
      this.expiries++;
    }
  }

  /** Checks all changes that a watcher of every key received, up to the given state. */
  watched(changes: readonly Change[], view: StateView): void {
    const present = new Set<string>();
    const asked = changes.filter(({ kind, key }) => {
      if (!this.leased.has(key)) return !isClientKey(key);
      if (kind === 'put') present.add(key);
      return kind === 'put' || !present.delete(key);
    });
    const written = this.written
      .filter(({ revision }) => revision <= view.revision)
      .sort((a, b) => a.revision - b.revision);
    for (let at = 0; at < Math.max(asked.length, written.length); at++) {
      const [received, due] = [textOf(asked[at]), textOf(written[at])];
      if (received === due) continue;
      this.blame('watch', SWARM, `a watcher received ${received.slice(0, 80)} instead of ${due.slice(0, 80)}`);
      return;
    }
    if (changes.some(({ revision }, at) => revision < (changes[at - 1]?.revision ?? 0)))
      this.blame('watch', SWARM, "a watcher's revisions went back");
    for (const key of this.leased)
      if (present.has(key) !== (view.get(key) !== null))
        this.blame('watch', SWARM, `a watcher is wrong about whether ${key} was deleted with its lease`);
  }

  private note({ operation, atMs }: Asked, result: Result): void {
    const { revision } = result;
    if (operation.op === 'grant')
      this.leases.set(revision, { ttlMs: operation.ttl_ms, untilMs: atMs + operation.ttl_ms });
    else if (operation.op === 'lock' && 'lease' in result && result.lease !== null)
      this.noteLock(operation.call_id, result.lease, { ttlMs: operation.ttl_ms, untilMs: atMs + operation.ttl_ms });
    else if (operation.op === 'cancel_lock') {
      const lease = this.calls.get(operation.call_id);
      if (typeof lease === 'number') this.leases.delete(lease);
      this.calls.set(operation.call_id, 'cancelled');
    } else if (operation.op === 'release') {
      // A released lease stays alive, but leaves the queue. A delayed copy of its `lock` call then gets a new lease.
      for (const [call, lease] of this.calls) if (lease === operation.lease) this.calls.delete(call);
    } else if (operation.op === 'revoke') this.leases.delete(operation.lease);
    else if (operation.op === 'renew' && 'ended' in result) {
      for (const id of operation.leases) {
        const lease = result.ended.includes(id) ? undefined : this.leases.get(id);
        if (lease !== undefined) lease.untilMs = Math.max(lease.untilMs, atMs + lease.ttlMs);
      }
    } else if (operation.op === 'txn' && 'results' in result) {
      const steps = (result.succeeded ? operation.then : operation.else) ?? [];
      for (const [at, step] of steps.entries()) this.noteWrite(step, { ...result.results[at], revision });
    } else this.noteWrite(operation, result);
  }

  private noteLock(call: string, id: number, { ttlMs, untilMs }: Promised): void {
    const earlier = this.calls.get(call) ?? id;
    if (earlier === 'cancelled' && !this.displacesCancellations)
      this.blame('lease-outlives', SWARM, `the cancelled call ${call} got lease ${id}`);
    else this.calls.set(call, id);
    const known = this.leases.get(id) ?? {
      ttlMs,
      untilMs,
      ...(typeof earlier === 'number' && earlier !== id && { replaces: earlier }),
    };
    this.leases.set(id, { ...known, untilMs: Math.max(untilMs, known.untilMs) });
  }

  private noteWrite(operation: StateOperation, result: { readonly revision: number; readonly deleted?: number }): void {
    const { revision, deleted } = result;
    if (operation.op === 'delete' && deleted === 1) this.written.push({ revision, key: operation.key });
    if (operation.op !== 'put') return;
    const { key, value, lease } = operation;
    this.written.push({ revision, key, value });
    if (lease === undefined) return;
    this.leased.add(key);
    const promised = this.leases.get(lease);
    if (promised !== undefined) promised.key = key;
  }
}
