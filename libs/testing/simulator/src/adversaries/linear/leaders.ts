import type { Digest, MemberIndex, BlockProposal, Signed, Verified, View, ViewProof } from '@concordat/protocol';
import { othersOf, type Adversary, type AdversaryTools } from '../adversary';
import { propose } from './blocks';
import { ObservedMessages } from './observed-messages';

/** A leader that sends each of its blocks to only some members. */
abstract class PartialLeader implements Adversary {
  private view = -1;
  private recipients: ReadonlySet<MemberIndex> = new Set();

  constructor(protected readonly tools: AdversaryTools) {}

  /** Returns the number of other members that receive the block of a view. */
  protected abstract audience(): number;

  divert(message: Signed, to: MemberIndex): readonly Signed[] {
    if (message.kind !== 'proposal' || message.sender !== this.tools.self) return [message];
    if (message.view > this.view) {
      this.view = message.view;
      this.recipients = new Set(this.tools.random.shuffled(othersOf(this.tools)).slice(0, this.audience()));
    }
    return this.recipients.has(to) ? [message] : [];
  }
}

/**
 * Sends each block, and with it the newest certificate, to one member or to a random subset that may be too small for a
 * quorum. It also refuses to serve or forward blocks.
 */
export class HidingLeader extends PartialLeader {
  protected audience(): number {
    const { random, committee } = this.tools;
    return random.chance(0.5) ? 1 : random.between(0, committee.n - 2);
  }

  override divert(message: Signed, to: MemberIndex): readonly Signed[] {
    const isSupply = message.kind === 'batch' || message.kind === 'decided' || message.kind === 'requests';
    const isForwarded = message.kind === 'proposal' && message.sender !== this.tools.self;
    return isSupply || isForwarded ? [] : super.divert(message, to);
  }
}

/**
 * A leader that sends each block to exactly f + 1 members. Those members update their locked block, while the other
 * members never see the block.
 */
export class ForceLocker extends PartialLeader {
  protected audience(): number {
    return Math.min(this.tools.committee.table.f + 1, this.tools.committee.n - 1);
  }
}

/**
 * A leader that builds its block on an outdated certificate. It does one of the following:
 *
 * - It uses the oldest certificate that the TIMEOUTs allow.
 * - It uses a certificate that is older than the TIMEOUTs allow.
 * - It uses an old certificate and includes no timeout certificate.
 */
export class StaleLeader implements Adversary {
  private readonly observed: ObservedMessages;
  private readonly forged = new Map<Digest, Signed>();

  constructor(private readonly tools: AdversaryTools) {
    this.observed = new ObservedMessages(tools);
  }

  divert(message: Signed): readonly Signed[] {
    if (message.sender !== this.tools.self) return [message];
    this.observed.note(message);
    if (message.kind !== 'proposal') return [message];
    let forged = this.forged.get(message.digest);
    if (forged === undefined) {
      const proof = this.staler(message);
      forged = proof === undefined ? message : propose(this.tools, message.view, proof, message.batch);
      this.forged.clear();
      this.forged.set(message.digest, forged);
    }
    return [forged];
  }

  observe(message: Verified): void {
    this.observed.note(message);
  }

  private staler(message: Signed<BlockProposal>): ViewProof | undefined {
    const { random } = this.tools;
    const before = message.timeouts?.view ?? ((message.view - 1) as View);
    const older = this.observed.certificates.filter(({ view }) => view < (message.justify?.view ?? 0));
    const justify = random.chance(0.3) || older.length === 0 ? undefined : random.pick(older);
    if (message.timeouts !== undefined)
      return random.chance(0.7) ? this.observed.oldestEnd(before) : { justify, timeouts: message.timeouts };
    // The previous view has a certified block. Extend it honestly in half of the cases, or nothing would ever be
    // decided.
    if (message.justify === undefined || random.chance(0.5)) return undefined;
    return { justify, timeouts: this.observed.endOf(before) };
  }
}
