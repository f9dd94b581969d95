import type { LogHead } from './head';
import { logName, RESTORES_MAX } from './log-name';

/**
 * Returns the largest log head that at least `needed` members report. If `needed` is f + 1, at least one of those
 * members is honest. The field `head` is undefined if the members agree that there is no head yet. Returns undefined if
 * too few members agree.
 */
export function agreedHead<H extends Pick<LogHead, 'size' | 'root'>>(
  reported: readonly (H | undefined)[],
  needed: number,
): { readonly head: H | undefined } | undefined {
  const isSame = (one: H | undefined, other: H | undefined): boolean =>
    one?.size === other?.size && one?.root === other?.root;
  const agreed = reported.filter((head) => reported.filter((other) => isSame(head, other)).length >= needed);
  if (agreed.length === 0) return undefined;
  return { head: agreed.reduce((a, b) => ((b?.size ?? 0) > (a?.size ?? 0) ? b : a)) };
}

/**
 * Returns the agreed head of a logger's first log, followed by the head of each restored log. `reported` has one list
 * of heads for each member. Returns undefined if too few members agree.
 */
export function agreedHeadsOf<H extends LogHead>(
  logger: string,
  reported: readonly (readonly H[])[],
  needed: number,
): H[] | undefined {
  const heads: H[] = [];
  for (let restores = 0; restores <= RESTORES_MAX; restores++) {
    const name = logName({ logger, restores });
    const agreed = agreedHead(
      reported.map((all) => all.find(({ log }) => log === name)),
      needed,
    );
    if (agreed === undefined) return undefined;
    if (agreed.head === undefined) break;
    heads.push(agreed.head);
  }
  return heads;
}
