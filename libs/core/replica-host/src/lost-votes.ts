import { signersOf, type CommitCertificate, type MemberIndex, type Signed } from '@concordat/protocol';
import type { RecoveredLog } from '@concordat/records';
import type { StoredDecision } from './ports';

/** A NEW-VIEW counts as its leader's vote for each of its entries. */
const lastSequenceOf = (vote: Signed): number =>
  vote.kind === 'newView' ? (vote.entries.at(-1)?.sequence ?? 0) : vote.sequence;

/**
 * Returns an error if a stored decision has a signature of this member from after the end of its vote log (Spec §6.4).
 * No crash can cause that, because a vote is durable before it is sent or counted. Votes up to the stable checkpoint
 * may have been deleted, and are not compared.
 */
export function lostVotesError(
  { epochs, committee, votes: { votes, stable } }: RecoveredLog,
  self: MemberIndex,
  decided: readonly StoredDecision[],
): Error | undefined {
  const lastSequence = votes.reduce((last, vote) => Math.max(last, lastSequenceOf(vote)), 0);
  const lastView = votes.reduce((last, { view }) => Math.max(last, view), -1);
  // The signatures of a HotStuff decision are votes for the last block of its chain.
  const isAfterLog = ({ sequence, view, chain }: CommitCertificate): boolean =>
    chain === undefined ? sequence > lastSequence : (chain.above.at(-1)?.view ?? view) > lastView;
  const lost = decided.find(
    ({ sequence, certificate }) =>
      sequence > (stable?.sequence ?? 0) &&
      epochs.at(sequence).epoch === committee.epoch &&
      isAfterLog(certificate) &&
      [...signersOf(certificate.signatures)].includes(self),
  );
  if (lost === undefined) return undefined;
  return new Error(
    `the vote log has lost its end: the stored decision ${String(lost.sequence)} contains a vote of this member that the files votes-*.log lack. If the complete log still exists, put it back. Otherwise give the member a new key and an empty data directory; in a local swarm, run \`concordat member replace-node\``,
  );
}
