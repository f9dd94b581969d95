import {
  NULL_DIGEST,
  signMessage,
  type Digest,
  type MemberIndex,
  type NewView,
  type Sequence,
  type Signed,
  type Status,
  type Verified,
  type View,
  type ViewChange,
} from '@concordat/protocol';
import { othersOf, type Adversary, type AdversaryTools } from './adversary';
import { packetOf } from '../world/packet';

/**
 * Sends NEW-VIEWs that omit prepared batches, by dropping the last slot or replacing the digests with null. Its
 * VIEW-CHANGEs hide some of its prepared certificates and misreport its votes.
 */
export class NewViewLiar implements Adversary {
  private readonly deceived: ReadonlySet<MemberIndex>;
  private readonly forged = new Map<Digest, Signed>();

  constructor(private readonly tools: AdversaryTools) {
    const others = tools.random.shuffled(othersOf(tools));
    this.deceived = new Set(others.slice(0, tools.random.between(1, others.length)));
  }

  divert(message: Signed, to: MemberIndex): readonly Signed[] {
    if (message.sender !== this.tools.self) return [message];
    if (message.kind === 'viewChange') return [this.once(message, () => this.hide(message))];
    if (message.kind === 'newView' && this.deceived.has(to)) return [this.once(message, () => this.forge(message))];
    return [message];
  }

  private once(message: Signed, make: () => Signed): Signed {
    return this.forged.getOrInsertComputed(message.digest, make);
  }

  private hide({ view, sequence, stable, prepared, votes = [] }: Signed<ViewChange>): Signed {
    const { random, signer } = this.tools;
    const kept = prepared.slice(0, random.below(prepared.length + 1));
    const reportedVotes = votes.flatMap((vote) => {
      const digest = random.pick([vote.digest, NULL_DIGEST, random.pick(votes).digest]);
      return random.chance(0.25) ? [] : { ...vote, digest, view: random.pick([0, vote.view, view - 1]) as View };
    });
    return signMessage(signer, {
      kind: 'viewChange',
      view,
      sequence,
      stable,
      prepared: kept,
      ...(reportedVotes.length > 0 ? { votes: reportedVotes } : {}),
    });
  }

  private forge({ view, sequence, viewChanges, entries }: Signed<NewView>): Signed {
    const forget = this.tools.random.chance(0.5);
    const wrong = forget
      ? entries.slice(0, -1)
      : entries.map((entry) => ({ sequence: entry.sequence, digest: NULL_DIGEST }));
    return signMessage(this.tools.signer, { kind: 'newView', view, sequence, viewChanges, entries: wrong });
  }
}

/** Requests unnecessary view changes, to both nearby and distant views. */
export class ViewRusher implements Adversary {
  private highest = 0;

  constructor(private readonly tools: AdversaryTools) {}

  divert(message: Signed): readonly Signed[] {
    return [message];
  }

  observe(message: Verified): void {
    if (message.kind === 'status') this.highest = Math.max(this.highest, message.view);
  }

  act(): void {
    const { random, signer } = this.tools;
    if (!random.chance(0.3)) return;
    const view = this.highest + (random.chance(0.2) ? 1_000_000 : random.between(1, 4));
    const draft = {
      kind: 'viewChange',
      view: view as View,
      sequence: 0 as Sequence,
      stable: undefined,
      prepared: [],
    } as const;
    const packet = packetOf(signMessage(signer, draft));
    for (const to of othersOf(this.tools)) this.tools.transmit(to, packet);
  }
}

/** Reports a false sequence and view in its STATUS, and ignores fetch requests. */
export class FalseStatus implements Adversary {
  constructor(private readonly tools: AdversaryTools) {}

  divert(message: Signed): readonly Signed[] {
    if (message.kind === 'decided' || message.kind === 'batch') return [];
    return message.kind === 'status' ? [this.falsify(message)] : [message];
  }

  private falsify(status: Signed<Status>): Signed {
    const { random, signer } = this.tools;
    const ahead = random.chance(0.5) ? random.between(1, 200) : 0;
    const sequence = (status.sequence + ahead) as Sequence;
    return signMessage(signer, {
      ...status,
      kind: 'status',
      sequence,
      view: (status.view + random.below(3)) as View,
      promisedView: (status.promisedView + random.below(1000)) as View,
      slots: status.slots.filter((slot) => slot.sequence > sequence),
    });
  }
}
