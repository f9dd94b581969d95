import { isUndecided, NotDecidedError, UnprovenError } from './errors';
import type { AskingOptions, SwarmLink } from './links/link';

/**
 * Looks up a proposal at one member after another, until a response is verified or f + 1 members report the same
 * failure. Such reports are not signed, and a program that believed a false one would propose its value again.
 */
export async function confirmedLookUp<T>(
  link: SwarmLink,
  f: number,
  lookUp: (options: Pick<AskingOptions, 'onSend'>) => Promise<T>,
): Promise<T> {
  const { size = 1 } = link;
  const statuses = new Map<string, string>();
  // Over NATS, the first request may go to any member.
  for (let left = size === 1 ? 1 : size + 1; ; left--) {
    const switchMember = link.leaver?.();
    const asked: (string | undefined)[] = [];
    try {
      return await lookUp({ onSend: (member) => asked.push(member) });
    } catch (thrown) {
      if (thrown instanceof NotDecidedError && !isUndecided(thrown)) {
        const [member, another] = asked;
        // If the request went to several members, or the broker chose one, the sender of the report is unknown.
        if (f === 0 || (member !== undefined && another === undefined)) statuses.set(member ?? '', thrown.status);
        const agreeing = [...statuses.values()].filter((status) => status === thrown.status);
        if (agreeing.length > f) throw thrown;
        if (left === 1) throw new NotDecidedError(thrown.proposalId, thrown.status, false);
      } else if (!(thrown instanceof UnprovenError) || left === 1) throw thrown;
      switchMember?.();
    }
  }
}
