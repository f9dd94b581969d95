import {
  BOUNDS,
  type Change,
  type Changes,
  type Limits,
  type LockState,
  type StateOperationName,
} from '@concordat/shared-state';
import { SwarmError, UnreachableError } from '../swarm/errors';
import { call, type LinkOptions } from '../swarm/link';
import { type Channel, order, type Outcome, patienceOf } from './channel';
import { Leases } from './leases';
import { Locks } from './locks';
import { assertReached, RevisionGuard } from './reached';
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
  const level = read ?? (atLeast === undefined ? 'latest' : 'any');
  if (!levels.includes(level)) throw invalid('read', `must be one of ${levels.join(', ')}`);
  return level;
}

/**
 * Keys, leases and locks of a swarm (docs/state.md). Calls reject with a StateError where the state refuses them or a write's outcome is unknown, with
 * an UnprovenError where answers do not hold, and else as those of the SwarmClient do.
 */
export class SwarmState {
  private readonly closing = new AbortController();
  private readonly leases: Leases;
  private readonly locks: Locks;

  constructor(private readonly channel: Channel) {
    this.leases = new Leases(channel, this.closing.signal);
    this.locks = new Locks(channel, this.leases, this.closing.signal);
  }

  /** This client's id: `~<id>/` is its own prefix. Undefined without a genesis. */
  get id(): string | undefined {
    return this.channel.id;
  }

  /** A key, or that it is absent. Rejects with a TypeError for `proven` without a genesis. */
  async get(key: string, options: GetOptions = {}): Promise<KeyAnswer> {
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
    return new RevisionGuard(channel).around(atLeast, options, (patience) => prove(key, atLeast, patience));
  }

  /** One page of the keys below a prefix, in the order of their bytes. */
  async list(prefix: string, options: ListOptions = {}): Promise<ListAnswer> {
    const { after, limit = BOUNDS.keysAtOnce, keysOnly = false, atLeast = 0 } = options;
    const page = { prefix, ...(after !== undefined && { after }), limit, keys_only: keysOnly };
    if (levelOf(options, ['latest', 'any']) === 'latest') return this.latest({ op: 'list', ...page }, options);
    checkedRequest({ op: 'list', ...page });
    const question = { ...page, read: 'any', at_least: atLeast } as const;
    return this.fromAny(options, (asking) => call(this.channel.members.link, 'list_keys', question, asking));
  }

  /** Writes a key, and resolves with its revision. */
  put(key: string, value: string, options: PutOptions = {}): Promise<number> {
    return this.write({ key, value }, options);
  }

  /** Only if the key is absent; else CONFLICT, with what is there. */
  create(key: string, value: string, options: PutOptions = {}): Promise<number> {
    return this.write({ key, value, if_revision: 0 }, options);
  }

  /** Only if the key has that revision; else CONFLICT, with what is there. */
  async update(key: string, value: string, revision: number, options: PutOptions = {}): Promise<number> {
    // Without it this would be a put.
    checkRevision('revision', typeof revision === 'number' ? revision : NaN);
    return this.write({ key, value, if_revision: revision }, options);
  }

  /** `deleted` is 0 for a key that was absent. */
  delete(key: string, options: CallOptions & { readonly ifRevision?: number | undefined } = {}): Deleted {
    return this.order({ op: 'delete', key, if_revision: options.ifRevision }, options);
  }

  /** Deletes all keys below a prefix, 1,000 at each revision. `timeoutMs` is that of each step; where one fails, those before stand. */
  async deletePrefix(prefix: string, options: CallOptions = {}): Deleted {
    for (let deleted = 0; ;) {
      const step = await this.order({ op: 'delete_prefix', prefix }, options);
      deleted += step.deleted;
      if (!step.more) return { revision: step.revision, deleted };
    }
  }

  /** All of one branch at one revision, or nothing. */
  txn(transaction: Transaction, options: CallOptions = {}): Promise<TransactionAnswer> {
    return this.order({ ...transaction, op: 'txn' }, options);
  }

  /**
   * Every change below a prefix, once and in order, whichever members fail. Ends when `signal` aborts or the client closes. Rejects with COMPACTED when
   * the changes are gone, and with FUTURE_REVISION when the swarm has not reached `after`. Throws a StateError at once for a wrong option.
   */
  watch(prefix: string, options: WatchOptions = {}): AsyncGenerator<Change, void, void> {
    const { of = 'keys', signal } = options;
    checkedRequest({ op: 'list', prefix });
    checkRevision('after', options.after);
    if (!['keys', 'locks'].includes(of)) throw invalid('of', 'must be keys or locks');
    return changesAfter(this.channel, { of, prefix, after: options.after ?? this.now(options) }, [
      signal,
      this.closing.signal,
    ]);
  }

  /** One page of the changes of keys after a revision that the state has passed. Unlike a watch, it says up to which revision there are no others. */
  async changes(prefix: string, after: number, options: CallOptions = {}): Promise<Changes> {
    checkedRequest({ op: 'list', prefix });
    checkRevision('after', after);
    return pageAfter(this.channel, { of: 'keys', prefix, after }, patienceOf(options));
  }

  /** A lease that this client renews until it is revoked or lost. */
  async lease(ttlMs: number, options: CallOptions = {}): Promise<HeldLease> {
    this.closing.signal.throwIfAborted();
    return this.leases.grant(ttlMs, options);
  }

  /** Begins a lease that nobody renews, and that outlasts this client. Resolves with its id. */
  async grant(ttlMs: number, options: CallOptions = {}): Promise<number> {
    return (await this.order({ op: 'grant', ttl_ms: ttlMs }, options)).lease;
  }

  /** Ends a lease by its id: one of this key's, or with an operator's key any. Resolves with the revision. */
  async revoke(lease: number, options: CallOptions = {}): Promise<number> {
    return (await this.order({ op: 'revoke', lease }, options)).revision;
  }

  /** Waits for a lock. Rejects with LOCK_TIMEOUT after `waitMs`. A waiter that loses its lease, as in an outage, queues again with a new one. */
  lock(name: string, options: LockOptions = {}): Promise<HeldLock> {
    return this.semaphore(name, 1, options);
  }

  /** Waits until this client leads. Others see `value` in `holders`. */
  elect(name: string, value: string, options: Omit<LockOptions, 'value'> = {}): Promise<HeldLock> {
    return this.semaphore(name, 1, { ...options, value });
  }

  /** A lock that so many hold at one time. All of them name the same number, or get a CONFLICT. */
  async semaphore(name: string, permits: number, options: LockOptions = {}): Promise<HeldLock> {
    this.closing.signal.throwIfAborted();
    return this.locks.take(name, permits, options);
  }

  /** Takes a lock that is free with a lease of `grant`, so that it outlasts this client. Resolves with the fence, also when repeated; null where it is held. */
  async acquire(
    name: string,
    lease: number,
    options: CallOptions & Pick<LockOptions, 'value'> = {},
  ): Promise<number | null> {
    return (await this.order({ op: 'acquire', name, lease, value: options.value, queue: false }, options)).fence;
  }

  /** Who holds a lock and who waits; linearizable. */
  async holders(name: string, options: CallOptions = {}): Promise<LockState> {
    return (await this.order({ op: 'get_lock', name }, options)).lock;
  }

  /** Changes some limits, and resolves with all. It takes an operator's key; rejects with a TypeError without a genesis. */
  setLimits(
    limits: Partial<Limits>,
    options: CallOptions = {},
  ): Promise<{ readonly revision: number; readonly limits: Limits }> {
    return this.order({ ...limits, op: 'set_limits' }, options);
  }

  /** Only these client ids may write below the prefix; null opens it again. It takes what `setLimits` takes. */
  setNamespace(
    prefix: string,
    writers: readonly string[] | null,
    options: CallOptions = {},
  ): Promise<{ readonly revision: number }> {
    return this.order({ op: 'set_namespace', prefix, writers }, options);
  }

  /** Ends watches, and gives up leases and locks. `SwarmClient.close` does it. */
  close(): Promise<void> {
    this.closing.abort(new SwarmError('the client is closed'));
    return this.leases.close();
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

  /** Asked at once: a generator runs only from its first `next` on. */
  private now(options: CallOptions): Promise<number> {
    const revision = this.order({ op: 'tick' }, options).then((answer) => answer.revision);
    // Who iterates is told of a failure.
    revision.catch(() => undefined);
    return revision;
  }

  private async fromAny<T extends { readonly revision: number }>(
    options: GetOptions,
    ask: (asking: LinkOptions) => Promise<T>,
  ): Promise<T> {
    const { atLeast = 0 } = options;
    try {
      return await new RevisionGuard(this.channel).insist(atLeast, patienceOf(options), async (asking) => {
        const answer = await ask(asking);
        if (answer.revision >= atLeast) return answer;
        throw new UnreachableError(`a member has not reached revision ${atLeast}`);
      });
    } catch (thrown) {
      throw asStateError(thrown);
    }
  }
}
