/**
 * Returns the result of `first`. If that takes longer than `delayMs`, this also calls `second`, and returns whichever
 * attempt succeeds first. If both fail, it rejects with the earlier failure.
 */
export async function hedged<T>(first: Promise<T>, delayMs: number, second: () => Promise<T> | undefined): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const delay = new Promise<true>((resolve) => (timer = setTimeout(() => resolve(true), delayMs)));
  const isLate = await Promise.race([first.then(() => false), delay]).finally(() => clearTimeout(timer));
  const other = isLate ? second() : undefined;
  if (other === undefined) return first;
  const earlier = Promise.race([first, other]);
  return earlier.catch(() => Promise.any([first, other]).catch(() => earlier));
}
