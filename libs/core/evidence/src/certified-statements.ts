import {
  blockDigest,
  chainHeaders,
  checkpointDigest,
  firstVoteOf,
  isAggregate,
  timeoutDigest,
  type CheckpointCertificate,
  type CommitCertificate,
  type Committee,
  type Epoch,
  type Epochs,
  type Hash,
  type NewView,
  type PreparedCertificate,
  type QuorumSignatures,
  type Sequence,
  type Signed,
  type Statement,
  type View,
  type ViewProof,
} from '@concordat/protocol';
import type { SignedStatement } from './evidence';

/** The part of a statement that is identical for all signers of a certificate. */
type Shared = Omit<Statement, 'sender'>;

/**
 * Returns the individual signed statements of a certificate. Returns an empty list for an aggregate signature, because
 * a single member's signature cannot be extracted from an aggregate (Spec §0.6).
 */
const listed = (shared: Shared, signatures: QuorumSignatures): SignedStatement[] =>
  isAggregate(signatures)
    ? []
    : signatures.map(({ sender, signature }) => ({ statement: { ...shared, sender }, signature }));

function ofCheckpoint(hash: Hash, epoch: Epoch, certificate: CheckpointCertificate): SignedStatement[] {
  const { sequence, content, signatures } = certificate;
  const digest = checkpointDigest(hash, sequence, content);
  return listed({ kind: 'checkpoint', epoch, view: 0 as View, sequence, digest }, signatures);
}

function ofCommit(hash: Hash, committee: Committee, certificate: CommitCertificate): SignedStatement[] {
  const { epoch } = committee;
  const { view, sequence, digest, signatures, chain } = certificate;
  if (isAggregate(signatures)) return [];
  if (certificate.unanimous === true)
    return signatures.map(({ sender, signature }) => ({
      statement: firstVoteOf(committee, certificate, sender),
      signature,
    }));
  if (chain === undefined) return listed({ kind: 'commit', epoch, view, sequence, digest }, signatures);
  // In HotStuff, the certificate's votes are not for the decided block itself, but for the last block of a chain that
  // extends it (Spec §4.4).
  const last = chainHeaders(hash, certificate, chain).at(-1);
  if (last === undefined) return [];
  return listed(
    { kind: 'vote', epoch, view: last.view, sequence: last.sequence, digest: blockDigest(hash, last) },
    signatures,
  );
}

function ofPrepared(committee: Committee, certificate: PreparedCertificate): SignedStatement[] {
  const { view, sequence, digest, leaderSignature, signatures } = certificate;
  const slot = { epoch: committee.epoch, view, sequence, digest };
  const proposal: Statement = { kind: 'prePrepare', ...slot, sender: committee.leaderOf(view) };
  return [{ statement: proposal, signature: leaderSignature }, ...listed({ kind: 'prepare', ...slot }, signatures)];
}

function ofViewProof(hash: Hash, epoch: Epoch, { justify, timeouts }: ViewProof): SignedStatement[] {
  const votes =
    justify === undefined
      ? []
      : listed(
          { kind: 'vote', epoch, view: justify.view, sequence: justify.sequence, digest: justify.digest },
          justify.signatures,
        );
  const timeoutStatements = (timeouts?.timeouts ?? []).map(({ sender, highest, signature }) => {
    const slot = { epoch, view: timeouts?.view ?? (0 as View), sequence: 0 as Sequence };
    return {
      statement: { kind: 'timeout' as const, ...slot, digest: timeoutDigest(hash, highest), sender },
      signature,
    };
  });
  return [...votes, ...timeoutStatements];
}

const ofEntries = ({ epoch, view, sender, entries }: NewView): SignedStatement[] =>
  entries.map(({ sequence, digest, signature }) => ({
    statement: { kind: 'prePrepare', epoch, view, sequence, digest, sender },
    signature,
  }));

/**
 * Extracts the signed statements from the certificates in a message (Spec §A.4). A signature in a certificate can serve
 * as evidence against its signer, just like the original vote. The message's content must already have been verified.
 */
export function certifiedStatements(
  hash: Hash,
  epochs: Pick<Epochs, 'of' | 'at'>,
  message: Signed,
): readonly SignedStatement[] {
  const { epoch } = message;
  switch (message.kind) {
    case 'newView':
      return ofEntries(message);
    case 'viewChange': {
      const committee = epochs.of(epoch);
      if (committee === undefined) return [];
      const stable = message.stable === undefined ? [] : ofCheckpoint(hash, epoch, message.stable);
      return [...stable, ...message.prepared.flatMap((certificate) => ofPrepared(committee, certificate))];
    }
    case 'proposal':
    case 'timeout':
    case 'syncInfo':
      return ofViewProof(hash, epoch, message);
    case 'stable':
      return ofCheckpoint(hash, epoch, message.certificate);
    // A message of the following kinds may carry a certificate from an earlier epoch than the message itself. The
    // certificate's epoch is therefore determined separately.
    case 'decided':
      return ofCommit(hash, epochs.at(message.certificate.sequence), message.certificate);
    case 'snapshot':
      return ofCheckpoint(hash, epochs.at(message.certificate.sequence).epoch, message.certificate);
    case 'epochChange':
      return ofCheckpoint(hash, (message.change.table.epoch - 1) as Epoch, message.change.certificate);
    default:
      return [];
  }
}
