import { dropOldest } from '@concordat/protocol';

/** What is remembered of one sort, at most. */
export const REMEMBERED_MAX = 4_096;

/** Adds to a set that forgets. */
export function keep<T>(kept: Set<T>, value: T): void {
  kept.add(value);
  dropOldest(kept, REMEMBERED_MAX);
}
