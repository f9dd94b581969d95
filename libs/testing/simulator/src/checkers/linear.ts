import type { CommittedBlock } from '@concordat/consensus';
import {
  blockDigest,
  rootOf,
  type BlockReference,
  type Digest,
  type Epoch,
  type Hash,
  type MemberIndex,
  type Sequence,
  type Signed,
} from '@concordat/protocol';
import type { Append } from '../world/append';
import type { EpochHistory } from '../world/epoch-history';
import { statementText } from '../trace-text';
import type { Blame, Checker, Seat } from '../watch';
import type { BlockIndex } from './blocks';
import { leaderOf, tooLight } from './weights';

/** The constraints that a member's earlier votes place on it in one epoch. */
interface VoteConstraint {
  readonly locked: BlockReference;
  /** For each vote of the member, its height and the view of the certificate that it has built on. */
  readonly justified: readonly { readonly sequence: number; readonly view: number }[];
}

interface VoteConstraints {
  /** The constraints from durable votes, which survive restarts. */
  durable: VoteConstraint;
  /**
   * The constraints from all votes, including those that are signed but not yet durable. A crash resets this field to
   * `durable`, because votes that were not durable were never sent.
   */
  signed: VoteConstraint;
}

/**
 * Checks the HotStuff rules (Spec §4). The checker sees all blocks and all votes of correct members, and computes each
 * member's locked block independently. The rules are:
 *
 * - No view has two blocks that could both be certified if all faulty members voted for both.
 * - No member votes against its locked block, or for a block that was never proposed.
 * - Leaders propose only in their own views, and votes go only to the next leader.
 * - A member's TIMEOUT reports a certificate at least as new as any that the member's votes have built on, so that the
 *   next leader can satisfy the member's lock. A restart drops the proposals up to the stable checkpoint, so the votes for
 *   them are exempt afterwards. Their locks are older than a decided block, and reject no proposal that extends it.
 */
export class LinearChecker implements Checker {
  private readonly seats = new Map<MemberIndex, Seat>();
  private readonly constraints = new Map<MemberIndex, Map<Epoch, VoteConstraints>>();
  /** The indexes of the correct voters, by "epoch view" and then by block. */
  private readonly votes = new Map<string, Map<Digest, Set<MemberIndex>>>();
  /** The digest of the block decided at each sequence. */
  private readonly decided = new Map<Sequence, Digest>();
  /** The sequence of each member's durable stable checkpoint: now, and when the member last started. */
  private readonly stable = new Map<MemberIndex, number>();
  private readonly stableAtStart = new Map<MemberIndex, number>();

  constructor(
    private readonly blame: Blame,
    private readonly hash: Hash,
    private readonly history: EpochHistory,
    private readonly blocks: BlockIndex,
    private readonly isCorrect: (member: MemberIndex) => boolean,
  ) {}

  began(member: MemberIndex, seat: Seat): void {
    this.seats.set(member, seat);
    this.stableAtStart.set(member, this.stable.get(member) ?? 0);
  }

  stopped(member: MemberIndex): void {
    for (const constraints of this.constraints.get(member)?.values() ?? []) constraints.signed = constraints.durable;
  }

  signed(member: MemberIndex, message: Signed): void {
    switch (message.kind) {
      case 'vote':
        this.checkVote(member, message);
        this.tighten(member, message, ['signed']);
        break;
      case 'timeout': {
        const dropped = this.stableAtStart.get(member) ?? 0;
        const kept = this.of(member, message.epoch).signed.justified.filter(({ sequence }) => sequence > dropped);
        const justified = Math.max(0, ...kept.map(({ view }) => view));
        if (message.highest.view < justified) {
          const text = `${statementText(message)} names view ${String(message.highest.view)}`;
          this.blame('hidden-certificate', member, `${text}, but its votes build on view ${String(justified)}`);
        }
        break;
      }
      case 'proposal':
        if (!this.leads(member, message, message.view))
          this.blame('leader', member, `${statementText(message)} in a view that another member leads`);
        break;
      default:
    }
  }

  sent(member: MemberIndex, to: MemberIndex, message: Signed): void {
    if (message.kind !== 'vote' || this.history.senderOf(message) !== member) return;
    if (!this.leads(to, message, message.view + 1))
      this.blame('vote-path', member, `sent ${statementText(message)} to member ${String(to)}`);
  }

  durable(member: MemberIndex, appends: readonly Append[]): void {
    for (const kept of appends) {
      if (kept.kind === 'vote' && kept.message.kind === 'vote') {
        this.count(member, kept.message);
        this.tighten(member, kept.message, ['durable']);
      }
      if (kept.kind === 'stable') this.stable.set(member, kept.certificate.sequence);
      if (kept.kind === 'decision') this.commit(member, kept.block, ['durable', 'signed']);
    }
  }

  executed(member: MemberIndex, block: CommittedBlock): void {
    const digest = this.digestOf(block);
    if (digest === undefined) return;
    const first = this.decided.get(block.sequence) ?? digest;
    this.decided.set(block.sequence, first);
    if (first !== digest)
      this.blame('agreement', member, `decided block ${digest} at ${String(block.sequence)}, others ${first}`);
    this.commit(member, block, ['signed']);
  }

  private checkVote(member: MemberIndex, vote: Signed): void {
    const block = this.blocks.get(vote.digest);
    if (block?.view !== vote.view || block.sequence !== vote.sequence || block.epoch !== vote.epoch) {
      this.blame('lock', member, `signed ${statementText(vote)}, but no member proposed that block`);
      return;
    }
    const { locked } = this.of(member, vote.epoch).signed;
    if (block.parent.view > locked.view || this.blocks.extends(block.parent, locked) === true) return;
    const lock = `block ${locked.digest} of view ${String(locked.view)}`;
    this.blame('lock', member, `signed ${statementText(vote)} on view ${String(block.parent.view)}, locked on ${lock}`);
  }

  private count(member: MemberIndex, { epoch, view, digest, sender }: Signed): void {
    const committee = this.history.epochs.of(epoch);
    if (committee === undefined) return;
    const key = `${String(epoch)} ${String(view)}`;
    const votes = this.votes.get(key) ?? new Map<Digest, Set<MemberIndex>>();
    this.votes.set(key, votes);
    const voters = votes.get(digest) ?? new Set();
    votes.set(digest, voters.add(sender));
    if (votes.size < 2) return;
    const faulty = committee.indexesInOrder.filter((index) => {
      const node = this.history.nodeAt(epoch, index);
      return node === undefined || !this.isCorrect(node);
    });
    const certified = [...votes].filter(
      ([, voterIndexes]) => tooLight(committee, [...voterIndexes, ...faulty]) === undefined,
    );
    if (certified.length > 1)
      this.blame(
        'two-quorums',
        member,
        `blocks ${certified.map(([block]) => block).join(' and ')} of view ${String(view)}`,
      );
  }

  /**
   * Updates a member's constraints after a vote: its locked block, and the certificates that its votes have built on.
   */
  private tighten(member: MemberIndex, { epoch, digest }: Signed, where: readonly (keyof VoteConstraints)[]): void {
    const block = this.blocks.get(digest);
    if (block === undefined) return;
    const constraints = this.of(member, epoch);
    const lock = this.blocks.lockedBy(block);
    for (const field of where) {
      const { locked, justified } = constraints[field];
      constraints[field] = {
        locked: lock !== undefined && lock.view > locked.view ? lock : locked,
        justified: [...justified, { sequence: block.sequence, view: block.parent.view }],
      };
    }
  }

  /**
   * Sets a member's locked block to a decided block, unless the member is already locked on a block of the same or a
   * later view.
   */
  private commit(member: MemberIndex, block: CommittedBlock, where: readonly (keyof VoteConstraints)[]): void {
    const digest = this.digestOf(block);
    const seat = this.seats.get(member);
    if (digest === undefined || seat === undefined) return;
    const { view } = block.certificate;
    const constraints = this.of(member, seat.committee.epoch);
    for (const field of where)
      if (view > constraints[field].locked.view)
        constraints[field] = { ...constraints[field], locked: { view, digest } };
  }

  /** Returns the digest of a decided block, or undefined if the decision has no block chain. */
  private digestOf({ certificate: { view, sequence, digest: batch, chain } }: CommittedBlock): Digest | undefined {
    return chain === undefined ? undefined : blockDigest(this.hash, { view, sequence, parent: chain.parent, batch });
  }

  private leads(node: MemberIndex, { epoch }: Signed, view: number): boolean {
    const committee = this.history.epochs.of(epoch);
    return committee !== undefined && this.history.nodeAt(epoch, leaderOf(committee, view as Signed['view'])) === node;
  }

  private of(member: MemberIndex, epoch: Epoch): VoteConstraints {
    const ofMember = this.constraints.get(member) ?? new Map<Epoch, VoteConstraints>();
    this.constraints.set(member, ofMember);
    let constraints = ofMember.get(epoch);
    if (constraints === undefined) {
      const committee = this.history.epochs.of(epoch);
      const root = { view: 0 as Signed['view'], digest: '' as Digest };
      const none: VoteConstraint = {
        locked: committee === undefined ? root : rootOf(this.hash, committee),
        justified: [],
      };
      constraints = { durable: none, signed: none };
      ofMember.set(epoch, constraints);
    }
    return constraints;
  }
}
