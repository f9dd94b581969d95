import { randomUUID } from 'node:crypto';
import { errorMessage, portableHash } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { checkOptions } from '../options/check-options';
import { StateError } from '../state/state-error';
import { ageMs, type Moment, now } from '../swarm/moment';
import { grantErrorOf, type TicketReceipt } from './ticket-receipt';
import { ActionMarkers } from './action-markers';
import { isConstraintViolation, isTransient, isValueTooLong, isWriteForbidden } from './database-errors';
import { resultOfEarlier } from './earlier-result';
import { CODES, DAMAGED, hasOutcome, requireResult, resultOfEnded, resultOfStored } from './ended-ticket';
import { checkNoGenerator, completed } from './lazy-results';
import { checkStoredResult, done, failed, noEffect, withoutResult } from './outcomes';
import { isOwnFailure } from './own-failures';
import { type EndRecord, StoreAccess, storeFailed, type StoreWaitOptions } from './store-access';
import { StoreUpkeep } from './store-upkeep';
import { argumentsText, actionDigest } from './action-digest';
import type { SwarmTickets } from './swarm-tickets';
import { endOf } from './ticket-end';
import { type TicketId, ticketIdOf } from './ticket-id';
import { EffectError, KEY_TAKEN, type Marker, type StoredOutcome, type TicketStore } from './ticket-store';
import type { StoredResultOptions, TicketedResult, TicketEnd, TicketStart } from './types';

/**
 * The options of {@link withTicket}. The executor computes resource and cost from the arguments, instead of trusting
 * the requester.
 */
export interface WithTicketOptions<Arguments, Transaction, Result = unknown> extends StoredResultOptions<Result> {
  /** The kind of tickets that the function accepts, such as `pay`. */
  readonly kind: string;
  /** Records which tickets have run: `fileStore`, `sqliteStore`, `postgresStore` or `transactionStore`. */
  readonly store: TicketStore<Transaction>;
  /** The ticket's resource, or a function that computes it from the arguments. Default: an empty string. */
  readonly resource?: string | ((args: Arguments) => string);
  /**
   * Computes the cost from the arguments. A ticket with a lower `cost_max` does not start. Default: the ticket's
   * `cost_max`.
   */
  readonly cost?: (args: Arguments) => number;
  /** How far this machine's clock may be behind, in milliseconds. Default: 250. */
  readonly clockErrorMs?: number;
  /** If true, a new ticket may run although the store has run its kind and key before. Default: false. */
  readonly reuse?: boolean | undefined;
}

/** The second argument of an effect, the function that {@link withTicket} wraps. */
export interface EffectContext<Transaction> {
  /** The started ticket. */
  readonly ticket: Ticket;
  /** The started ticket with the members' signatures. A resource can verify it with `verifyGrant`. */
  readonly receipt: TicketReceipt;
  /** The store's open transaction, through which the effect must write. Undefined if the store has none. */
  readonly transaction: Transaction;
  /**
   * Reports the action's actual cost, an integer from 0 to the ticket's `cost_max`. A fraction is rounded up, and any
   * other invalid value is charged as `cost_max`. In either case, the call's result contains a `warning`. A ticket
   * with `cost_from` is always charged in full.
   */
  readonly charge: (cost: number) => void;
}

/**
 * The function that {@link withTicket} returns. It runs the effect under a ticket, or returns the result of the earlier
 * run. Pass `salt` if the ticket was requested with one.
 */
export type TicketedCall<Arguments, Result> = (
  ticket: TicketId | Pick<Ticket, 'id'>,
  args: Arguments,
  options?: StoreWaitOptions & { readonly salt?: string | undefined },
) => Promise<TicketedResult<Result>>;

type Effect<Arguments, Result, Transaction> = (
  args: Arguments,
  context: EffectContext<Transaction>,
) => Result | Promise<Result>;

/**
 * The reason that the ticket records if the effect throws. A fixed text is used because the reason is public, and the
 * exception's message could contain a secret.
 */
const THREW = 'the effect threw an error';
const SETTLED = 'the ticket was settled before its effect began';
const LEFT_TRANSACTION = 'the effect ended its transaction itself';
/**
 * The maximum number of attempts if the transaction fails with an unrecognized error after the effect has returned. The
 * commit may have succeeded with only its acknowledgement lost. In that case, the next attempt finds the stored
 * outcome.
 */
const UNKNOWN_FAILURES_MAX = 3;

/** The option with which the approval loop's executors have their store pruned. */
export const PRUNES = Symbol('prunes');

/** One call of a `withTicket` function. */
class Attempt<Arguments, Result, Transaction> {
  private hasRun = false;
  /** True if the effect has run in the latest transaction. */
  private hasJustRun = false;
  /** The last run of the effect in this call, if it produced an outcome that was passed to the store. */
  private own: { readonly ended: StoredOutcome; readonly value?: Result } | undefined;
  /** The error that the last run of the effect in this call threw. */
  private threw: { readonly error: unknown } | undefined;
  /** The error with which the store rejected the result as too long. */
  private tooLong: unknown;
  private unknownFailures = 0;
  /** The marker that this call's ticket claims before its effect. */
  private marker: Marker | undefined;
  private readonly markers: ActionMarkers<Transaction>;
  private readonly upkeep: StoreUpkeep<Transaction>;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly config: WithTicketOptions<Arguments, Transaction, Result>,
    private readonly start: TicketStart & { readonly arguments: Arguments },
    private readonly access: StoreAccess<Transaction>,
  ) {
    this.markers = new ActionMarkers(tickets, access, config.reuse === true);
    this.upkeep = new StoreUpkeep(tickets, access, PRUNES in config);
  }

  /** `key` is the ticket's key, or empty if the caller has passed only an id. */
  async run(id: number, key: string, effect: Effect<Arguments, Result, Transaction>): Promise<TicketedResult<Result>> {
    const { tickets, start, access } = this;
    await access.check();
    const askedAt = now();
    let ticket: Ticket;
    try {
      ticket = await tickets.start(id, start, access.options);
    } catch (thrown) {
      const isPast = thrown instanceof StateError && thrown.code !== 'ARGUMENTS_DIFFER';
      const own = isPast ? thrown.ticket : undefined;
      // Members return a partial ticket only if it has run this call's action.
      if (own?.partial !== undefined) return this.repeatPartial({ ...own, key });
      if (own === undefined || own.executor !== tickets.id) throw thrown;
      // Check that the ticket is for this call's action. Members may have rejected the start for another reason, before
      // they compared the arguments.
      if (own.kind !== start.kind || own.digest !== actionDigest(start)) throw thrown;
      if (hasOutcome(own)) return this.repeat(own);
      if (own.store !== start.store) throw thrown;
      // The ticket was started earlier with this store, but members no longer allow it to run. Store the outcome
      // `no_effect`, so that the effect can never run later. If the store already has a record of the ticket, that
      // record is kept.
      return this.report(own, await this.keep(own, noEffect((thrown as StateError).message)));
    }
    const receipt = await tickets.receipt(ticket, access.options);
    const { marker, earlier } = await this.markers.claim(ticket);
    if (earlier !== undefined) return this.report(ticket, await this.keep(ticket, KEY_TAKEN));
    this.marker = marker;
    const work = (transaction: Transaction): Promise<StoredOutcome> => this.act(effect, receipt, transaction, askedAt);
    const stored = await access
      .once(ticket, work, (thrown) => this.shouldRetry(thrown), marker)
      .catch((thrown: unknown) => this.recover(ticket, thrown));
    // A user's own store may change the record that this call has just passed to it.
    return this.report(ticket, stored === 'damaged' && this.hasJustRun ? (this.own?.ended ?? stored) : stored);
  }

  /** Handles a ticket whose outcome the swarm already has. */
  private async repeat(ticket: Ticket): Promise<TicketedResult<Result>> {
    const isReadable = ticket.store === this.start.store && (await this.access.inspect(ticket)) !== 'running';
    // If the store has no record, write one, so that a stalled call cannot run the effect of a settled ticket.
    const record = isReadable ? await this.keep(ticket, noEffect(SETTLED)) : undefined;
    const earlier = ticket.reason === KEY_TAKEN.reason ? await this.earlierResult(ticket) : undefined;
    if (earlier !== undefined) return earlier;
    await this.upkeep.afterRepeat(ticket);
    return { ...resultOfEnded(ticket, record), ticket, repeated: true } as TicketedResult<Result>;
  }

  /** The swarm has no digest of the result, so only the record's check verifies it, and that covers the key. */
  private async repeatPartial(ticket: Ticket): Promise<TicketedResult<Result>> {
    const record = ticket.key === '' ? undefined : await this.access.inspect(ticket);
    const checked = typeof record === 'object' && record.check === undefined ? undefined : record;
    return { ...resultOfEnded(ticket, checked), ticket, repeated: true } as TicketedResult<Result>;
  }

  /** Returns the outcome of the run because of which the store has refused a ticket. */
  private async earlierResult(ticket: Ticket): Promise<TicketedResult<Result> | undefined> {
    const earlier = await this.markers.lastRun(ticket);
    return earlier && (resultOfEarlier(earlier, earlier.isOwn) as TicketedResult<Result>);
  }

  /**
   * Checks that the ticket is still valid, and runs the effect. This happens inside the store's `once`, after any wait
   * for locks, so the ticket cannot expire during such a wait unnoticed.
   */
  private async act(
    effect: Effect<Arguments, Result, Transaction>,
    receipt: TicketReceipt,
    transaction: Transaction,
    askedAt: Moment,
  ): Promise<StoredOutcome> {
    const { tickets, config, start } = this;
    const { ticket } = receipt;
    // Estimate the current time in two ways and use the later one: the local clock, and the ticket's start time plus
    // the elapsed time. The receipt then expires on time even if the local clock is slow.
    const nowMs = Math.max(Date.now(), (ticket.started_at ?? 0) + ageMs(askedAt));
    const action = { ...start, executor: tickets.id ?? '', nowMs, clockErrorMs: config.clockErrorMs };
    const reason = grantErrorOf(ticket, action, { hash: portableHash });
    if (reason !== undefined) return noEffect(reason);
    let cost: unknown = start.cost ?? ticket.cost_max;
    const charge = (amount: number): void => void (cost = amount);
    this.hasRun = true;
    this.hasJustRun = true;
    this.own = undefined;
    this.threw = undefined;
    try {
      // Each run gets its own copy: a run that was rolled back may have changed its arguments.
      const args = JSON.parse(JSON.stringify(start.arguments)) as Arguments;
      const value = await completed(await effect(args, { ticket, receipt, transaction, charge }));
      checkNoGenerator(value);
      const outcome = await done(value, cost, ticket, config);
      const stored = { ...outcome, ...(config.store.rollsBack && { run: randomUUID() }) };
      this.own = { value, ended: this.tooLong === undefined ? stored : withoutResult(stored, this.tooLong) };
    } catch (thrown) {
      this.threw = { error: thrown };
      if (config.store.rollsBack || !(thrown instanceof EffectError)) throw thrown;
      this.own = { ended: this.endAfter(thrown, ticket) };
    }
    return this.own.ended;
  }

  /** Returns whether to retry a transaction that failed with `thrown`. */
  private shouldRetry(thrown: unknown): boolean {
    const { threw, own, hasJustRun } = this;
    this.hasJustRun = false;
    if (!this.config.store.rollsBack) return !this.hasRun && isTransient(thrown);
    if (threw !== undefined) {
      if (threw.error instanceof EffectError || !isOwnFailure(threw.error)) return false;
      this.threw = undefined;
      return true;
    }
    // If a write is forbidden only after the effect, the effect has made the transaction read-only.
    if (hasJustRun && isWriteForbidden(thrown)) return false;
    if (isTransient(thrown)) return true;
    if (own === undefined || isConstraintViolation(thrown)) return false;
    if (isValueTooLong(thrown)) this.tooLong = thrown;
    return ++this.unknownFailures < UNKNOWN_FAILURES_MAX;
  }

  /**
   * Determines the ticket's outcome after the store's `once` failed and will not be retried. Rejects if no outcome can
   * be recorded; the ticket then stays open, and a later call can finish it.
   */
  private async recover(ticket: Ticket, thrown: unknown): Promise<EndRecord> {
    const { own } = this;
    if (!this.hasRun || this.access.hasStoppedWaiting) throw thrown;
    if (!this.config.store.rollsBack) return own === undefined ? 'begun' : withoutResult(own.ended, thrown);
    if (this.threw === undefined && !isConstraintViolation(thrown)) throw storeFailed(ticket.id, thrown, ticket);
    this.threw ??= { error: thrown };
    return this.keep(ticket, this.endAfter(this.threw.error, ticket));
  }

  private endAfter(thrown: unknown, ticket: Ticket): StoredOutcome {
    if (!(thrown instanceof EffectError)) return noEffect(`${THREW}, and was rolled back`);
    if (thrown.outcome === 'no_effect') return noEffect(thrown.message);
    return failed(thrown.message, thrown.cost ?? this.start.cost ?? ticket.cost_max, ticket);
  }

  /** Stores the outcome, unless the store already has a record of the ticket. */
  private keep(ticket: Ticket, stored: StoredOutcome): Promise<EndRecord> {
    // A rollback has removed the marker, which an action that has failed needs.
    const marker = stored.outcome === 'failed' ? this.marker : undefined;
    return this.access.once(ticket, () => Promise.resolve(stored), isTransient, marker);
  }

  private async report(known: Ticket, stored: EndRecord): Promise<TicketedResult<Result>> {
    if (typeof stored === 'string') return this.reportUnknown(known, stored);
    // If this call's transaction was rolled back, the stored outcome may come from another call. Compare the `run` ids
    // to find out. A custom store may not keep `run`, in which case compare the results.
    const { run, result } = this.own?.ended ?? {};
    const isOwn = stored.run === undefined ? stored.result === result : stored.run === run;
    const own = isOwn || !this.config.store.rollsBack ? this.own : undefined;
    const value = own === undefined ? (JSON.parse(stored.result ?? 'null') as Result) : (own.value as Result);
    const ticket = await this.finish(known, stored, value);
    // Only a run of this call proves that the marker is the ticket's. A rollback may have removed it again.
    const isClaimed = this.hasRun && !this.config.store.rollsBack;
    await this.upkeep.afterReport(ticket, stored, isClaimed ? this.marker : undefined);
    const earlier = stored.reason === KEY_TAKEN.reason ? await this.earlierResult(ticket) : undefined;
    if (earlier !== undefined) return earlier;
    if (stored.outcome !== 'done')
      throw new StateError(CODES[stored.outcome], `ticket ${known.id} is ${stored.outcome}: ${stored.reason ?? ''}`, {
        ticket,
        cause: this.threw?.error,
        result: value ?? undefined,
      });
    if (own === undefined) return { ...resultOfStored(stored), ticket, repeated: true } as TicketedResult<Result>;
    const warning = stored.reason ? { warning: stored.reason } : {};
    if (stored.reason) process.emitWarning(`ticket ${known.id}: ${stored.reason}`, 'ConcordatWarning');
    return { result: value, ticket, repeated: false, ...warning };
  }

  /** Handles an effect that began and is no longer running, but has no usable outcome in the store. */
  private async reportUnknown(known: Ticket, record: 'begun' | 'damaged'): Promise<TicketedResult<Result>> {
    const { id } = known;
    if (!this.hasRun && record === 'begun')
      throw new StateError('UNSURE', `the effect of ticket ${id} has begun, but this store has no outcome for it`, {
        ticket: known,
      });
    const why = record === 'damaged' ? DAMAGED : this.threw === undefined ? LEFT_TRANSACTION : THREW;
    const ticket = await this.finish(known, { outcome: 'unsure', reason: why });
    const cause = this.threw?.error;
    throw new StateError('UNSURE', `${why}: inspect the resource, then settle ticket ${id}`, { ticket, cause });
  }

  private async finish(known: Ticket, end: TicketEnd, result?: Result): Promise<Ticket> {
    try {
      // Do not pass the caller's signal: the outcome must be reported even if the caller has aborted.
      return await this.tickets.finish(known.id, endOf(end), { timeoutMs: this.access.options.timeoutMs });
    } catch (thrown) {
      const why = errorMessage(thrown);
      const now = thrown instanceof StateError ? await this.ticketAfter(thrown, known) : undefined;
      // A settlement or an earlier report has recorded the same outcome.
      if (now?.state === end.outcome) return now;
      const message = `ticket ${known.id} is ${end.outcome} in the store, but the swarm has not recorded that: ${why}`;
      throw new StateError('UNREPORTED', message, { ticket: now ?? known, cause: thrown, result });
    }
  }

  /** Returns the ticket's state after a refusal. If the ticket has shrunk meanwhile, only its key finds it. */
  private async ticketAfter(refusal: StateError, known: Ticket): Promise<Ticket | undefined> {
    if (refusal.code !== 'UNKNOWN_TICKET') return refusal.ticket;
    const { timeoutMs } = this.access.options;
    const shrunk = await this.tickets.find(known.kind, known.key, { timeoutMs }).catch(() => null);
    return shrunk?.id === known.id ? { ...known, state: shrunk.state } : undefined;
  }
}

/**
 * Wraps a function, the effect, so that it runs only with a granted ticket, only with the approved arguments, and at
 * most once per ticket (docs/tickets.md). The client needs a genesis, and a key that the policy lists as an executor.
 *
 * You can safely repeat a call after any failure. A call rejects with a {@link StateError}, whose code is that of a
 * rejected `tickets.start` or one of these:
 *
 * - `NO_EFFECT`: the action did not happen.
 * - `FAILED`: the effect reported a failure with an {@link EffectError}.
 * - `RESULT_UNAVAILABLE`: the action is done, but the store lacks its result or could not keep it unchanged.
 * - `UNSURE`: the effect began, but its outcome is unknown. Inspect the resource and settle the ticket.
 * - `UNREPORTED`: the store has the outcome, but the swarm does not. Call again.
 * - `STILL_RUNNING`: another call is running the effect. Call again.
 * - `STORE_FAILED`: the store failed, and the ticket stays open. Call again.
 *
 * @example
 * ```ts
 * const pay = withTicket(
 *   executor,
 *   { kind: 'pay', store: await fileStore('paid'), cost: (payment: Payment) => payment.cents },
 *   (payment) => bank.transfer(payment),
 * );
 * const { result, repeated } = await pay(ticket, { invoice: 17, cents: 1999 });
 * ```
 */
export function withTicket<Arguments, Result, Transaction = undefined>(
  { tickets }: { readonly tickets: SwarmTickets },
  config: WithTicketOptions<Arguments, Transaction, Result>,
  effect: Effect<Arguments, Result, Transaction>,
  ...surplus: []
): TicketedCall<Arguments, Result> {
  checkOptions('withTicket', config, surplus);
  const call = ticketedCall(tickets, config, effect);
  const { running, closed } = tickets.loopParts;
  return async (ticket, args, options, ...surplus: []) => {
    checkOptions('a function of withTicket', options, surplus);
    return requireResult(await running.run(closed, () => call(ticket, args, options)));
  };
}

/** Like `withTicket`, but it reports an unavailable result, and the caller must make `close` wait for each call. */
export function ticketedCall<Arguments, Result, Transaction = undefined>(
  tickets: SwarmTickets,
  config: WithTicketOptions<Arguments, Transaction, Result>,
  effect: Effect<Arguments, Result, Transaction>,
): TicketedCall<Arguments, Result> {
  if (tickets.id === undefined) throw new TypeError('an executor needs the genesis of the swarm, and its own key');
  checkStoredResult(config);
  return async (ticket, args, options = {}) => {
    // Copy the arguments, so that the effect gets exactly the value that was checked against the ticket, even if the
    // caller later modifies the original.
    const copy = JSON.parse(argumentsText(args)) as Arguments;
    const { kind, store, resource } = config;
    const cost = config.cost?.(copy);
    if (config.cost !== undefined && cost === undefined)
      throw new StateError('INVALID_FIELD', 'cost: must be an integer');
    const action = { kind, resource: typeof resource === 'function' ? resource(copy) : resource, arguments: copy };
    const start = { ...action, salt: options.salt, store: store.id, cost };
    const id = ticketIdOf(typeof ticket === 'object' ? ticket.id : ticket);
    const access = new StoreAccess(store, tickets.originId ?? '', id, options);
    const { key = '' } = Object(ticket) as Partial<Ticket>;
    return new Attempt<Arguments, Result, Transaction>(tickets, config, start, access).run(id, key, effect);
  };
}
