import { agreedHeadsOf, type LogHead, parseLogName } from '@concordat/audit-log';
import { type Epochs, type EpochTable, type Genesis } from '@concordat/protocol';
import { CliError, epochsIn, EXIT, fetchChain, type HttpApi, type SwarmContext, usageError } from '@concordat/tooling';

/**
 * Returns the heads that f + 1 members report identically for the logger of a log: that of its first log, and one for
 * each restore. Throws a CliError if too few members agree.
 */
export type WitnessedHeads = (log: string) => readonly LogHead[];

const fulfilled = <T>(results: readonly PromiseSettledResult<T>[]): T[] =>
  results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));

/** Returns the longest valid epoch chain of these members, or undefined if none returns a valid one. */
export async function newestEpochs(members: readonly HttpApi[], genesis: Genesis): Promise<Epochs | undefined> {
  const chains = fulfilled(await Promise.allSettled(members.map((member) => fetchChain(member, genesis))));
  const [longest] = chains.sort((a, b) => b.changes.length - a.changes.length);
  return longest && epochsIn(longest, genesis);
}

/**
 * Returns the URLs of a context's witnesses, or undefined if it lists no more than `f`. `table` is the newest member
 * table, if it is known. The two lists are never combined, because they may have different URLs for one member.
 */
export function witnessesIn(
  { servers, members = [] }: Pick<SwarmContext, 'servers' | 'members'>,
  f: number,
  table?: EpochTable,
): readonly string[] | undefined {
  if (members.length <= f) return servers.length > f ? servers : undefined;
  const isCurrent = (id: string): boolean => table?.members.some(({ nodeId }) => nodeId === id) ?? true;
  return members.filter(({ nodeId }) => isCurrent(nodeId)).map(({ url }) => url);
}

/** Asks members for the log heads that they have witnessed. Up to `f` of the members may be Byzantine. */
export async function askWitnesses(members: readonly HttpApi[], f: number): Promise<WitnessedHeads> {
  const needed = f + 1;
  if (members.length < needed)
    throw usageError(`specify at least ${needed} members with --witness, because up to ${f} of them may be Byzantine.`);
  const answers = await Promise.allSettled(members.map((member) => member.call('list_log_heads')));
  const reported = fulfilled(answers).map(({ log_heads: heads }) => heads);
  return (log) => {
    const agreed = agreedHeadsOf(parseLogName(log).logger, reported, needed);
    if (agreed !== undefined) return agreed;
    for (const answer of answers) if (answer.status === 'rejected') throw answer.reason;
    throw new CliError(
      EXIT.no,
      'NO_AGREEMENT',
      `fewer than ${needed} of these members report the same log head: try again.`,
    );
  };
}
