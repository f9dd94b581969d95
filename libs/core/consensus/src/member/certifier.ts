import {
  invariant,
  reject,
  type AggregateSignature,
  type Checkpoint,
  type Commit,
  type Committee,
  type MemberIndex,
  type QuorumSignatures,
  type Rejection,
  type ShareAdder,
  type Verified,
  type Vote,
} from '@concordat/protocol';

/** The kinds of votes from which certificates are built. */
export type CertifiableVote = Verified<Commit | Vote | Checkpoint>;

/**
 * The result of combining votes. `signatures` is set once the valid votes form a quorum. `spoiled` lists the members
 * whose shares were invalid; the caller must discard their votes.
 */
export interface Certified {
  readonly signatures: QuorumSignatures | undefined;
  readonly spoiled: readonly MemberIndex[];
}

const TOO_FEW: Certified = { signatures: undefined, spoiled: [] };

/**
 * Combines matching votes into a quorum certificate, in the form that the member table specifies: a signature list or a
 * BLS aggregate (Spec §0.6, §A.4).
 */
export class Certifier {
  /**
   * The members that have sent an invalid BLS share. Their later shares are checked first and separately, so that a
   * Byzantine member cannot force a search through all shares every time. Their valid shares still count, because the
   * earlier share may have been corrupted in transit.
   */
  private readonly suspects = new Set<MemberIndex>();

  /** `add` is required if certificates are BLS aggregates. */
  constructor(
    private readonly committee: Committee,
    private readonly add: ShareAdder | undefined,
  ) {
    invariant(
      add !== undefined || committee.table.certificateForm === 'signature-list',
      'addShares must be provided when certificates are BLS aggregates',
    );
  }

  /**
   * Tries to build a certificate. `votes` must be for the same statement, from distinct members, and sorted by sender.
   */
  certify(votes: readonly CertifiableVote[]): Certified {
    const { committee, add } = this;
    if (!committee.isQuorum(votes.map(({ sender }) => sender))) return TOO_FEW;
    invariant(votes.every(followsPrevious), 'a certificate must consist of equal votes from distinct members');
    if (add === undefined || committee.table.certificateForm === 'signature-list')
      return { signatures: votes.map(({ sender, signature }) => ({ sender, signature })), spoiled: [] };
    return this.aggregate(votes, add);
  }

  private aggregate(votes: readonly CertifiableVote[], add: ShareAdder): Certified {
    const [first] = votes;
    invariant(first !== undefined, 'a quorum must not be empty');
    const { kind, epoch, view, sequence, digest } = first;
    const statement = { kind, epoch, view, sequence, digest };
    const shares = votes.flatMap(({ sender, share }) => (share === undefined ? [] : [{ sender, signature: share }]));
    const suspects = shares.filter(({ sender }) => this.suspects.has(sender));
    const spoiled = suspects.length === 0 ? [] : spoilersOf(add(statement, suspects));
    for (;;) {
      const left = shares.filter(({ sender }) => !spoiled.includes(sender));
      if (!this.committee.isQuorum(left.map(({ sender }) => sender))) return { signatures: undefined, spoiled };
      const sum = add(statement, left);
      if (isSum(sum)) return { signatures: sum, spoiled };
      invariant(sum.length > 0, 'a failed aggregation must identify at least one invalid share');
      for (const member of sum) this.suspects.add(member);
      spoiled.push(...sum);
    }
  }
}

function followsPrevious(vote: CertifiableVote, index: number, votes: readonly CertifiableVote[]): boolean {
  const previous = index === 0 ? undefined : votes[index - 1];
  if (previous === undefined) return true;
  const { sender, view, sequence, digest } = previous;
  return sender < vote.sender && view === vote.view && sequence === vote.sequence && digest === vote.digest;
}

const isSum = (sum: AggregateSignature | readonly MemberIndex[]): sum is AggregateSignature => 'signers' in sum;

const spoilersOf = (sum: AggregateSignature | readonly MemberIndex[]): MemberIndex[] => (isSum(sum) ? [] : [...sum]);

/** Returns the rejection for a vote whose BLS share is invalid. */
export const spoiledShare = (kind: CertifiableVote['kind']): Rejection =>
  reject('bad_share', `${kind}: the BLS share is invalid`);
