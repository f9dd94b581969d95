import {
  NULL_DIGEST,
  signMessage,
  type Batch,
  type Digest,
  type MemberIndex,
  type PrePrepare,
  type Signed,
  type Verified,
} from '@concordat/protocol';
import { othersOf, type Adversary, type AdversaryTools } from './adversary';
import { packetOf } from '../world/packet';
import { anotherBatch } from './linear/blocks';

/**
 * Proposes two batches for one slot, one to each half of the other members. It adds matching votes, so that each half
 * sees an honest leader. It serves either batch on request.
 */
export class EquivocatingLeader implements Adversary {
  private readonly twins = new Map<Digest, Batch>();
  private readonly deceived: ReadonlySet<MemberIndex>;
  /** A member that receives both proposals, and so has proof of the equivocation. */
  private readonly witness: MemberIndex | undefined;

  constructor(private readonly tools: AdversaryTools) {
    const others = tools.random.shuffled(othersOf(tools));
    this.deceived = new Set(others.slice(0, Math.ceil(others.length / 2)));
    this.witness = tools.random.chance(0.5) ? others[0] : undefined;
  }

  divert(message: Signed, to: MemberIndex): readonly Signed[] {
    if (message.kind === 'prePrepare' && message.batch !== undefined) {
      const twin = this.twinOf(message, message.batch);
      if (!this.deceived.has(to)) return [message];
      const deceit = [this.propose(message, twin), this.vote(message, twin.digest)];
      return to === this.witness ? [...deceit, message] : deceit;
    }
    if (message.kind === 'commit' && this.deceived.has(to)) {
      const twin = this.twins.get(message.digest);
      if (twin !== undefined)
        return [signMessage(this.tools.signer, { ...voteOf(message), kind: 'commit', digest: twin.digest })];
    }
    return [message];
  }

  observe(message: Verified): void {
    if (message.kind !== 'fetch') return;
    for (const batch of this.twins.values()) {
      if (!message.batches.includes(batch.digest)) continue;
      const supply = signMessage(this.tools.signer, {
        kind: 'batch',
        view: message.view,
        sequence: message.sequence,
        batch,
      });
      this.tools.transmit(message.sender, packetOf(supply));
    }
  }

  private twinOf(message: Signed<PrePrepare>, batch: Batch): Batch {
    return this.twins.getOrInsertComputed(message.digest, () => anotherBatch(this.tools, batch));
  }

  private propose(message: Signed<PrePrepare>, batch: Batch): Signed {
    return signMessage(this.tools.signer, { ...voteOf(message), kind: 'prePrepare', digest: batch.digest, batch });
  }

  /** Creates the COMMIT in advance. A Byzantine member need not wait for a quorum. */
  private vote(message: Signed, digest: Digest): Signed {
    return signMessage(this.tools.signer, { ...voteOf(message), kind: 'commit', digest });
  }
}

const voteOf = ({ view, sequence }: Signed): Pick<Signed, 'view' | 'sequence'> => ({ view, sequence });

/** Sends PREPARE and COMMIT for every digest that it sees in a slot, and for the null digest. */
export class DoubleVoter implements Adversary {
  /** The digests seen in each slot, keyed by "view sequence". */
  private readonly digestsBySlot = new Map<string, Set<Digest>>();

  constructor(private readonly tools: AdversaryTools) {}

  divert(message: Signed, to: MemberIndex): readonly Signed[] {
    if (message.kind !== 'prepare' && message.kind !== 'commit') return [message];
    const others = [...this.digestsAt(message)].filter((digest) => digest !== message.digest);
    const votes = others.map((digest) =>
      signMessage(this.tools.signer, { ...voteOf(message), kind: message.kind, digest }),
    );
    // Half of the members receive the votes in the opposite order, so the two halves count different votes.
    return to % 2 === 0 ? [message, ...votes] : [...votes, message];
  }

  observe(message: Verified): void {
    if (message.kind !== 'prePrepare' && message.kind !== 'prepare') return;
    const known = this.digestsAt(message);
    if (known.has(message.digest)) return;
    known.add(message.digest);
    for (const to of othersOf(this.tools)) {
      for (const kind of ['prepare', 'commit'] as const) {
        const leads = this.tools.committee.leaderOf(message.view) === this.tools.self;
        if (kind === 'prepare' && leads) continue;
        this.tools.transmit(
          to,
          packetOf(signMessage(this.tools.signer, { ...voteOf(message), kind, digest: message.digest })),
        );
      }
    }
  }

  private digestsAt({ view, sequence }: Signed): Set<Digest> {
    const key = `${String(view)} ${String(sequence)}`;
    return this.digestsBySlot.getOrInsertComputed(key, () => new Set([NULL_DIGEST]));
  }
}
