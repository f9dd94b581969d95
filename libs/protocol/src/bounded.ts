/** After one was added to a collection that had at most `max`: drops the one that was added first, if there are more now. */
export function dropOldest(kept: Map<unknown, unknown> | Set<unknown>, max: number): void {
  if (kept.size > max) kept.delete(kept.keys().next().value);
}
