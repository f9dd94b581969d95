import { RecentCache } from '@concordat/crypto';
import type { ActionCall } from '../actions/action-call';
import { actionDigest } from '../tickets/action-digest';
import type { TicketRequest } from '../tickets/types';
import type { RequireApprovalOptions } from './approval-options';
import { notify } from './approval-swarm';
import { type Callee, compareCallees, uncoveredName } from './captured-values';

const ENTRIES_MAX = 10_000;
/** A remembered closure keeps its variables in memory. */
const CLOSURES_MAX = 1_000;

const sources = new RecentCache<string>(ENTRIES_MAX);
const receivers = new RecentCache<WeakRef<object>>(ENTRIES_MAX);
const closures = new RecentCache<Callee>(CLOSURES_MAX);
const announced = new RecentCache<true>(ENTRIES_MAX);

interface Code {
  /** The function's source text, which stays the same if a program creates the function again for each call. */
  readonly source: string;
  readonly receiver: unknown;
}

/**
 * Throws a TypeError if the default kind or key gives a call the ticket of another function or instance. The call would
 * otherwise use the other's approval, or return its result without running.
 */
export function checkSameCallee<Arguments extends unknown[]>(
  swarmId: string | undefined,
  { kind, key }: TicketRequest,
  options: RequireApprovalOptions<Arguments>,
  { source, receiver }: Code,
): void {
  const action = JSON.stringify([swarmId, kind, key]);
  if (options.kind === undefined) {
    if ((sources.get(action) ?? source) !== source)
      throw new TypeError(
        `another function named ${kind} has made the same call, and they cannot share a ticket: give each its own option \`kind\``,
      );
    sources.set(action, source);
  }
  const isMethod = Object(receiver) === receiver && /\bthis\b/.test(source);
  if (!isMethod || options.key !== undefined || options.resource !== undefined) return;
  const first = receivers.get(action) ?? new WeakRef(receiver as object);
  if (first.deref() !== receiver)
    throw new TypeError(
      `another instance has made the same call of ${kind}, and they cannot share a ticket: name the instance in the option \`resource\` or \`key\``,
    );
  receivers.set(action, first);
}

const NAME_THE_TENANT = 'If it serves several tenants, name the tenant in the option `key`';

/**
 * Throws a TypeError if another closure of the same function has made this call with other data, such as another
 * tenant's id. Prints a warning if that cannot be decided.
 */
export function checkSameClosure(swarmId: string | undefined, { request, caller }: ActionCall, callee: Callee): void {
  const { kind, key, resource } = request;
  const action = JSON.stringify([swarmId, key, actionDigest(request), caller?.id]);
  const first = closures.get(action) ?? callee;
  closures.set(action, first);
  // With the option `kind`, the user has declared that other code performs the same action.
  if (String(first.fn) !== String(callee.fn) || (first.fn === callee.fn && first.receiver === callee.receiver)) return;
  const { isSame, conflict } = compareCallees(first, callee, Boolean(resource));
  if (conflict !== undefined)
    throw new TypeError(
      `another closure or instance of ${kind}, with another value of \`${conflict}\`, has made the same call, so this call did not run. ` +
        NAME_THE_TENANT +
        (resource ? '' : '. If both calls are one action, name what it affects in the option `resource`'),
    );
  if (!isSame)
    notifyOnce(
      swarmId,
      `two closures or instances of ${kind} have made the same call, and share its approval and its result. ${NAME_THE_TENANT}`,
    );
}

/** Says that a stored result may be another closure's. The process that ran the action may have been another one. */
export function notifyOfClosure(swarmId: string | undefined, request: TicketRequest, callee: Callee): void {
  const name = uncoveredName(callee, JSON.stringify([request.key, request.resource, request.arguments]));
  if (name !== undefined)
    notifyOnce(
      swarmId,
      `a call of ${request.kind} returns a stored result, but its ticket does not cover \`${name}\`, which the function reads. ${NAME_THE_TENANT}`,
    );
}

/** Prints a message unless it was printed recently. A program that polls or resumes would repeat it. */
export function notifyOnce(swarmId: string | undefined, message: string): void {
  const name = JSON.stringify([swarmId, message]);
  if (!announced.get(name)) notify(message);
  announced.set(name, true);
}
