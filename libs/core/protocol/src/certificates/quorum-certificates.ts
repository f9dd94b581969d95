import { ROOT_VIEW, rootDigest, type BlockReference } from '../log/block';
import type { Committee } from '../epochs/committee';
import { digestBytes, purposeDigest, type Hash } from '../hash';
import type { Digest, Sequence, View } from '../ids';
import type { QuorumCertificate, TimeoutCertificate, ViewProof } from './linear-certificates';
import type { BlockProposal, Timeout } from '../messages/messages';
import { checkQuorumSignatures, checkSigners, type CertificateVerifier } from './quorum-signatures';
import { reject, type Rejection } from '../messages/rejection';
import { Writer } from '../wire';

/** Returns the digest that a TIMEOUT signs. */
export const timeoutDigest = (hash: Hash, highest: BlockReference): Digest =>
  purposeDigest(hash, 'timeout', new Writer(8).u64(highest.view).bytes(), digestBytes(highest.digest));

/** Returns the epoch's root: the parent of its first block. */
export const rootOf = (hash: Hash, committee: Committee): BlockReference & { readonly sequence: Sequence } => ({
  view: ROOT_VIEW,
  digest: rootDigest(hash, committee.hash),
  sequence: committee.table.baseSequence,
});

/**
 * Returns the block that a view proof's quorum certificate certifies, or the epoch's root if there is no certificate.
 */
export const justifiedBy = (
  hash: Hash,
  committee: Committee,
  justify: QuorumCertificate | undefined,
): BlockReference & { readonly sequence: Sequence } => justify ?? rootOf(hash, committee);

/** Verifies a quorum certificate. Returns a rejection, or undefined if the certificate is valid. */
export function checkQuorumCertificate(
  committee: Committee,
  { view, sequence, digest, signatures }: QuorumCertificate,
  by: CertificateVerifier,
): Rejection | undefined {
  const fields = { kind: 'vote', view, sequence, digest } as const;
  return checkQuorumSignatures(committee, by, 'quorum certificate', fields, signatures);
}

/** Verifies a timeout certificate. Returns a rejection, or undefined if the certificate is valid. */
export function checkTimeoutCertificate(
  committee: Committee,
  hash: Hash,
  { view, timeouts }: TimeoutCertificate,
  by: CertificateVerifier,
): Rejection | undefined {
  const what = 'timeout certificate';
  const { epoch } = committee;
  const tooLight = checkSigners(
    committee,
    what,
    timeouts.map(({ sender }) => sender),
  );
  if (tooLight !== undefined) return tooLight;
  for (const { sender, highest, signature } of timeouts) {
    const digest = timeoutDigest(hash, highest);
    if (!by.verifyStatement({ kind: 'timeout', epoch, view, sequence: 0 as Sequence, digest, sender }, signature))
      return reject('bad_certificate', `${what}: signature of member ${String(sender)} is invalid`);
  }
  return undefined;
}

/**
 * Verifies that a view proof justifies entering `view` (Spec §4.2). After a timeout, the quorum certificate must be at
 * least as new as every block named in the timeout certificate. Otherwise the leader could bypass a block on which some
 * members are locked.
 */
export function checkViewProof(
  committee: Committee,
  hash: Hash,
  view: View,
  { justify, timeouts }: ViewProof,
  by: CertificateVerifier,
): Rejection | undefined {
  const { view: justified } = justifiedBy(hash, committee, justify);
  if (view <= justified)
    return reject(
      'malformed',
      `view ${String(view)} must be later than view ${String(justified)} of its quorum certificate`,
    );
  const follows = view === justified + 1;
  if (follows !== (timeouts === undefined))
    return reject(
      'malformed',
      follows
        ? 'unexpected timeout certificate: the previous view has a quorum certificate'
        : 'the message has neither a quorum certificate nor a timeout certificate for the previous view',
    );
  if (timeouts !== undefined) {
    if (committee.viewAfterTimeout(timeouts.view) !== view)
      return reject(
        'malformed',
        `the timeout certificate is for view ${String(timeouts.view)}, and does not start view ${String(view)}`,
      );
    const newest = timeouts.timeouts.reduce((most, { highest }) => Math.max(most, highest.view), 0);
    if (justified < newest)
      return reject(
        'bad_certificate',
        `the quorum certificate is for view ${String(justified)}, but a timeout refers to view ${String(newest)}`,
      );
  }
  const failed = justify === undefined ? undefined : checkQuorumCertificate(committee, justify, by);
  if (failed !== undefined || timeouts === undefined) return failed;
  return checkTimeoutCertificate(committee, hash, timeouts, by);
}

/** Verifies a proposal's parent, height and view proof. Returns a rejection, or undefined if they are valid. */
export function checkProposal(
  committee: Committee,
  hash: Hash,
  { view, sequence, parent, justify, timeouts }: BlockProposal,
  by: CertificateVerifier,
): Rejection | undefined {
  const below = justifiedBy(hash, committee, justify);
  if (parent.view !== below.view || parent.digest !== below.digest)
    return reject('malformed', "the proposal's parent is not the block that its quorum certificate certifies");
  if (sequence !== below.sequence + 1)
    return reject(
      'malformed',
      `height ${String(sequence)} does not follow the parent's height ${String(below.sequence)}`,
    );
  return checkViewProof(committee, hash, view, { justify, timeouts }, by);
}

/** Verifies a TIMEOUT's highest block and view proof. Returns a rejection, or undefined if they are valid. */
export function checkTimeout(
  committee: Committee,
  hash: Hash,
  { view, highest, justify, timeouts }: Timeout,
  by: CertificateVerifier,
): Rejection | undefined {
  const newest = justifiedBy(hash, committee, justify);
  if (highest.view !== newest.view || highest.digest !== newest.digest)
    return reject('malformed', "the TIMEOUT's highest block is not the block that its quorum certificate certifies");
  return checkViewProof(committee, hash, view, { justify, timeouts }, by);
}
