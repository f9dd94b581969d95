import {
  UNDECIDED_MAX,
  type CheckpointCertificate,
  type CheckpointContent,
  type CommitCertificate,
  type CommitChain,
  type PreparedCertificate,
} from './certificates';
import { BLS_SIGNATURE_BYTES } from '../epochs/epoch-table';
import type { MemberIndex, Sequence, View } from '../ids';
import { readMemberSet, writeMemberSet } from '../epochs/member-set';
import { isAggregate, type QuorumSignatures, type VoteSignature } from './quorum-signatures';
import { LayoutError, type Reader, type Writer } from '../wire';

/** The size limits of a certificate, from the member table. */
export interface CertificateLimits {
  readonly membersMax: number;
  readonly signatureBytesMax: number;
  /** True if commit certificates include a chain of blocks, as in HotStuff. */
  readonly chained: boolean;
}

/**
 * A special value of the signature count, which means that a BLS aggregate follows instead of a list. No real list can
 * have this many signatures.
 */
const AGGREGATE = 0xffff;
/** The flag that is added to the signature count of a fast-path commit certificate. */
const UNANIMOUS = 0x8000;

/** Appends a quorum's signatures, as a list or as an aggregate. */
export function writeSignatures(writer: Writer, signatures: QuorumSignatures, mark = 0): void {
  if (isAggregate(signatures)) {
    writer.u16(AGGREGATE);
    writeMemberSet(writer, signatures.signers);
    writer.raw(signatures.signature);
    return;
  }
  writer.u16(mark + signatures.length);
  for (const { sender, signature } of signatures) writer.u16(sender).short(signature);
}

/** Decodes a list of signatures. Throws a LayoutError on malformed input. */
function readSignatureList(reader: Reader, limits: CertificateLimits): VoteSignature[] {
  return readListed(reader, reader.count(limits.membersMax, 4), limits);
}

/** Decodes a quorum's signatures, as a list or as an aggregate. Throws a LayoutError on malformed input. */
export function readSignatures(reader: Reader, limits: CertificateLimits, count = reader.u16()): QuorumSignatures {
  if (count !== AGGREGATE) return readListed(reader, reader.checkCount(count, limits.membersMax, 4), limits);
  return { signers: readMemberSet(reader, limits.membersMax), signature: reader.raw(BLS_SIGNATURE_BYTES) };
}

function readListed(reader: Reader, count: number, limits: CertificateLimits): VoteSignature[] {
  const signatures: VoteSignature[] = [];
  let previous = -1;
  for (let i = 0; i < count; i++) {
    const sender = reader.u16() as MemberIndex;
    if (sender <= previous) throw new LayoutError('signers are not in ascending order');
    previous = sender;
    signatures.push({ sender, signature: reader.short(limits.signatureBytesMax) });
  }
  return signatures;
}

/** Appends the content of a checkpoint. */
export function writeContent(writer: Writer, content: CheckpointContent): void {
  writer.digest(content.stateDigest).u64(content.boundary).digest(content.nextTableHash);
}

/** Decodes the content of a checkpoint. Throws a LayoutError on malformed input. */
export const readContent = (reader: Reader): CheckpointContent => ({
  stateDigest: reader.digest(),
  boundary: reader.u64() as Sequence,
  nextTableHash: reader.digest(),
});

/** Appends a commit certificate. */
export function writeCommitCertificate(writer: Writer, certificate: CommitCertificate): void {
  writer.u64(certificate.view).u64(certificate.sequence).digest(certificate.digest);
  writeSignatures(writer, certificate.signatures, certificate.unanimous === true ? UNANIMOUS : 0);
  if (certificate.chain === undefined) return;
  const { parent, above } = certificate.chain;
  writer.u64(parent.view).digest(parent.digest).u16(above.length);
  for (const { view, batch } of above) writer.u64(view).digest(batch);
}

/** Decodes a commit certificate. Throws a LayoutError on malformed input. */
export function readCommitCertificate(reader: Reader, limits: CertificateLimits): CommitCertificate {
  const slot = { view: reader.u64() as View, sequence: reader.u64() as Sequence, digest: reader.digest() };
  const count = reader.u16();
  if (count >= UNANIMOUS && count !== AGGREGATE && !limits.chained)
    return { ...slot, signatures: readSignatures(reader, limits, count - UNANIMOUS), unanimous: true };
  const certificate = { ...slot, signatures: readSignatures(reader, limits, count) };
  return limits.chained ? { ...certificate, chain: readChain(reader) } : certificate;
}

function readChain(reader: Reader): CommitChain {
  const parent = { view: reader.u64() as View, digest: reader.digest() };
  const count = reader.count(UNDECIDED_MAX, 40);
  const above: CommitChain['above'][number][] = [];
  for (let i = 0; i < count; i++) above.push({ view: reader.u64() as View, batch: reader.digest() });
  return { parent, above };
}

/** Appends a prepared certificate. */
export function writePreparedCertificate(writer: Writer, certificate: PreparedCertificate): void {
  writer.u64(certificate.view).u64(certificate.sequence).digest(certificate.digest).short(certificate.leaderSignature);
  writeSignatures(writer, certificate.signatures);
}

/** Decodes a prepared certificate. Throws a LayoutError on malformed input. */
export function readPreparedCertificate(reader: Reader, limits: CertificateLimits): PreparedCertificate {
  return {
    view: reader.u64() as View,
    sequence: reader.u64() as Sequence,
    digest: reader.digest(),
    leaderSignature: reader.short(limits.signatureBytesMax),
    signatures: readSignatureList(reader, limits),
  };
}

/** Appends a checkpoint certificate. */
export function writeCheckpointCertificate(writer: Writer, certificate: CheckpointCertificate): void {
  writer.u64(certificate.sequence);
  writeContent(writer, certificate.content);
  writeSignatures(writer, certificate.signatures);
}

/** Decodes a checkpoint certificate. Throws a LayoutError on malformed input. */
export function readCheckpointCertificate(reader: Reader, limits: CertificateLimits): CheckpointCertificate {
  return {
    sequence: reader.u64() as Sequence,
    content: readContent(reader),
    signatures: readSignatures(reader, limits),
  };
}
