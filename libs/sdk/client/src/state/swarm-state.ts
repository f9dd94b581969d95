import {
  BOUNDS,
  type Change,
  type Changes,
  type Limits,
  type LockState,
  type StateOperationName,
} from '@concordat/shared-state';
import { checkObject, checkOptions, checkSurplus, copyOptions } from '../options/check-options';
import { SwarmError, UnreachableError } from '../swarm/errors';
import { call, type LinkOptions, UNVERIFIED } from '../swarm/links/link';
import { type Channel, order, type Outcome, callLimitsOf } from './channel';
import { Leases } from './leases';
import { Locks } from './locks';
import { assertReached, RevisionCheck } from './reached';
import { RunningWork } from './running-work';
import { checkedRequest, checkRevision, invalid } from './state-error';
import type {
  CallOptions,
  GetOptions,
  HeldLease,
  HeldLock,
  KeyAnswer,
  ListAnswer,
  ListOptions,
  LockOptions,
  PutOptions,
  Transaction,
  TransactionAnswer,
  WatchOptions,
} from './types';
import { asStateError } from './unsigned-channel';
import { changesAfter, pageAfter } from './watch';

type Deleted = Promise<{ readonly revision: number; readonly deleted: number }>;

function levelOf({ read, atLeast }: GetOptions, levels: readonly string[]): string {
  checkRevision('atLeast', atLeast);
  const level = read ?? 'latest';
  if (!levels.includes(level)) throw invalid('read', `must be one of ${levels.join(', ')}`);
  return level;
}

/**
 * The swarm's replicated keys, leases and locks, available as `swarm.state` (docs/state.md).
 *
 * A call rejects with a {@link StateError} if members reject it or a write's outcome is unknown, and with an
 * `UnprovenError` if no response passes verification. Other failures are the same as for `SwarmClient`.
 */
export class SwarmState {
  private readonly closing = new AbortController();
  private readonly leases: Leases;
  private readonly locks: Locks;

  constructor(
    private readonly channel: Channel,
    private readonly running = new RunningWork(),
  ) {
    this.leases = new Leases(channel, this.closing.signal, running);
    this.locks = new Locks(channel, this.leases, this.closing.signal);
  }

  /** This client's id, or undefined without a genesis. Only this client can write keys with the prefix `~<id>/`. */
  get id(): string | undefined {
    return this.channel.id;
  }

  /**
   * Reads a key. The read is linearizable unless `options` select a weaker level.
   *
   * @returns The state's `revision`, and the key's `entry` or null if the key does not exist.
   * @throws A TypeError for `read: 'proven'` without a genesis.
   * @example
   * ```ts
   * const { entry } = await swarm.state.get('config/model');
   * console.log(entry?.value ?? 'not set');
   * ```
   */
  async get(key: string, options: GetOptions = {}, ...surplus: []): Promise<KeyAnswer> {
    checkOptions('state.get', options, surplus);
    const { channel } = this;
    const level = levelOf(options, ['latest', 'any', 'proven']);
    if (level === 'latest') return this.latest({ op: 'get', key }, options);
    checkedRequest({ op: 'get', key });
    const { atLeast = 0 } = options;
    if (level === 'any') {
      const question = { key, read: 'any', at_least: atLeast } as const;
      const { revision, entry } = await this.fromAny(options, (asking) =>
        call(channel.members.link, 'get_key', question, asking),
      );
      return { revision, entry };
    }
    if (channel.prove === undefined) throw new TypeError('a proven read needs the genesis of the swarm');
    const prove = channel.prove.bind(channel);
    return new RevisionCheck(channel).around(atLeast, options, (limits) => prove(key, atLeast, limits));
  }

  /**
   * Reads one page of the keys that start with `prefix`, in byte order. If `more` is true, pass the last key as `after`
   * to get the next page.
   */
  async list(prefix: string, options: ListOptions = {}, ...surplus: []): Promise<ListAnswer> {
    checkOptions('state.list', options, surplus);
    const { after, limit = BOUNDS.keysAtOnce, keysOnly = false, atLeast = 0 } = options;
    const page = { prefix, ...(after !== undefined && { after }), limit, keys_only: keysOnly };
    if (levelOf(options, ['latest', 'any']) === 'latest') return this.latest({ op: 'list', ...page }, options);
    checkedRequest({ op: 'list', ...page });
    const question = { ...page, read: 'any', at_least: atLeast } as const;
    return this.fromAny(options, (asking) => call(this.channel.members.link, 'list_keys', question, asking));
  }

  /**
   * Writes a key, and resolves with the new revision.
   *
   * @throws A {@link StateError}. The code `CONFLICT` means that `ifRevision` differs from the key's revision, and comes
   * with the current `entry`. After `UNKNOWN_OUTCOME`, the write may have been executed: check before you retry.
   * @example
   * ```ts
   * const revision = await swarm.state.put('config/model', 'large');
   * ```
   */
  async put(key: string, value: string, options: PutOptions = {}, ...surplus: []): Promise<number> {
    checkOptions('state.put', options, surplus);
    return this.write({ key, value, if_revision: options.ifRevision }, options);
  }

  /**
   * Writes a key only if it does not exist, and resolves with the new revision. Otherwise rejects with a `CONFLICT`
   * error that contains the key's current `entry`.
   */
  async create(
    key: string,
    value: string,
    options: Omit<PutOptions, 'ifRevision'> = {},
    ...surplus: []
  ): Promise<number> {
    checkOptions('state.create', options, surplus);
    return this.write({ key, value, if_revision: 0 }, options);
  }

  /**
   * Writes a key only if the key was last changed at `revision`, and resolves with the new revision. Otherwise rejects
   * with a `CONFLICT` error that contains the key's current `entry`.
   */
  async update(
    key: string,
    value: string,
    revision: number,
    options: Omit<PutOptions, 'ifRevision'> = {},
    ...surplus: []
  ): Promise<number> {
    checkOptions('state.update', options, surplus);
    // Reject a missing revision, which would make this an unconditional put.
    checkRevision('revision', typeof revision === 'number' ? revision : NaN);
    return this.write({ key, value, if_revision: revision }, options);
  }

  /**
   * Deletes a key. In the result, `deleted` is 0 if the key did not exist. If `ifRevision` is set and differs from the
   * key's revision, the call rejects with `CONFLICT`.
   */
  async delete(
    key: string,
    options: CallOptions & { readonly ifRevision?: number | undefined } = {},
    ...surplus: []
  ): Deleted {
    checkOptions('state.delete', options, surplus);
    return this.order({ op: 'delete', key, if_revision: options.ifRevision }, options);
  }

  /**
   * Deletes all keys that start with `prefix`, in atomic steps of up to 1,000 keys. `timeoutMs` applies to each step.
   * If a step fails, the earlier steps remain in effect.
   */
  async deletePrefix(prefix: string, options: CallOptions = {}, ...surplus: []): Deleted {
    checkOptions('state.deletePrefix', options, surplus);
    for (let deleted = 0; ;) {
      const step = await this.order({ op: 'delete_prefix', prefix }, options);
      deleted += step.deleted;
      if (!step.more) return { revision: step.revision, deleted };
    }
  }

  /**
   * Atomically runs the steps in `then` if all conditions in `if` are true, and otherwise the steps in `else`.
   *
   * @example
   * ```ts
   * // Writes only while this client still holds the lock.
   * const { succeeded } = await swarm.state.txn({
   *   if: [{ lock: 'deploy', fence: lock.fence }],
   *   then: [{ op: 'put', key: 'config/replicas', value: '7' }],
   * });
   * ```
   */
  async txn(transaction: Transaction, options: CallOptions = {}, ...surplus: []): Promise<TransactionAnswer> {
    checkOptions('state.txn', options, surplus);
    checkObject('transaction', transaction);
    return this.order({ ...transaction, op: 'txn' }, options);
  }

  /**
   * Yields every change of the keys (or locks) that start with `prefix`, exactly once and in order. With `exact`, it
   * yields only those of the key `prefix` itself. The watch survives member failures, and ends when `signal` aborts or
   * the client closes.
   *
   * @throws A {@link StateError}: `COMPACTED` if the changes are no longer stored, or `FUTURE_REVISION` if the swarm
   * has not reached `after`. An invalid option throws synchronously.
   * @example
   * ```ts
   * const { revision, entries } = await swarm.state.list('config/');
   * for await (const change of swarm.state.watch('config/', { after: revision })) console.log(change.kind, change.key);
   * ```
   */
  watch(prefix: string, options: WatchOptions = {}, ...surplus: []): AsyncGenerator<Change, void, void> {
    checkOptions('state.watch', options, surplus);
    const { of = 'keys', exact = false, signal } = options;
    if (typeof exact !== 'boolean') throw invalid('exact', 'must be true or false');
    checkedRequest(exact ? { op: 'get', key: prefix } : { op: 'list', prefix });
    checkRevision('after', options.after);
    if (!['keys', 'locks'].includes(of)) throw invalid('of', 'must be keys or locks');
    return changesAfter(this.channel, { of, prefix, exact, after: options.after ?? this.now(options) }, [
      signal,
      this.closing.signal,
    ]);
  }

  /**
   * Reads one page of key changes after the revision `after`, which must be lower than the current revision. The result
   * contains every change up to the `revision` that it returns.
   */
  async changes(prefix: string, after: number, options: CallOptions = {}, ...surplus: []): Promise<Changes> {
    checkOptions('state.changes', options, surplus);
    checkedRequest({ op: 'list', prefix });
    checkRevision('after', after);
    return pageAfter(this.channel, { of: 'keys', prefix, after }, callLimitsOf(options, this.channel));
  }

  /**
   * Creates a lease of `ttlMs` milliseconds, which this client renews until the lease is revoked or lost. Keys that are
   * written with the lease are deleted when it ends.
   *
   * @example
   * ```ts
   * const lease = await swarm.state.lease(10_000);
   * await swarm.state.put('workers/a', 'alive', { lease });
   * await lease.revoke();
   * ```
   */
  async lease(ttlMs: number, options: CallOptions = {}, ...surplus: []): Promise<HeldLease> {
    checkOptions('state.lease', options, surplus);
    this.closing.signal.throwIfAborted();
    return this.leases.grant(ttlMs, options);
  }

  /**
   * Creates a lease that is not renewed, and resolves with its id. It lasts for `ttlMs` milliseconds, even if this
   * client closes.
   */
  async grant(ttlMs: number, options: CallOptions = {}, ...surplus: []): Promise<number> {
    checkOptions('state.grant', options, surplus);
    return (await this.order({ op: 'grant', ttl_ms: ttlMs }, options)).lease;
  }

  /** Ends a lease, and resolves with the new revision. Only the lease's owner or an operator may do so. */
  async revoke(lease: number, options: CallOptions = {}, ...surplus: []): Promise<number> {
    checkOptions('state.revoke', options, surplus);
    return (await this.order({ op: 'revoke', lease }, options)).revision;
  }

  /**
   * Waits for a lock and acquires it. The lock has its own lease, which this client renews. A waiter that loses its
   * lease, for example in an outage, queues again with a new one.
   *
   * @throws A {@link StateError} with the code `LOCK_TIMEOUT` after `waitMs`. By default it waits without limit.
   * @example
   * ```ts
   * const lock = await swarm.state.lock('deploy', { waitMs: 60_000 });
   * try {
   *   // The signal aborts if the lock is lost. The resource must reject lower fences.
   *   await deploy({ fence: lock.fence, signal: lock.signal });
   * } finally {
   *   await lock.release();
   * }
   * ```
   */
  async lock(name: string, options: LockOptions = {}, ...surplus: []): Promise<HeldLock> {
    checkOptions('state.lock', options, surplus);
    return this.take(name, 1, options);
  }

  /**
   * Acquires a lock as `lock` does, runs `work`, releases the lock, and resolves with the result of `work`. If the
   * client closes meanwhile, it aborts the lock's signal and waits for `work`.
   *
   * With `value`, it takes part in an election as `elect` does. With `permits`, it takes one permit as `semaphore` does.
   *
   * @throws The error of `work`, or a {@link StateError} with the code `LEASE_ENDED` if the signal aborted before `work`
   *   finished. If the lock was lost, another holder may have run at the same time.
   * @example
   * ```ts
   * await swarm.state.withLock('deploy', ({ fence, signal }) => deploy({ fence, signal }), { waitMs: 60_000 });
   * ```
   */
  async withLock<T>(
    name: string,
    work: (lock: Pick<HeldLock, 'name' | 'fence' | 'lease' | 'signal' | 'leftMs'>) => T | PromiseLike<T>,
    options: LockOptions & { readonly permits?: number | undefined } = {},
    ...surplus: []
  ): Promise<T> {
    checkOptions('state.withLock', options, surplus);
    if (typeof work !== 'function') throw invalid('work', 'must be a function: call withLock(name, work, options)');
    const lock = await this.take(name, options.permits ?? 1, options);
    try {
      const result = await this.running.run(this.closing.signal, () => work(lock));
      lock.signal.throwIfAborted();
      return result;
    } finally {
      // A failed release must not replace the outcome of `work`. The lease is no longer renewed, so it expires.
      await lock.release().catch(() => undefined);
    }
  }

  /**
   * Waits until this client wins the election `name`. It works like `lock`, and other clients can read `value` with
   * `holders`.
   */
  async elect(
    name: string,
    value: string,
    options: Omit<LockOptions, 'value'> = {},
    ...surplus: []
  ): Promise<HeldLock> {
    checkOptions('state.elect', options, surplus);
    return this.take(name, 1, { ...copyOptions('state.elect', options), value });
  }

  /**
   * Acquires one permit of a lock that up to `permits` callers can hold concurrently. All callers must pass the same
   * `permits`, or the call rejects with `CONFLICT`.
   */
  async semaphore(name: string, permits: number, options: LockOptions = {}, ...surplus: []): Promise<HeldLock> {
    checkOptions('state.semaphore', options, surplus);
    return this.take(name, permits, options);
  }

  /**
   * Tries once to acquire a lock with a lease that `grant` created, so that the lock stays held after this client
   * closes. Resolves with the fence, or with null if another lease holds the lock. Repeating a successful call returns
   * the same fence.
   */
  async acquire(
    name: string,
    lease: number,
    options: CallOptions & Pick<LockOptions, 'value'> = {},
    ...surplus: []
  ): Promise<number | null> {
    checkOptions('state.acquire', options, surplus);
    const { fence } = await this.order({ op: 'acquire', name, lease, value: options.value, queue: false }, options);
    if (fence !== null) this.leases.markHolder(lease);
    return fence;
  }

  /** Reads the holders and waiters of a lock. The read is linearizable. */
  async holders(name: string, options: CallOptions = {}, ...surplus: []): Promise<LockState> {
    checkOptions('state.holders', options, surplus);
    return (await this.order({ op: 'get_lock', name }, options)).lock;
  }

  /**
   * Changes the given limits of the shared state, and resolves with all current limits. The client needs an operator
   * key. Rejects with a TypeError if the client has no genesis.
   */
  async setLimits(
    limits: Partial<Limits>,
    options: CallOptions = {},
    ...surplus: []
  ): Promise<{ readonly revision: number; readonly limits: Limits }> {
    checkOptions('state.setLimits', options, surplus);
    checkObject('limits', limits);
    return this.order({ ...limits, op: 'set_limits' }, options);
  }

  /**
   * Allows only the client ids in `writers` to write keys with this prefix. Pass null to remove the restriction.
   * Requires an operator key and a genesis.
   *
   * A restricted client can read these keys only if it is in `writers` or `readers`. Other clients read everything.
   * If you omit `readers`, the namespace keeps its readers.
   */
  async setNamespace(
    prefix: string,
    writers: readonly string[] | null,
    options: CallOptions & { readonly readers?: readonly string[] | undefined } = {},
    ...surplus: []
  ): Promise<{ readonly revision: number }> {
    checkOptions('state.setNamespace', options, surplus);
    return this.order({ op: 'set_namespace', prefix, writers, readers: options.readers }, options);
  }

  /** Ends all watches, leases and locks, as `SwarmClient.close` describes. That method calls this for you. */
  close(...surplus: []): Promise<void> {
    checkSurplus('state.close', surplus);
    this.closing.abort(new SwarmError('the client is closed'));
    return this.leases.close();
  }

  private async take(name: string, permits: number, options: LockOptions): Promise<HeldLock> {
    this.closing.signal.throwIfAborted();
    return this.locks.take(name, permits, options);
  }

  private order<Op extends StateOperationName>(
    request: { readonly op: Op } & Readonly<Record<string, unknown>>,
    options: CallOptions,
  ): Promise<Outcome<Op>> {
    return order(this.channel, request, options);
  }

  private async latest<Op extends 'get' | 'list'>(
    request: { readonly op: Op } & Readonly<Record<string, unknown>>,
    options: GetOptions,
  ): Promise<Outcome<Op>> {
    const answer = await this.order(request, options);
    assertReached(options.atLeast ?? 0, answer.revision);
    return answer;
  }

  private async write(fields: object, options: PutOptions): Promise<number> {
    const { lease } = options;
    const id = (lease as Partial<HeldLease> | null | undefined)?.id ?? lease;
    return (await this.order({ op: 'put', ...fields, lease: id }, options)).revision;
  }

  /** Fetches the current revision immediately, because a generator's body does not run until its first `next`. */
  private now(options: CallOptions): Promise<number> {
    const revision = this.order({ op: 'tick' }, options).then((answer) => answer.revision);
    // Avoid an unhandled rejection. The iterator reports the failure.
    revision.catch(() => undefined);
    return revision;
  }

  private async fromAny<T extends { readonly revision: number }>(
    options: GetOptions,
    ask: (asking: LinkOptions) => Promise<T>,
  ): Promise<T> {
    const { atLeast = 0 } = options;
    try {
      return await new RevisionCheck(this.channel).withFailover(
        atLeast,
        { ...callLimitsOf(options, this.channel), race: UNVERIFIED },
        async (asking) => {
          const answer = await ask(asking);
          if (answer.revision >= atLeast) return answer;
          throw new UnreachableError(`a member has not reached revision ${atLeast}`);
        },
      );
    } catch (thrown) {
      throw asStateError(thrown);
    }
  }
}
