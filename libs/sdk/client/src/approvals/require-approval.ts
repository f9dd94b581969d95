import { isGeneratorFunction } from 'node:util/types';
import type { Ticket } from '@concordat/shared-state';
import { hasCode, invalid } from '../state/state-error';
import { underAny } from '../swarm/waiting';
import { fileStore } from '../tickets/file-store';
import { actionDigest, argumentsText } from '../tickets/swarm-tickets';
import type { AwaitApprovalOptions, TicketRequest } from '../tickets/types';
import type { TicketedResult } from '../tickets/with-ticket';
import { checkOptions, type PerCall, type RequireApprovalOptions } from './approval-options';
import { type ApprovalSwarm, notify, withApprovalSwarm } from './approval-swarm';
import { withPolicyAdvice } from './local-setup';
import { checkSameCallee, isFirstWait } from './recent-calls';
import { runApproved } from './run-approved';

/** The function that {@link requireApproval} returns. */
export interface ProtectedFunction<Arguments extends unknown[], Result> {
  /** Waits for approval, runs the function at most once, and resolves with its result. */
  (...args: Arguments): Promise<Result>;
  /** Does the same, and also returns the ticket and whether the result is a stored one. */
  readonly run: (...args: Arguments) => Promise<TicketedResult<Result>>;
  /** Waits for approval and resolves with the ticket, but does not run the function. */
  readonly request: (...args: Arguments) => Promise<Ticket>;
  /** Returns the same function with other options, as in `pay.with({ waitMs: 0 })(payment)`. */
  readonly with: (options: RequireApprovalOptions<Arguments>) => ProtectedFunction<Arguments, Result>;
}

const isRecord = (value: unknown): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Returns the ticket request for a call, and a function that returns new copies of the call's arguments. The caller can
 * modify the originals during the wait, and the function must still receive what the approvers saw.
 */
function describeCall<Arguments extends unknown[]>(
  kind: string,
  options: RequireApprovalOptions<Arguments>,
  given: Arguments,
): { readonly request: TicketRequest; readonly copy: () => Arguments } {
  const args = [...given];
  while (args.length > 0 && args.at(-1) === undefined) args.pop();
  const isSingle = args.length === 1 && isRecord(args[0]);
  const text = argumentsText(isSingle ? args[0] : args);
  const copy = (): Arguments => JSON.parse(isSingle ? `[${text}]` : text) as Arguments;
  const valueOf = <T extends string | number>(
    name: string,
    option?: PerCall<Arguments, T | undefined>,
  ): T | undefined => {
    const value = typeof option === 'function' ? option(...copy()) : option;
    if (option === undefined || typeof value === (name === 'cost' ? 'number' : 'string')) return value;
    throw invalid(name, `must be a ${name === 'cost' ? 'number' : 'string'}, not ${typeof value}`);
  };
  const action = { kind, resource: valueOf('resource', options.resource), arguments: JSON.parse(text) as unknown };
  const request = {
    ...action,
    key: valueOf('key', options.key) ?? `call/${actionDigest(action)}`,
    costMax: valueOf('cost', options.cost),
    purpose: valueOf('purpose', options.purpose),
    again: options.again,
  };
  return { request, copy };
}

/** Runs `work` on the swarm that the options select. If a local swarm has no policy for the kind, creates it first. */
function onSwarm<T>(
  kind: string,
  options: AwaitApprovalOptions & Pick<RequireApprovalOptions<[]>, 'swarm'>,
  work: (swarm: ApprovalSwarm, waiting: AwaitApprovalOptions) => Promise<T>,
): Promise<T> {
  return withApprovalSwarm(options.swarm, (swarm) => {
    const announce = ({ id }: Ticket): void => {
      if (isFirstWait(swarm.tickets.swarmId, id))
        notify(`ticket ${id} (${kind}) is waiting for approval: ${swarm.howToVote(id)}`);
    };
    const { waitMs, timeoutMs, onWaiting = announce } = options;
    const attempt = (): Promise<T> =>
      underAny([options.signal, swarm.gone], (signal) => work(swarm, { waitMs, timeoutMs, signal, onWaiting }));
    return attempt()
      .catch(async (thrown: unknown) => {
        if (!hasCode(thrown, 'NO_POLICY') || swarm.ensurePolicy === undefined) throw thrown;
        await swarm.ensurePolicy(kind);
        return attempt();
      })
      .catch((thrown: unknown) => {
        throw withPolicyAdvice(thrown, kind, swarm.tickets.id ?? '');
      });
  });
}

/**
 * Wraps a function so that each call waits for approval, and then runs at most once with the approved arguments. The
 * arguments must be plain JSON. After a restart, the same call finds the same ticket.
 *
 * A call rejects with a `StateError`. The usual codes are `REJECTED`, `STILL_WAITING` after `waitMs`, and `UNSURE` if
 * the function threw an error or its process crashed. To report a known outcome, the function throws an `EffectError`.
 *
 * @throws A TypeError or RangeError for invalid options.
 * @example
 * ```ts
 * const pay = requireApproval((payment: Payment) => bank.transfer(payment), { kind: 'pay' });
 * await pay({ invoice: 17, amount: 1999 });
 * ```
 */
export function requireApproval<Arguments extends unknown[], Result>(
  fn: (...args: Arguments) => Result | PromiseLike<Result>,
  // The indexed type makes TypeScript infer the arguments from `fn` alone. `NoInfer` would need TypeScript 5.4.
  options: [RequireApprovalOptions<Arguments>][Arguments extends unknown ? 0 : never] = {},
): ProtectedFunction<Arguments, Result> {
  if (typeof fn !== 'function' || (isGeneratorFunction as (value: unknown) => boolean)(fn))
    throw new TypeError('the first argument must be a function that returns a value or a promise, and not a generator');
  const { kind = fn.name } = options;
  checkOptions(kind, options);
  const source = String(fn);

  async function run(receiver: unknown, args: Arguments): Promise<TicketedResult<Result>> {
    const { request, copy } = describeCall(kind, options, args);
    const effect = async (): Promise<Result> => fn.apply(receiver, copy());
    return onSwarm(kind, options, async ({ tickets, storeFolder }, waiting) => {
      checkSameCallee(tickets.swarmId, request, options, { source, receiver });
      const { store: given = storeFolder() } = options;
      const store = typeof given === 'string' ? await fileStore(given) : given;
      return runApproved(tickets, { request, store, effect }, waiting);
    });
  }

  async function call(this: unknown, ...args: Arguments): Promise<Result> {
    const { result, ticket, repeated, warning } = await run(this, args);
    if (repeated && warning) process.emitWarning(`ticket ${ticket.id}: ${warning}`, 'ConcordatWarning');
    if (repeated && options.key === undefined)
      notify(
        `${kind} has already run with these arguments (ticket ${ticket.id}), so this call returns the stored result: ` +
          'to run it again, pass a new value as the option `key`',
      );
    return result;
  }

  return Object.assign(Object.defineProperty(call, 'name', { value: fn.name }), {
    run: (...args: Arguments) => run(undefined, args),
    async request(...args: Arguments): Promise<Ticket> {
      const { request } = describeCall(kind, options, args);
      return onSwarm(kind, options, ({ tickets }, waiting) => {
        checkSameCallee(tickets.swarmId, request, options, { source, receiver: undefined });
        return tickets.awaitApproval(request, waiting);
      });
    },
    with(changed: RequireApprovalOptions<Arguments>): ProtectedFunction<Arguments, Result> {
      const defined = Object.entries(changed).filter(([, value]) => value !== undefined);
      return requireApproval(fn, { ...options, ...Object.fromEntries(defined) });
    },
  });
}
