import { endOfWait } from '../tickets/await-approval';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketStore } from '../tickets/ticket-store';
import type { AwaitApprovalOptions } from '../tickets/types';

/** A value, or a function that computes it from the arguments of a call. */
export type PerCall<Arguments extends unknown[], Value> = Value | ((...args: Arguments) => Value);

/** The options of `requireApproval`. */
export interface RequireApprovalOptions<Arguments extends unknown[]> extends AwaitApprovalOptions {
  /** The kind of ticket, which selects the policy. Each function needs its own kind. Default: the function's name. */
  readonly kind?: string | undefined;
  /**
   * The idempotency key, such as `invoice-17`. The function runs at most once per key. Default: a digest of the
   * arguments, so that an identical call returns the stored result.
   */
  readonly key?: PerCall<Arguments, string> | undefined;
  /** The amount to charge to the policy's budget, as an integer: count money in cents. Default: 0. */
  readonly cost?: PerCall<Arguments, number> | undefined;
  /** The object that the action affects, such as an account. */
  readonly resource?: PerCall<Arguments, string> | undefined;
  /** An explanation for the approvers. */
  readonly purpose?: PerCall<Arguments, string> | undefined;
  /** The id of a rejected ticket. An identical call then goes to the approvers again. */
  readonly again?: number | undefined;
  /**
   * A client with a genesis and a permanent key, or the directory of a local swarm. Default: the swarm that
   * `concordat up` runs in the working directory. On a local swarm, a key and a policy are created if necessary.
   */
  readonly swarm?: { readonly tickets: SwarmTickets } | string | undefined;
  /**
   * The directory or `fileStore` that records the runs and their results. Default: a directory in the local swarm's
   * directory, or with a client `~/.local/state/concordat/tickets`.
   */
  readonly store?: TicketStore | string | undefined;
}

const NAMES: readonly string[] = [
  ...['kind', 'key', 'cost', 'resource', 'purpose', 'again'],
  ...['swarm', 'store', 'waitMs', 'timeoutMs', 'signal', 'onWaiting'],
];

/** Throws a TypeError or RangeError for unusable options. A misspelt `key` or `cost` would remove a protection. */
export function checkOptions<Arguments extends unknown[]>(
  kind: string,
  options: RequireApprovalOptions<Arguments>,
): void {
  const unknown = Object.keys(options).find((name) => !NAMES.includes(name));
  if (unknown !== undefined) throw new TypeError(`${unknown}: unknown option; the options are ${NAMES.join(', ')}`);
  if (!/^[\w.:-]{1,64}$/.test(kind))
    throw new TypeError(
      `kind: must be 1 to 64 letters, digits or _ . : -, not ${JSON.stringify(kind)}; pass an option such as { kind: 'pay' }`,
    );
  endOfWait(options.waitMs);
  const { swarm, store } = options as {
    swarm?: { tickets?: SwarmTickets } | null;
    store?: Partial<TicketStore> | null;
  };
  if (typeof swarm === 'object' && swarm?.tickets?.id === undefined)
    throw new TypeError('swarm: must be a directory, or the result of `await connect({ servers, genesis, keyFile })`');
  if (typeof store === 'object' && store?.rollsBack !== false)
    throw new TypeError(
      'store: must be a directory or the result of `await fileStore(directory)`. A database store would run the ' +
        'function again after a rollback: use it with `tickets.awaitApproval` and `withTicket`',
    );
}
