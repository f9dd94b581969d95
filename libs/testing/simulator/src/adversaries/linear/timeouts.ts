import {
  justifiedBy,
  signMessage,
  timeoutDigest,
  type MemberIndex,
  type QuorumCertificate,
  type Sequence,
  type Signed,
  type Timeout,
  type TimeoutCertificate,
  type Verified,
  type View,
  type ViewProof,
} from '@concordat/protocol';
import { othersOf, type Adversary, type AdversaryTools } from '../adversary';
import { packetOf } from '../../world/packet';
import { withoutFirst } from '../shares';
import { ObservedMessages } from './observed-messages';

/**
 * Sends two different TIMEOUTs for a view, with different certificates, to the two halves of the other members. It also
 * times out views that have only just started.
 */
export class DoubleTimeouts implements Adversary {
  private readonly observed: ObservedMessages;
  private readonly deceived: ReadonlySet<MemberIndex>;
  private second: Signed | undefined;

  constructor(private readonly tools: AdversaryTools) {
    this.observed = new ObservedMessages(tools);
    const others = tools.random.shuffled(othersOf(tools));
    this.deceived = new Set(others.slice(0, Math.ceil(others.length / 2)));
  }

  divert(message: Signed, to: MemberIndex): readonly Signed[] {
    if (message.kind !== 'timeout' || message.sender !== this.tools.self) return [message];
    if (this.second?.view !== message.view) this.second = this.another(message);
    if (this.second === undefined || !this.deceived.has(to)) return [message];
    return this.tools.random.chance(0.5) ? [this.second] : [this.second, message];
  }

  observe(message: Verified): void {
    this.observed.note(message);
  }

  act(): void {
    const { tools, observed } = this;
    const justify = observed.certificates.at(-1);
    if (justify === undefined || !tools.random.chance(0.2)) return;
    const packet = packetOf(signTimeout(tools, (justify.view + 1) as View, { justify, timeouts: undefined }));
    for (const to of othersOf(tools)) tools.transmit(to, packet);
  }

  /**
   * Creates a second TIMEOUT for the same view, with an older or newer certificate that other members would still
   * accept.
   */
  private another({ view, justify, timeouts }: Signed<Timeout>): Signed | undefined {
    const oldest = this.observed.oldestEnd(timeouts?.view ?? ((view - 1) as View));
    if (oldest !== undefined && oldest.justify?.digest !== justify?.digest)
      return signTimeout(this.tools, view, oldest);
    if (timeouts === undefined) return undefined;
    const least = Math.max(0, ...timeouts.timeouts.map(({ highest }) => highest.view));
    const others = this.observed.certificates.filter(
      (other) => other.view >= least && other.view < view - 1 && other.digest !== justify?.digest,
    );
    const root: readonly undefined[] = least === 0 && justify !== undefined ? [undefined] : [];
    const choice: readonly (QuorumCertificate | undefined)[] = [...others, ...root];
    return choice.length === 0
      ? undefined
      : signTimeout(this.tools, view, { justify: this.tools.random.pick(choice), timeouts });
  }
}

/** Sends false sync messages to lagging members: unproven views, and certificates with too few signatures. */
export class FalseSync implements Adversary {
  private readonly observed: ObservedMessages;

  constructor(private readonly tools: AdversaryTools) {
    this.observed = new ObservedMessages(tools);
  }

  divert(message: Signed): readonly Signed[] {
    if (message.kind !== 'syncInfo' || message.sender !== this.tools.self) return [message];
    return [this.lie(message.view, message)];
  }

  observe(message: Verified): void {
    this.observed.note(message);
  }

  act(): void {
    const { random } = this.tools;
    const { certificates, newest } = this.observed;
    if (certificates.length === 0) return;
    const justify = random.pick(certificates);
    const lie = this.lie((justify.view + 1) as View, { justify, timeouts: this.observed.endOf(newest) });
    this.tools.transmit(random.pick(othersOf(this.tools)), packetOf(lie));
  }

  private lie(view: View, { justify, timeouts }: ViewProof): Signed {
    const { random, signer } = this.tools;
    const syncInfo = (claimedView: number, proof: ViewProof): Signed =>
      signMessage(signer, { kind: 'syncInfo', view: claimedView as View, sequence: 0 as Sequence, ...proof });
    switch (random.below(4)) {
      case 0:
        return syncInfo(view + random.between(1, 1000), { justify, timeouts });
      case 1:
        return syncInfo(view, { justify: justify === undefined ? undefined : lighter(justify), timeouts });
      case 2:
        return syncInfo(view, { justify, timeouts: timeouts === undefined ? undefined : fewer(timeouts) });
      default:
        // A truthful message, but possibly an outdated one.
        return syncInfo((justify?.view ?? 0) + 1, { justify, timeouts: undefined });
    }
  }
}

const lighter = (certificate: QuorumCertificate): QuorumCertificate => ({
  ...certificate,
  signatures: withoutFirst(certificate.signatures),
});

const fewer = ({ view, timeouts }: TimeoutCertificate): TimeoutCertificate => ({ view, timeouts: timeouts.slice(1) });

/** Creates a TIMEOUT signed by this member with any given certificate. */
function signTimeout(
  { committee, hash, signer }: AdversaryTools,
  view: View,
  { justify, timeouts }: ViewProof,
): Signed {
  const { view: of, digest } = justifiedBy(hash, committee, justify);
  const highest = { view: of, digest };
  const sequence = 0 as Sequence;
  return signMessage(signer, {
    kind: 'timeout',
    view,
    sequence,
    digest: timeoutDigest(hash, highest),
    highest,
    justify,
    timeouts,
  });
}
