import type { CommittedBlock } from '@concordat/consensus';
import {
  blockDigest,
  checkCommitCertificate,
  checkpointDigest,
  isAggregate,
  hadFeature,
  timeoutDigest,
  type AggregateSignature,
  type BlockHeader,
  type CertificateVerifier,
  type CheckpointCertificate,
  type Committee,
  type CommitCertificate,
  type CommitChain,
  type Digest,
  type Hash,
  type MemberIndex,
  type MessageKind,
  type PreparedCertificate,
  type QuorumSignatures,
  type Sequence,
  type SharedStatement,
  type Signed,
  type Statement,
  type TimeoutCertificate,
  type View,
  type ViewProof,
} from '@concordat/protocol';
import { decodeDecision, encodeDecision } from '@concordat/records';
import type { Append } from '../world/append';
import type { EpochHistory } from '../world/epoch-history';
import type { Blame, Checker } from '../watch';
import { leaderOf, tooLight, viewAfterTimeout } from './weights';

/**
 * Checks that every certificate that a correct member decides with, stores or sends is valid under the member table of
 * its epoch. The signers must be distinct, form a quorum, and have signed exactly that content. The checker counts
 * independently of the production code.
 */
export class CertificatesChecker implements Checker {
  /** The certificates already found valid. A member sends the same certificate to many receivers. */
  private readonly sound = new WeakSet<object>();

  constructor(
    private readonly blame: Blame,
    private readonly history: EpochHistory,
    private readonly hash: Hash,
    private readonly by: CertificateVerifier,
  ) {}

  executed(member: MemberIndex, block: CommittedBlock): void {
    const { sequence, certificate } = block;
    if (certificate.sequence !== sequence)
      this.blame(
        'certificate',
        member,
        `executed ${String(sequence)} by a certificate for ${String(certificate.sequence)}`,
      );
    const { chain } = certificate;
    const wrong =
      chain === undefined
        ? this.wrongInCommit(certificate)
        : (this.wrongInChain(certificate, chain) ?? this.wrongInBytes(block));
    this.expect(member, certificate, wrong);
  }

  durable(member: MemberIndex, appends: readonly Append[]): void {
    for (const record of appends) {
      if (record.kind === 'prepared') this.checkPrepared(member, record.certificate);
      if (record.kind === 'stable') this.checkStable(member, record.certificate);
      if (record.kind === 'proposal') this.checkViewProof(member, record.message, record.message);
    }
  }

  signed(member: MemberIndex, message: Signed): void {
    if (message.kind === 'proposal' || message.kind === 'timeout') this.checkViewProof(member, message, message);
    if (message.kind !== 'viewChange') return;
    if (message.stable !== undefined) this.checkStable(member, message.stable);
    for (const certificate of message.prepared) this.checkPrepared(member, certificate);
  }

  sent(member: MemberIndex, _to: MemberIndex, message: Signed): void {
    if (message.kind === 'syncInfo') this.checkViewProof(member, message, message);
    if (message.kind === 'stable') this.checkStable(member, message.certificate);
  }

  /**
   * Checks the certificates that a HotStuff message carries: the block certificate and the timeout certificate. One of
   * them must justify entering the message's view.
   */
  private checkViewProof(member: MemberIndex, { epoch, view }: Signed, { justify, timeouts }: ViewProof): void {
    const committee = this.history.epochs.of(epoch);
    if (committee === undefined) return;
    if (justify !== undefined && !this.sound.has(justify)) {
      const { sequence, digest, signatures } = justify;
      const wrong = this.wrongIn('vote', { view: justify.view, sequence, digest }, signatures, [], committee);
      this.expect(member, justify, wrong);
    }
    if (timeouts !== undefined && !this.sound.has(timeouts))
      this.expect(member, timeouts, this.wrongInTimeouts(timeouts, committee));
    const justified = justify?.view ?? 0;
    const newest = Math.max(0, ...(timeouts?.timeouts ?? []).map(({ highest }) => highest.view));
    const entered =
      justified + 1 === view ||
      (timeouts !== undefined && viewAfterTimeout(committee, timeouts.view) === view && newest <= justified);
    if (!entered)
      this.blame(
        'view-proof',
        member,
        `view ${String(view)} after view ${String(justified)} was certified, and view ${String(timeouts?.view)} timed out at members that know of view ${String(newest)}`,
      );
  }

  private checkPrepared(member: MemberIndex, certificate: PreparedCertificate): void {
    if (!this.sound.has(certificate)) this.expect(member, certificate, this.wrongInPrepared(certificate));
  }

  private checkStable(member: MemberIndex, certificate: CheckpointCertificate): void {
    if (!this.sound.has(certificate)) this.expect(member, certificate, this.wrongInStable(certificate));
  }

  private expect(
    member: MemberIndex,
    certificate: { readonly sequence: Sequence } | TimeoutCertificate,
    wrong: string | undefined,
  ): void {
    if (wrong === undefined) {
      this.sound.add(certificate);
      return;
    }
    const what =
      'sequence' in certificate ? String(certificate.sequence) : `giving up view ${String(certificate.view)}`;
    this.blame('certificate', member, `a certificate for ${what}: ${wrong}`);
  }

  private wrongInCommit({ view, sequence, digest, signatures, unanimous }: CommitCertificate): string | undefined {
    if (unanimous !== true) return this.wrongIn('commit', { view, sequence, digest }, signatures, []);
    const committee = this.history.epochs.at(sequence);
    const { members } = committee.table;
    if (isAggregate(signatures) || !hadFeature(committee.table, 'fastPath')) return 'its epoch has no fast path';
    const leader = leaderOf(committee, view);
    const signed = new Map(signatures.map(({ sender, signature }) => [sender, signature]));
    const absent = members.findIndex(({ isolated }, place) => !isolated && !signed.has(place as MemberIndex));
    if (absent >= 0) return `member ${String(absent)} has not voted`;
    const leaderSignature = signed.get(leader) ?? new Uint8Array(0);
    const prepares = signatures.filter(({ sender }) => sender !== leader);
    return this.wrongInPrepared({ view, sequence, digest, leaderSignature, signatures: prepares });
  }

  /**
   * Checks the chain of blocks in a HotStuff commit certificate. Rebuilds each block's header, starting at the decided
   * block, and checks the views and the final votes.
   */
  private wrongInChain(certificate: CommitCertificate, { parent, above }: CommitChain): string | undefined {
    const { view, sequence, digest, signatures } = certificate;
    let top: BlockHeader = { view, sequence, parent, batch: digest };
    const views: number[] = [parent.view, view];
    for (const block of above) {
      const below = { view: top.view, digest: blockDigest(this.hash, top) };
      top = { view: block.view, sequence: (top.sequence + 1) as Sequence, parent: below, batch: block.batch };
      views.push(block.view);
    }
    if (above.length < 2) return `only ${String(above.length)} blocks extend the decided block`;
    if (views.some((each, index) => index > 0 && each <= (views[index - 1] ?? 0))) return 'its views do not ascend';
    const [first = 0, second = 0, third = 0] = views.slice(-3);
    if (second !== first + 1 || third !== second + 1) return `its last views are ${views.slice(-3).join(', ')}`;
    const content = { view: top.view, sequence: top.sequence, digest: blockDigest(this.hash, top) };
    return this.wrongIn('vote', content, signatures, [], this.history.epochs.at(sequence));
  }

  /** Checks that the certificate is still valid after it is encoded and decoded, as other members will read it. */
  private wrongInBytes(block: CommittedBlock): string | undefined {
    const durationsMs = (block.batch?.envelopes ?? []).map(() => 0);
    const bytes = encodeDecision({ ...block, view: block.certificate.view, durationsMs });
    const committee = this.history.epochs.at(block.sequence);
    const { certificate } = decodeDecision(this.hash, bytes);
    return checkCommitCertificate(committee, this.hash, certificate, this.by)?.reason;
  }

  private wrongInTimeouts({ view, timeouts }: TimeoutCertificate, committee: Committee): string | undefined {
    const signers = new Set<MemberIndex>();
    for (const { sender, highest, signature } of timeouts) {
      if (signers.has(sender)) return `member ${String(sender)} counts twice`;
      signers.add(sender);
      const digest = timeoutDigest(this.hash, highest);
      const statement: Statement = {
        kind: 'timeout',
        epoch: committee.epoch,
        view,
        sequence: 0 as Sequence,
        digest,
        sender,
      };
      if (!this.by.verifyStatement(statement, signature)) return `member ${String(sender)} did not sign it`;
    }
    return tooLight(committee, signers);
  }

  private wrongInPrepared(certificate: PreparedCertificate): string | undefined {
    const { view, sequence, digest, leaderSignature, signatures } = certificate;
    const committee = this.history.epochs.at(sequence);
    const leader = leaderOf(committee, view);
    const proposal: Statement = { kind: 'prePrepare', epoch: committee.epoch, view, sequence, digest, sender: leader };
    if (!this.by.verifyStatement(proposal, leaderSignature))
      return `its leader, member ${String(leader)}, did not sign it`;
    return this.wrongIn('prepare', { view, sequence, digest }, signatures, [leader]);
  }

  private wrongInStable({ sequence, content, signatures }: CheckpointCertificate): string | undefined {
    const digest = checkpointDigest(this.hash, sequence, content);
    return this.wrongIn('checkpoint', { view: 0 as View, sequence, digest }, signatures, []);
  }

  private wrongIn(
    kind: MessageKind,
    content: { readonly view: View; readonly sequence: Sequence; readonly digest: Digest },
    signatures: QuorumSignatures,
    already: readonly MemberIndex[],
    committee: Committee = this.history.epochs.at(content.sequence),
  ): string | undefined {
    if (isAggregate(signatures)) return this.wrongInAggregate({ kind, epoch: committee.epoch, ...content }, signatures);
    const signers = new Set<MemberIndex>(already);
    for (const { sender, signature } of signatures) {
      if (signers.has(sender)) return `member ${String(sender)} counts twice`;
      signers.add(sender);
      if (!this.by.verifyStatement({ kind, epoch: committee.epoch, ...content, sender }, signature))
        return `member ${String(sender)} did not sign it`;
    }
    return tooLight(committee, signers);
  }

  private wrongInAggregate(statement: SharedStatement, aggregate: AggregateSignature): string | undefined {
    const committee = this.history.epochs.of(statement.epoch);
    if (committee?.table.certificateForm !== 'bls-aggregate') return 'it is an aggregate, its epoch has lists';
    const signers = new Set(aggregate.signers);
    if (signers.size < aggregate.signers.length) return 'a signer counts twice';
    return this.by.verifyAggregate(statement, aggregate)
      ? tooLight(committee, signers)
      : 'not all of its signers signed it';
  }
}
