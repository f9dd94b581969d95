import { RecentCache } from '@concordat/crypto';
import type { TicketRequest } from '../tickets/types';
import type { RequireApprovalOptions } from './approval-options';
import { notify } from './approval-swarm';

const ENTRIES_MAX = 10_000;

const sources = new RecentCache<string>(ENTRIES_MAX);
const receivers = new RecentCache<WeakRef<object>>(ENTRIES_MAX);
const announced = new RecentCache<true>(ENTRIES_MAX);

interface Code {
  /** The function's source text, which stays the same if a program creates the function again for each call. */
  readonly source: string;
  readonly receiver: unknown;
}

const actionOf = (swarmId: string | undefined, { kind, key }: TicketRequest): string =>
  JSON.stringify([swarmId, kind, key]);

/** Returns the receiver of a call, unless the function cannot read it. */
const instanceOf = ({ source, receiver }: Code): object | undefined =>
  Object(receiver) === receiver && /\bthis\b/.test(source) ? (receiver as object) : undefined;

/**
 * Throws a TypeError if the default kind or key gives a call the ticket of another function or instance. The call would
 * otherwise use the other's approval, or return its result without running.
 */
export function checkSameCallee<Arguments extends unknown[]>(
  swarmId: string | undefined,
  request: TicketRequest,
  options: RequireApprovalOptions<Arguments, never>,
  { source, receiver }: Code,
): void {
  const { kind } = request;
  const action = actionOf(swarmId, request);
  if (options.kind === undefined) {
    if ((sources.get(action) ?? source) !== source)
      throw new TypeError(
        `another function named ${kind} has made the same call, and they cannot share a ticket: give each its own option \`kind\``,
      );
    sources.set(action, source);
  }
  const instance = instanceOf({ source, receiver });
  if (instance === undefined || options.key !== undefined || options.resource !== undefined) return;
  const first = receivers.get(action) ?? new WeakRef(instance);
  if (first.deref() !== instance)
    throw new TypeError(
      `another instance has made the same call of ${kind}, and they cannot share a ticket: name the instance in the option \`resource\` or \`key\``,
    );
  receivers.set(action, first);
}

/** Prints a message unless it was printed recently. A program that polls or resumes would repeat it. */
export function notifyOnce(swarmId: string | undefined, message: string): void {
  const name = JSON.stringify([swarmId, message]);
  if (!announced.get(name)) notify(message);
  announced.set(name, true);
}
