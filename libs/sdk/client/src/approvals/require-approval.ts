import { isGeneratorFunction } from 'node:util/types';
import type { Ticket } from '@concordat/shared-state';
import type { ActionCall, ActionOptions, Caller } from '../actions/action-call';
import { insideTicket } from '../actions/earlier-runs';
import { approveAction, runAction } from '../actions/run-action';
import { storeExecutor } from '../actions/store-executor';
import { checkSurplus } from '../options/check-options';
import { underAny } from '../swarm/waiting';
import { requireResult } from '../tickets/ended-ticket';
import { fileStore } from '../tickets/file-store';
import { completed } from '../tickets/lazy-results';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketStore } from '../tickets/ticket-store';
import type { TicketedResult } from '../tickets/types';
import { ADAPTER_INTERNALS } from './adapter-internals';
import { checkApprovalOptions, type RequireApprovalOptions } from './approval-options';
import { type ApprovalSwarm, withApprovalSwarm } from './approval-swarm';
import { MOVE_STATE, writableStore } from './default-files';
import { describeCall } from './describe-call';
import { callingFile, functionCaller, isMinified } from './function-identity';
import { checkSameCallee, notifyOnce } from './recent-calls';

/** The function that {@link requireApproval} returns. */
export interface ProtectedFunction<Arguments extends unknown[], Result> {
  /** Waits for approval, runs the function at most once, and resolves with its result. */
  (...args: Arguments): Promise<Result>;
  /** Does the same, and returns the ticket too. It reports a result that is unavailable, and does not throw for it. */
  readonly run: (...args: Arguments) => Promise<TicketedResult<Result>>;
  /** Waits for approval and resolves with the ticket, but does not run the function. */
  readonly request: (...args: Arguments) => Promise<Ticket>;
  /** Returns the same function with other options, as in `pay.with({ waitMs: 0 })(payment)`. */
  readonly with: (options: RequireApprovalOptions<Arguments, Result>) => ProtectedFunction<Arguments, Result>;
}

/** The option with which an adapter replaces the wrapper's own choice of what identifies a call. */
const IDENTITY = Symbol.for('concordat.identity');

type Options<Arguments extends unknown[], Result> = RequireApprovalOptions<Arguments, Result> & {
  readonly [IDENTITY]?: Partial<Omit<ActionCall, 'request'>>;
};

/** One call that is ready for the approval loop. */
interface PreparedCall<Arguments> {
  readonly tickets: SwarmTickets;
  readonly call: ActionCall;
  readonly copy: () => Arguments;
  readonly openStore: () => Promise<TicketStore>;
  readonly waiting: ActionOptions;
}

async function storeOf(given: TicketStore<unknown> | string | undefined, swarm: ApprovalSwarm): Promise<TicketStore> {
  if (given === undefined) {
    const isLocal = swarm.ensurePolicy !== undefined;
    return writableStore(swarm.storeFolder(), `set the option \`store\`${isLocal ? '' : `, or ${MOVE_STATE}`}`);
  }
  return typeof given === 'string' ? fileStore(given) : (given.withoutTransaction ?? (given as TicketStore));
}

function loopOptions(
  { tickets, howToVote, command, ensurePolicy }: ApprovalSwarm,
  { waitMs, timeoutMs, onWaiting }: Pick<ActionOptions, 'waitMs' | 'timeoutMs' | 'onWaiting'>,
): ActionOptions {
  const warn = (message: string): void => notifyOnce(tickets.swarmId, message);
  return {
    ...{ waitMs, timeoutMs, command, ensurePolicy },
    onWaiting:
      onWaiting ??
      (async (ticket) =>
        warn(`ticket ${ticket.id} (${ticket.kind}) is waiting for approval: ${await howToVote(ticket)}`)),
    onBlocked({ code, ticket, message }) {
      if (code !== 'STILL_RUNNING' || ticket === undefined) warn(`a call is waiting, and will try again: ${message}`);
      else warn(`a call of ${ticket.kind} is waiting for ticket ${ticket.id}, under which the same action has started`);
    },
  };
}

const noChoice = (kind: string): TypeError =>
  new TypeError(
    `${kind} needs the option \`key\` or \`repeat\`: set \`key\` to name the action, \`repeat: true\` to run each call, ` +
      'or `repeat: false` to run only the first of all calls with equal arguments',
  );

const minifiedKind = (kind: string): TypeError =>
  new TypeError(
    `the kind ${kind} is a function's name in a minified bundle. The next build may change it, and could then repeat ` +
      `actions that have already run: set the option \`kind\`. With { kind: '${kind}' }, earlier tickets still count`,
  );

function protect<Arguments extends unknown[], Result>(
  fn: (...args: Arguments) => Result | PromiseLike<Result>,
  options: Options<Arguments, Result>,
  identity: Caller | undefined,
): ProtectedFunction<Arguments, Result> {
  const { kind = fn.name } = options;
  checkApprovalOptions(kind, options);
  const source = String(fn);
  const caller = options.kind === undefined ? identity : undefined;

  async function prepare<T>(
    receiver: unknown,
    args: Arguments,
    work: (prepared: PreparedCall<Arguments>) => Promise<T>,
  ): Promise<T> {
    // `with` may still add these options to a function that lacks them.
    if (options.key === undefined && options.repeat === undefined) throw noChoice(kind);
    if (caller !== undefined && isMinified()) throw minifiedKind(kind);
    const { call: described, copy } = describeCall(kind, fn, options, args);
    const call = { ...described, caller, ...options[IDENTITY] };
    return withApprovalSwarm(options, (swarm) => {
      const { tickets } = swarm;
      checkSameCallee(tickets.swarmId, call.request, options, { source, receiver });
      const openStore = (): Promise<TicketStore> => storeOf(options.store ?? tickets.loopParts.store, swarm);
      return underAny([options.signal, swarm.gone], (signal) =>
        work({ tickets, call, copy, openStore, waiting: { ...loopOptions(swarm, options), signal } }),
      );
    });
  }

  const run = (receiver: unknown, args: Arguments): Promise<TicketedResult<Result>> =>
    prepare(receiver, args, async ({ tickets, call, copy, openStore, waiting }) => {
      const effect = (ticket: Ticket): Promise<Result> =>
        insideTicket(ticket, async () => completed(await fn.apply(receiver, copy())));
      const executor = storeExecutor(tickets, call.request, await openStore(), effect, options);
      return runAction(tickets, call, executor, waiting);
    });

  async function protectedFunction(this: unknown, ...args: Arguments): Promise<Result> {
    return requireResult(await run(this, args)).result;
  }

  return Object.assign(Object.defineProperty(protectedFunction, 'name', { value: fn.name }), {
    run: (...args: Arguments) => run(undefined, args),
    async request(...args: Arguments): Promise<Ticket> {
      if (options.repeat === true)
        throw new TypeError('request: with `repeat: true`, no later call could use the ticket; set `key` instead');
      return prepare(undefined, args, async ({ tickets, call, openStore, waiting }) =>
        // Another process may run the action, so this one needs no store.
        approveAction(tickets, call, waiting, await openStore().catch(() => undefined)),
      );
    },
    with(changed: RequireApprovalOptions<Arguments, Result>): ProtectedFunction<Arguments, Result> {
      const defined = Object.entries(changed).filter(([, value]) => value !== undefined);
      const replaced = (changed.key !== undefined || changed.repeat === true) && { key: undefined, repeat: undefined };
      const moved = (changed.context ?? changed.swarm) !== undefined && { context: undefined, swarm: undefined };
      return protect(fn, { ...options, ...replaced, ...moved, ...Object.fromEntries(defined) }, identity);
    },
  });
}

/**
 * Wraps a function so that each call waits for approval, and then runs at most once with the approved arguments. The
 * arguments must be plain JSON, or instances of classes that have only fields. After a restart, the same call finds the same ticket.
 *
 * A call needs the option `key` or `repeat`. It rejects with a `StateError`, such as `RESULT_UNAVAILABLE` for an action
 * that is done but whose result is not in the store. The usual codes are `REJECTED`, `STILL_WAITING` after `waitMs`, and `UNSURE` if
 * the function threw an error or its process crashed. To report a known outcome, the function throws an `EffectError`.
 *
 * @throws A TypeError or RangeError for invalid options.
 * @example
 * ```ts
 * const pay = requireApproval((payment: Payment) => bank.transfer(payment), {
 *   kind: 'pay',
 *   key: ({ invoice }) => `invoice-${invoice}`,
 *   cost: ({ cents }) => cents,
 * });
 * await pay({ invoice: 17, cents: 1999 });
 * ```
 */
export function requireApproval<Arguments extends unknown[], Result>(
  fn: (...args: Arguments) => Result | PromiseLike<Result>,
  // The indexed type makes TypeScript infer the arguments from `fn` alone. `NoInfer` would need TypeScript 5.4.
  options: [RequireApprovalOptions<Arguments, Result>][Arguments extends unknown ? 0 : never] = {},
  ...surplus: []
): ProtectedFunction<Arguments, Result> {
  checkSurplus('requireApproval', surplus);
  if (typeof fn !== 'function' || (isGeneratorFunction as (value: unknown) => boolean)(fn))
    throw new TypeError('the first argument must be a function that returns a value or a promise, and not a generator');
  if (options.kind !== undefined) return protect(fn, options, undefined);
  return protect(fn, options, functionCaller(fn.name, String(fn), callingFile(requireApproval), options.purpose));
}

Object.defineProperty(requireApproval, Symbol.for('concordat.internals'), { value: ADAPTER_INTERNALS });
