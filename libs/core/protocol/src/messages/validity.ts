import {
  checkCheckpointCertificate,
  checkCommitCertificate,
  checkPreparedCertificate,
} from '../certificates/certificates';
import { ROOT_VIEW } from '../log/block';
import type { Committee } from '../epochs/committee';
import type { EngineName } from '../epochs/epoch-table';
import type { Hash } from '../hash';
import { hadFeature } from '../protocol-version';
import type {
  Checkpoint,
  Commit,
  EpochProof,
  MessageKind,
  NewView,
  Signed,
  SnapshotOffer,
  Statement,
  ViewChange,
  Vote,
} from './messages';
import { checkEpochChange } from '../epochs/epoch-change';
import type { Epochs } from '../epochs/epochs';
import { OBSERVER, type Epoch } from '../ids';
import { checkProposal, checkTimeout, checkViewProof } from '../certificates/quorum-certificates';
import type { CertificateVerifier } from '../certificates/quorum-signatures';
import { reject, type Rejection } from './rejection';
import { isAboutState, type Envelope } from '../log/envelope';
import { stateDigest } from './state-chunks';

/** Returns true if an envelope's signature is valid. A host may cache the results by envelope id. */
export type EnvelopeVerifier = (envelope: Envelope) => boolean;

/**
 * The dependencies of message validation. Validity depends only on the message's bytes and the member tables, so every
 * member gets the same result (Spec §6.1).
 */
export interface ValidityContext extends CertificateVerifier {
  /** The committee of the receiver's current epoch. */
  readonly committee: Committee;
  readonly epochs: Epochs;
  readonly hash: Hash;
  readonly verifyEnvelope: EnvelopeVerifier;
}

/** The kinds of messages that are accepted from other epochs (Spec §7.8). */
const ACROSS_EPOCHS: ReadonlySet<MessageKind> = new Set([
  'status',
  'fetch',
  'decided',
  'epochChange',
  'snapshot',
  'chunk',
]);

/** The kinds of messages that only one engine uses. */
const ENGINE_OF: Partial<Record<MessageKind, EngineName>> = {
  prePrepare: 'pbft',
  prepare: 'pbft',
  commit: 'pbft',
  viewChange: 'pbft',
  newView: 'pbft',
  proposal: 'hotstuff',
  vote: 'hotstuff',
  timeout: 'hotstuff',
  syncInfo: 'hotstuff',
  stable: 'hotstuff',
};

/**
 * Returns true for messages that are accepted without a valid signature: an EPOCH-CHANGE, which carries its own proof,
 * and a FETCH from an observer, which has no key in the member table.
 */
export const provesItself = ({ kind, sender }: Statement): boolean =>
  kind === 'epochChange' || (kind === 'fetch' && sender === OBSERVER);

/**
 * Returns the committee against which a statement must be verified, or a rejection. `current` is the committee of the
 * receiver's epoch. This function runs before any signature check.
 */
export function committeeOf(epochs: Epochs, current: Committee, statement: Statement): Committee | Rejection {
  const { kind, epoch } = statement;
  if (kind === 'epochChange') return epochs.of(current.epoch) ?? current;
  const committee = epochs.of(epoch);
  if (committee === undefined || (epoch !== current.epoch && !ACROSS_EPOCHS.has(kind)))
    return reject(
      'wrong_epoch',
      `the message is from epoch ${String(epoch)}, but the current epoch is ${String(current.epoch)}`,
    );
  return provesItself(statement) ? committee : (checkMembership(committee, statement) ?? committee);
}

/**
 * Checks a statement's kind, epoch and sender before any signature is verified (Spec §6.1). Returns a rejection, or
 * undefined if they are valid.
 */
export function checkMembership(committee: Committee, statement: Statement): Rejection | undefined {
  const { engine } = committee.table;
  if ((ENGINE_OF[statement.kind] ?? engine) !== engine)
    return reject('malformed', `the engine '${engine}' does not use messages of kind '${statement.kind}'`);
  if (statement.epoch !== committee.epoch) {
    return reject(
      'wrong_epoch',
      `the message is from epoch ${String(statement.epoch)}, but the current epoch is ${String(committee.epoch)}`,
    );
  }
  if (committee.member(statement.sender) === undefined)
    return reject('not_a_member', `sender ${String(statement.sender)} is not in the member table`);
  const leads = statement.kind === 'prePrepare' || statement.kind === 'newView' || statement.kind === 'proposal';
  if (leads && committee.leaderOf(statement.view) !== statement.sender) {
    return reject('not_the_leader', `member ${String(statement.sender)} does not lead view ${String(statement.view)}`);
  }
  return undefined;
}

/**
 * Validates the content of a message whose own signature is already verified. Returns a rejection, or undefined if the
 * message is valid.
 */
export function checkContent(context: ValidityContext, message: Signed): Rejection | undefined {
  switch (message.kind) {
    case 'prePrepare':
      return (
        checkSequenceInEpoch(context.committee, message) ??
        (message.batch === undefined ? undefined : checkEnvelopes(context, message.batch.envelopes))
      );
    case 'prepare':
      if (context.committee.leaderOf(message.view) === message.sender) {
        return reject('malformed', 'a leader must not send PREPARE: its PRE-PREPARE is its vote');
      }
      return checkSequenceInEpoch(context.committee, message);
    case 'commit':
      return checkSequenceInEpoch(context.committee, message) ?? checkShare(context.committee, message);
    case 'checkpoint':
      return message.sequence % context.committee.table.checkpointInterval !== 0
        ? reject('malformed', `sequence ${String(message.sequence)} is not a multiple of the checkpoint interval`)
        : (checkSequenceInEpoch(context.committee, message) ?? checkShare(context.committee, message));
    case 'viewChange':
      return checkViewChange(context, message);
    case 'newView':
      return checkNewView(context, message);
    case 'requests':
      return checkEnvelopes(context, message.envelopes);
    case 'decided': {
      // Use the committee that decided the sequence, because the sender may be in a later epoch.
      const committee = context.epochs.at(message.certificate.sequence);
      return checkCommitCertificate(committee, context.hash, message.certificate, context);
    }
    case 'proposal':
      return (
        checkSequenceInEpoch(context.committee, message) ??
        checkProposal(context.committee, context.hash, message, context) ??
        (message.batch === undefined ? undefined : checkEnvelopes(context, message.batch.envelopes))
      );
    case 'vote':
      return message.view === ROOT_VIEW
        ? reject('malformed', 'a VOTE for view 0 is invalid: the first block of an epoch is proposed in view 1')
        : (checkSequenceInEpoch(context.committee, message) ?? checkShare(context.committee, message));
    case 'timeout':
      return checkTimeout(context.committee, context.hash, message, context);
    case 'syncInfo':
      return checkViewProof(context.committee, context.hash, message.view, message, context);
    case 'stable':
      return checkCheckpointCertificate(context.committee, context.hash, message.certificate, context);
    case 'epochChange':
      return checkProof(context, message);
    case 'snapshot':
      return checkSnapshot(context, message);
    case 'batch':
      return checkEnvelopes(context, message.batch.envelopes);
    // A chunk is verified later, against the offer to which it belongs.
    case 'chunk':
    case 'fetch':
    case 'status':
      return undefined;
  }
}

function checkProof(context: ValidityContext, { change }: EpochProof): Rejection | undefined {
  const { epochs, hash } = context;
  const ended = epochs.of((change.table.epoch - 1) as Epoch);
  if (ended === undefined)
    return reject('wrong_epoch', `epoch ${String(change.table.epoch - 1)} is unknown to this member`);
  return checkEpochChange(ended, hash, change, context);
}

function checkSnapshot(context: ValidityContext, { certificate, shape }: SnapshotOffer): Rejection | undefined {
  const { epochs, hash } = context;
  if (stateDigest(hash, shape) !== certificate.content.stateDigest)
    return reject('bad_certificate', 'snapshot: the offered state does not match the digest in the certificate');
  // Use the committee of the checkpoint's epoch, because the sender may be in a later epoch.
  return checkCheckpointCertificate(epochs.at(certificate.sequence), hash, certificate, context);
}

function checkSequenceInEpoch({ table }: Committee, { sequence }: Statement): Rejection | undefined {
  if (sequence > table.baseSequence) return undefined;
  return reject(
    'malformed',
    `sequence ${String(sequence)} is too low: the epoch begins after sequence ${String(table.baseSequence)}`,
  );
}

/**
 * Checks that a vote has a BLS share if and only if the swarm's certificates are aggregates. The share itself is
 * verified later, during aggregation. The sender's signature does not cover the share, so an invalid share is not
 * evidence against the sender: the share may have been corrupted in transit.
 */
function checkShare({ table }: Committee, { kind, share }: Commit | Checkpoint | Vote): Rejection | undefined {
  if ((share !== undefined) === (table.certificateForm === 'bls-aggregate')) return undefined;
  return reject(
    'malformed',
    `${kind}: a BLS share is ${share === undefined ? 'required' : 'not allowed'} when the certificate form is '${table.certificateForm}'`,
  );
}

function checkEnvelopes(context: ValidityContext, envelopes: readonly Envelope[]): Rejection | undefined {
  for (const envelope of envelopes) {
    if (isAboutState(envelope) && !hadFeature(context.committee.table, 'sharedState'))
      return reject('malformed', `envelope ${envelope.id}: protocol 1 does not support requests of category 'state'`);
    if (!context.verifyEnvelope(envelope))
      return reject(
        'inauthentic_request',
        `the signature of ${envelope.signerKey} on envelope ${envelope.id} is not valid`,
      );
  }
  return undefined;
}

function checkViewChange(context: ValidityContext, message: ViewChange): Rejection | undefined {
  const { committee, hash } = context;
  if (message.view === 0)
    return reject('malformed', 'a VIEW-CHANGE for view 0 is invalid, because every epoch starts in view 0');
  if ((message.votes ?? []).length > 0 && !committee.hasFastPath)
    return reject('malformed', 'VIEW-CHANGE reports votes in an epoch without the fast path');
  if (message.stable !== undefined) {
    const failed = checkCheckpointCertificate(committee, hash, message.stable, context);
    if (failed !== undefined) return failed;
  }
  for (const certificate of message.prepared) {
    const failed = checkPreparedCertificate(committee, certificate, context);
    if (failed !== undefined) return failed;
  }
  return undefined;
}

function checkNewView(context: ValidityContext, message: NewView): Rejection | undefined {
  const { committee, verifyStatement } = context;
  if (message.view === 0)
    return reject('malformed', 'a NEW-VIEW for view 0 is invalid, because every epoch starts in view 0');
  const senders = message.viewChanges.map((reference) => reference.sender);
  if (!committee.isQuorum(senders)) return reject('bad_certificate', 'NEW-VIEW: its VIEW-CHANGEs do not form a quorum');
  for (const { sequence, digest, signature } of message.entries) {
    const proposal: Statement = {
      kind: 'prePrepare',
      epoch: message.epoch,
      view: message.view,
      sequence,
      digest,
      sender: message.sender,
    };
    if (!verifyStatement(proposal, signature))
      return reject('bad_certificate', `NEW-VIEW: the leader's signature for sequence ${String(sequence)} is invalid`);
  }
  return undefined;
}

/** Returns the envelopes in a REQUESTS message or in a leader's proposal, and an empty list for other messages. */
export function envelopesIn(message: Signed): readonly Envelope[] {
  if (message.kind === 'requests') return message.envelopes;
  return message.kind === 'prePrepare' || message.kind === 'proposal' ? (message.batch?.envelopes ?? []) : [];
}
