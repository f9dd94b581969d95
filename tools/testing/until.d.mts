/**
 * Polls `probe` until it returns a value other than `undefined` or `false`, and resolves with that value. A probe that
 * throws is retried. After the deadline, rejects with an error that names `what` and has the last exception as its cause.
 *
 * @param deadlineMs 60 s by default; pass a longer one for work that takes more than a few seconds on an idle machine
 */
export function until<T>(
  what: string,
  probe: () => T | Promise<T>,
  deadlineMs?: number,
): Promise<Exclude<T, undefined | false>>;
