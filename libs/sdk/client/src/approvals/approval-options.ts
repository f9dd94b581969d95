import { endOfWait } from '../actions/approval-loop';
import { checkOptions } from '../options/check-options';
import { checkStoredResult } from '../tickets/outcomes';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketStore } from '../tickets/ticket-store';
import type { AwaitApprovalOptions, StoredResultOptions } from '../tickets/types';

/** A value, or a function that computes it from the arguments of a call. */
export type PerCall<Arguments extends unknown[], Value> = Value | ((...args: Arguments) => Value);

/** The options of `requireApproval`. */
export interface RequireApprovalOptions<Arguments extends unknown[], Result = unknown>
  extends AwaitApprovalOptions, StoredResultOptions<Result> {
  /**
   * The kind of ticket, which selects the policy. Each function needs its own kind. Default: the function's name. Its
   * tickets are then bound to its source text, and another version of the function cannot use them.
   */
  readonly kind?: string | undefined;
  /**
   * The idempotency key, such as `invoice-17`. The function runs at most once per key. A call needs `key` or
   * `repeat`.
   */
  readonly key?: PerCall<Arguments, string> | undefined;
  /**
   * If true, each call is a new action with its own approval, so that "on", "off", "on" ends with "on". It excludes
   * `key`. If false, all calls with equal arguments are one action, and later ones return the stored result.
   */
  readonly repeat?: boolean | undefined;
  /** If true, the function may run again for a key that the swarm has forgotten. By default, the store refuses that. */
  readonly reuse?: boolean | undefined;
  /** The integer to charge, such as cents. A budget requires it, unless the policy has `cost_from`. */
  readonly cost?: PerCall<Arguments, number> | undefined;
  /** The object that the action affects, such as an account. */
  readonly resource?: PerCall<Arguments, string> | undefined;
  /** An explanation for the approvers. */
  readonly purpose?: PerCall<Arguments, string> | undefined;
  /** The id of a rejected ticket. An identical call then goes to the approvers again. */
  readonly again?: number | undefined;
  /**
   * The name or path of a context. Default: CONCORDAT_CONTEXT, or else the swarm that `concordat up` runs in the working
   * directory. On a local swarm, a key and a policy are created if necessary.
   */
  readonly context?: string | undefined;
  /** In place of `context`: a client with a genesis and a permanent key, or the directory of a local swarm. */
  readonly swarm?: { readonly tickets: SwarmTickets } | string | undefined;
  /**
   * The directory, `fileStore` or `postgresStore` that records the runs and their results. Default: a directory in the
   * local swarm's directory, or else `~/.local/state/concordat/tickets`.
   */
  readonly store?: TicketStore<unknown> | string | undefined;
}

/** Throws a TypeError or RangeError for unusable options. A misspelt `key` or `cost` would remove a protection. */
export function checkApprovalOptions<Arguments extends unknown[]>(
  kind: string,
  options: RequireApprovalOptions<Arguments, never>,
): void {
  checkOptions('requireApproval', options);
  if (!/^[\w.:-]{1,64}$/.test(kind))
    throw new TypeError(
      `kind: must be 1 to 64 letters, digits or _ . : -, not ${JSON.stringify(kind)}; pass an option such as { kind: 'pay' }`,
    );
  if (!['boolean', 'undefined'].includes(typeof options.repeat)) throw new TypeError('repeat: must be true or false');
  if (!['boolean', 'undefined'].includes(typeof options.reuse)) throw new TypeError('reuse: must be true or false');
  if (options.repeat === true && options.key !== undefined)
    throw new TypeError('repeat: makes each call a new action, so it cannot be combined with `key`');
  endOfWait(options.waitMs);
  checkStoredResult(options);
  if (options.context !== undefined && options.swarm !== undefined)
    throw new TypeError('context: pass either `context` or `swarm`, not both');
  const { swarm, store } = options as {
    swarm?: { tickets?: SwarmTickets } | null;
    store?: Partial<TicketStore> | null;
  };
  if (typeof swarm === 'object' && swarm?.tickets?.id === undefined)
    throw new TypeError('swarm: must be a directory, or the result of `await connect({ servers, genesis, keyFile })`');
  if (typeof store === 'object' && (store?.withoutTransaction ?? store)?.rollsBack !== false)
    throw new TypeError(
      'store: must be a directory, `await fileStore(directory)` or `await postgresStore(pool)`. Another database ' +
        'store would run the function again after a rollback: use it with `tickets.awaitApproval` and `withTicket`',
    );
}
