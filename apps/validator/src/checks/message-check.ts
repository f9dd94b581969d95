import type { EpochFollower } from '@concordat/client/internal';
import { type MessageVerifiers } from '@concordat/crypto';
import { type Irregularity } from '@concordat/evidence';
import {
  type CheckpointCertificate,
  type Committee,
  type CommitCertificate,
  decodeTransportFrame,
  type Epochs,
  isRejection,
  provesItself,
  signersOf,
  type Signed,
  type Statement,
  type Verified,
} from '@concordat/protocol';
import { invalid, valid, type Verdict } from './verdict';

/** The dependencies of `checkMessage`. */
export interface MessageCheckOptions {
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  readonly messageVerifiers: MessageVerifiers;
  /**
   * Passes a submitted message to the detector of contradictions (`Witness`), which compares it with earlier messages.
   * Returns the irregularities that the detector finds.
   */
  readonly observe: (message: Verified) => readonly Irregularity[];
}

/** Returns the sender's node id, or null for a message that has no sender signature. */
const nameOf = (epochs: Epochs, statement: Statement): string | null =>
  provesItself(statement) ? null : (epochs.of(statement.epoch)?.member(statement.sender)?.nodeId ?? null);

/** Returns the certificate that a message delivers, or undefined for other kinds of message. */
function certificateIn(message: Signed): CheckpointCertificate | CommitCertificate | undefined {
  if (message.kind === 'epochChange') return message.change.certificate;
  return message.kind === 'decided' || message.kind === 'snapshot' || message.kind === 'stable'
    ? message.certificate
    : undefined;
}

function quorumOf(message: Signed, epochs: Epochs): Verdict['details'] {
  const certificate = certificateIn(message);
  if (certificate === undefined) return {};
  const committee: Committee = epochs.at(certificate.sequence);
  const signers = [...signersOf(certificate.signatures)];
  return {
    signers: signers.map((signer) => committee.member(signer)?.nodeId ?? null),
    weight: committee.weightOf(signers),
    quorum_weight: committee.quorumWeight,
  };
}

/**
 * Verifies a message between members with the same checks as its receivers: layout, membership, signature, digest and
 * all nested signatures.
 */
export async function checkMessage(bytes: Uint8Array, options: MessageCheckOptions): Promise<Verdict> {
  const { follower, messageVerifiers } = options;
  const { epochs } = follower;
  const frame = decodeTransportFrame(bytes, epochs.limits);
  if (isRejection(frame)) return invalid('unreadable', frame.reason, { code: frame.code });
  const { statement } = frame;
  if (epochs.of(statement.epoch) === undefined) await follower.catchUp();
  const { kind, epoch, view, sequence, digest } = statement;
  const details = { epoch, view, sequence, digest, sender: nameOf(epochs, statement) };
  const message = messageVerifiers.verify(bytes, epoch);
  if (isRejection(message)) return invalid(kind, message.reason, { code: message.code, ...details });
  const irregularities = options.observe(message).map(({ code, confidence, reason }) => ({ code, confidence, reason }));
  const reason = provesItself(statement)
    ? 'the content is valid; this kind of message does not identify its sender'
    : 'the signature of the sender and the content are valid';
  return valid(kind, reason, {
    ...details,
    ...quorumOf(message, epochs),
    ...(irregularities.length === 0 ? {} : { irregularities }),
  });
}
