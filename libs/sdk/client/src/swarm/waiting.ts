/**
 * The abort callbacks of each signal. All callbacks of a signal share one event listener, because Node.js warns of a
 * leak if a signal has more than ten listeners.
 */
const waiters = new WeakMap<AbortSignal, Set<() => void>>();

function notifyWaiters(this: AbortSignal): void {
  waiters.get(this)?.forEach((callback) => callback());
}

/** Registers a callback for a signal that has not aborted yet. Returns a function that unregisters it. */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal === undefined) return () => undefined;
  const callbacks = waiters.get(signal) ?? new Set();
  if (callbacks.size === 0) {
    waiters.set(signal, callbacks);
    signal.addEventListener('abort', notifyWaiters, { once: true });
  }
  callbacks.add(callback);
  return () => {
    callbacks.delete(callback);
    // While a signal from `AbortSignal.any` has a listener, it stays in memory as long as any of its sources does.
    if (callbacks.size === 0) signal.removeEventListener('abort', notifyWaiters);
  };
}

/** Settles like `work`, but rejects with the signal's reason as soon as the signal aborts. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work;
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    if (signal.aborted) stop();
    void work.then(resolve, reject).finally(onAbort(signal, stop));
  });
}

/**
 * Runs `work` with a signal that aborts when any of the signals does. It avoids `AbortSignal.any`, which leaks memory
 * on long-lived signals.
 */
export async function underAny<T>(
  signals: readonly (AbortSignal | undefined)[],
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  for (const signal of signals) signal?.throwIfAborted();
  const any = new AbortController();
  const listeners = signals.map((signal) => onAbort(signal, () => any.abort(signal?.reason)));
  try {
    return await work(any.signal);
  } finally {
    for (const forget of listeners) forget();
  }
}

/** The longest delay of `setTimeout`. A timer with a longer delay fires immediately. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/**
 * Validates a timeout, and caps it at the longest timer delay. Throws a RangeError unless it is finite and
 * non-negative.
 */
export function timerMs(timeoutMs: number): number {
  if (Number.isFinite(timeoutMs) && timeoutMs >= 0) return Math.min(timeoutMs, TIMER_MAX_MS);
  throw new RangeError(`timeoutMs must be a finite, non-negative number of milliseconds, not ${String(timeoutMs)}`);
}

/** Returns a connection's default timeout, if it has one. Throws a RangeError for an invalid one. */
export const checkedTimeout = ({ timeoutMs }: { readonly timeoutMs?: number | undefined }): number | undefined =>
  timeoutMs === undefined ? undefined : timerMs(timeoutMs);

/** Like `setTimeout`, but the delay may exceed 24 days or be infinite. Returns a function that cancels the timer. */
export function setLongTimer(callback: () => void, delayMs: number): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const wait = (leftMs: number): void => {
    const stepMs = timerMs(leftMs);
    timer = setTimeout(leftMs > stepMs ? () => wait(leftMs - stepMs) : callback, Math.ceil(stepMs));
  };
  if (delayMs !== Infinity) wait(delayMs);
  return () => clearTimeout(timer);
}

/** Resolves after `ms` milliseconds. Rejects with the signal's reason. */
export function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  const { promise: over, resolve }: PromiseWithResolvers<void> = Promise.withResolvers();
  const timer = setTimeout(resolve, ms);
  return unlessAborted(over, signal).finally(() => clearTimeout(timer));
}

/** The pause between retries. It starts at `first`, and doubles up to `most`. */
export const PAUSE_MS = { first: 50, most: 1_000 };
/** How long the client waits for a response after the proposal's deadline. */
export const SLACK_MS = 2_500;

/** The default timeout of a proposal or call. */
export const TIMEOUT_MS = 30_000;

/**
 * Runs the callback at the end of the current event-loop iteration. `setTimeout` would add a millisecond to each call.
 */
export const afterTurn = (callback: () => void): void => {
  const { setImmediate: soon = queueMicrotask } = globalThis as { readonly setImmediate?: (work: () => void) => void };
  try {
    soon(callback);
  } catch {
    // The edge runtime of Next.js defines the functions of Node.js, but they throw.
    queueMicrotask(callback);
  }
};
