import {
  rootOf,
  timeoutDigest,
  type Digest,
  type MemberIndex,
  type BlockProposal,
  type QuorumCertificate,
  type QuorumSignatures,
  type Sequence,
  type Signed,
  type Statement,
  type Timeout,
  type TimeoutCertificate,
  type TimeoutSignature,
  type View,
  type ViewProof,
  type Vote,
} from '@concordat/protocol';
import type { AdversaryTools } from '../adversary';
import { sumOfShares } from '../../keys/stub-shares';

/** The number of views before the newest for which observed messages are retained. */
const REMEMBERED_VIEWS = 64;

/** The votes for one block. */
interface BlockVotes {
  readonly view: View;
  readonly sequence: Sequence;
  readonly votes: Map<MemberIndex, Signed<Vote>>;
}

/**
 * The blocks, votes and timeouts that a Byzantine member has observed. The member can build certificates from them, but
 * cannot forge other members' signatures.
 */
export class ObservedMessages {
  private readonly blocks = new Map<Digest, Signed<BlockProposal>>();
  private readonly votesByBlock = new Map<Digest, BlockVotes>();
  private readonly known = new Map<Digest, QuorumCertificate>();
  private readonly timeouts = new Map<View, Map<MemberIndex, Signed<Timeout>>>();
  private readonly ends = new Map<View, TimeoutCertificate>();
  private newestView = 0;

  constructor(private readonly tools: Pick<AdversaryTools, 'committee' | 'hash' | 'signer' | 'self'>) {}

  /** The highest view seen in a proposal, timeout or sync message. */
  get newest(): View {
    return this.newestView as View;
  }

  /** Records a message from any sender. */
  note(message: Signed): void {
    if (message.kind === 'proposal') this.blocks.set(message.digest, message);
    if (message.kind === 'vote') this.noteVote(message);
    if (message.kind === 'timeout') this.timeoutsOf(message.view).set(message.sender, message);
    if (message.kind === 'proposal' || message.kind === 'timeout' || message.kind === 'syncInfo') {
      const { justify, timeouts } = message;
      if (justify !== undefined) this.known.set(justify.digest, justify);
      if (timeouts !== undefined) this.ends.set(timeouts.view, timeouts);
      this.advance(message.view);
    }
  }

  /** Returns the observed blocks of a view. */
  blocksOf(view: View): Signed<BlockProposal>[] {
    return [...this.blocks.values()].filter((block) => block.view === view);
  }

  /**
   * Returns a block's certificate, either observed in a message or built from observed votes. Returns undefined if
   * neither is possible yet.
   */
  certificateOf(digest: Digest): QuorumCertificate | undefined {
    const known = this.known.get(digest);
    const blockVotes = this.votesByBlock.get(digest);
    if (known !== undefined || blockVotes === undefined) return known;
    const votes = [...blockVotes.votes.values()].sort((a, b) => a.sender - b.sender);
    if (!this.tools.committee.isQuorum(votes.map(({ sender }) => sender))) return undefined;
    const made = { view: blockVotes.view, sequence: blockVotes.sequence, digest, signatures: this.signaturesOf(votes) };
    this.known.set(digest, made);
    return made;
  }

  private signaturesOf(votes: readonly Signed<Vote>[]): QuorumSignatures {
    const shares = votes.flatMap(({ sender, share }) => (share === undefined ? [] : [{ sender, signature: share }]));
    return shares.length > 0 ? sumOfShares(shares) : votes.map(({ sender, signature }) => ({ sender, signature }));
  }

  /** All known block certificates, oldest first. */
  get certificates(): readonly QuorumCertificate[] {
    return [...this.known.values()].sort((a, b) => a.view - b.view);
  }

  /** Returns an observed timeout certificate for a view, or undefined if there is none. */
  endOf(view: View): TimeoutCertificate | undefined {
    return this.ends.get(view);
  }

  /**
   * Builds a timeout certificate from the TIMEOUTs that report the oldest blocks. Returns that certificate with the
   * oldest block certificate that a leader may then build on. This member's own TIMEOUT claims to know only the epoch's
   * root block. Returns undefined until a quorum has timed out.
   */
  oldestEnd(view: View): ViewProof | undefined {
    const { committee, self } = this.tools;
    const received = [...this.timeoutsOf(view).values()].filter(({ sender }) => sender !== self);
    received.sort((a, b) => a.highest.view - b.highest.view);
    const timeouts: TimeoutSignature[] = [this.timeoutAtRoot(view)];
    for (const { sender, highest, signature, justify } of received) {
      timeouts.push({ sender, highest, signature });
      if (committee.isQuorum(timeouts.map((timeout) => timeout.sender)))
        return { justify, timeouts: { view, timeouts: timeouts.sort((a, b) => a.sender - b.sender) } };
    }
    return undefined;
  }

  private timeoutAtRoot(view: View): TimeoutSignature {
    const { committee, hash, signer, self } = this.tools;
    const { view: rootView, digest } = rootOf(hash, committee);
    const highest = { view: rootView, digest };
    const statement: Statement = {
      kind: 'timeout',
      epoch: committee.epoch,
      view,
      sequence: 0 as Sequence,
      digest: timeoutDigest(hash, highest),
      sender: self,
    };
    return { sender: self, highest, signature: signer.sign(statement) };
  }

  private noteVote(vote: Signed<Vote>): void {
    const { view, sequence, digest, sender } = vote;
    const blockVotes = this.votesByBlock.get(digest) ?? { view, sequence, votes: new Map<MemberIndex, Signed<Vote>>() };
    blockVotes.votes.set(sender, vote);
    this.votesByBlock.set(digest, blockVotes);
  }

  private timeoutsOf(view: View): Map<MemberIndex, Signed<Timeout>> {
    return this.timeouts.getOrInsertComputed(view, () => new Map<MemberIndex, Signed<Timeout>>());
  }

  private advance(view: View): void {
    if (view <= this.newestView) return;
    this.newestView = view;
    const below = view - REMEMBERED_VIEWS;
    for (const held of [this.blocks, this.votesByBlock, this.known])
      for (const [digest, one] of held) if (one.view < below) held.delete(digest);
    for (const held of [this.timeouts, this.ends])
      for (const ended of held.keys()) if (ended < below) held.delete(ended);
  }
}
