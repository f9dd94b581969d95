import { ApiError } from '@concordat/api';
import { type Caller } from './caller-check';

/** The interval at which the callers of open connections and waiting calls are checked. */
const CHECK_EVERY_MS = 250;

const checks = new Set<() => void>();
let timer: NodeJS.Timeout | undefined;

function checkAll(): void {
  for (const check of checks) check();
  timer = checks.size === 0 ? undefined : timer?.refresh();
}

/** Returns whether a caller has lost its access, or got another role, since it was authenticated. */
export const hasAccessChanged = (caller: Caller | undefined): boolean => caller?.isCurrent?.() === false;

/** Calls `onChange` once if the caller's access changes. Returns a function that ends the watch. */
export function watchAccess(caller: Caller, onChange: () => void): () => void {
  const check = (): void => {
    if (hasAccessChanged(caller) && checks.delete(check)) onChange();
  };
  if (caller.isCurrent !== undefined) {
    checks.add(check);
    timer ??= setTimeout(checkAll, CHECK_EVERY_MS).unref();
  }
  return () => void checks.delete(check);
}

const accessChanged = ({ name }: Caller): ApiError =>
  new ApiError(503, 'ACCESS_CHANGED', `the access of ${name} ended or changed during the call`);

/**
 * Runs a call, and rejects as soon as the caller's access changes. The result of a read is checked once more, because
 * it could contain data that was written after the change. A write may itself be the cause of the change.
 */
export async function whileAuthorized(caller: Caller, isRead: boolean, call: () => unknown): Promise<unknown> {
  if (hasAccessChanged(caller)) throw accessChanged(caller);
  let unwatch: (() => void) | undefined;
  const result = await new Promise((resolve, reject) => {
    unwatch = watchAccess(caller, () => reject(accessChanged(caller)));
    Promise.resolve(call()).then(resolve, reject);
  }).finally(() => unwatch?.());
  if (isRead && hasAccessChanged(caller)) throw accessChanged(caller);
  return result;
}
