import type { CheckpointCertificate, NodeId, Sequence, StateShape } from '@concordat/protocol';

/** The time limits of a transfer grow by this factor with each turn of its supplier, up to the maximum. */
const PATIENCE = { growth: 4, max: 256 } as const;

/** A state that a quorum certified, and the supplier that offered it. */
export interface Offer {
  readonly node: NodeId;
  readonly certificate: CheckpointCertificate;
  readonly shape: StateShape;
}

/**
 * Chooses whose offer a member takes (Spec §10.3). A liar can offer a true state that no honest member still holds, so
 * suppliers take turns: being first, or offering the newest state, wins only among those with equally few turns.
 */
export class StateOffers {
  /** The last offer of each supplier for another state than the one that is being fetched. */
  private readonly others = new Map<NodeId, Offer>();
  /** How many offers of each supplier were taken since the member fell behind. */
  private readonly turns = new Map<NodeId, number>();
  /** When each supplier was last asked for an offer, counted in such requests. */
  private readonly askedAs = new Map<NodeId, number>();
  private requests = 0;

  /** The supplier to ask for an offer: the one that was asked longest ago. */
  nextToAsk(nodes: readonly NodeId[]): NodeId | undefined {
    const [node] = nodes.toSorted((a, b) => (this.askedAs.get(a) ?? 0) - (this.askedAs.get(b) ?? 0));
    if (node !== undefined) this.askedAs.set(node, ++this.requests);
    return node;
  }

  add(offer: Offer): void {
    this.others.set(offer.node, offer);
  }

  /** The supplier holds the state that is being fetched. */
  withdraw(node: NodeId): void {
    this.others.delete(node);
  }

  /** The offer above that sequence whose supplier has had the fewest turns; of those, the newest. */
  best(above: Sequence): Offer | undefined {
    return [...this.others.values()]
      .filter(({ certificate }) => certificate.sequence > above)
      .sort((a, b) => this.turnsOf(a) - this.turnsOf(b) || b.certificate.sequence - a.certificate.sequence)[0];
  }

  /** True when the current offer got its turn only because it arrived first. */
  isOutOfTurn(current: Offer, other: Offer): boolean {
    return this.turnsOf(current) > this.turnsOf(other) + 1;
  }

  /** Takes an offer. Returns the factor for its time limits, which grows with each turn so that a slow link gets enough time. */
  take(offer: Offer): number {
    const turns = this.turnsOf(offer);
    this.turns.set(offer.node, turns + 1);
    this.others.clear();
    return Math.min(PATIENCE.growth ** turns, PATIENCE.max);
  }

  /** The member has caught up. */
  reset(): void {
    this.others.clear();
    this.turns.clear();
  }

  private turnsOf({ node }: Offer): number {
    return this.turns.get(node) ?? 0;
  }
}
