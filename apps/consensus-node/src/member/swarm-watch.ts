import { type PeerState, type ReplicaState } from '@concordat/consensus';
import { type Committee, type MemberIndex, type Millis } from '@concordat/protocol';
import { type LivenessOptions, type SwarmView, viewSwarm } from '@concordat/gateway';

/**
 * How long the computed status of the swarm is cached. The cache avoids recomputing the status for every API request.
 */
const FRESH_MS = 25;
/** How long a reachable quorum is assumed to stay reachable. A silent member is noticed only after a longer time. */
const QUORUM_FRESH_MS = 200;

/** The state of the peers at the end of the previous epoch. */
export interface Earlier {
  readonly committee: Committee;
  readonly peers: readonly PeerState[];
}

/** Computes and briefly caches the status of the swarm as this member sees it. */
export class SwarmWatch {
  private seen: { readonly at: Millis; readonly view: SwarmView } | undefined;
  private halted: SwarmView | undefined;
  private readonly earlier: readonly PeerState[];

  constructor(
    private readonly state: () => ReplicaState,
    /** The monotonic clock, on which the arrival of peers' messages is recorded. */
    private readonly now: () => Millis,
    private readonly options: LivenessOptions,
    earlier?: Earlier,
  ) {
    this.earlier = earlier === undefined ? [] : moved(earlier, options.committee);
  }

  /** The status of the swarm, at most FRESH_MS old. */
  get view(): SwarmView {
    if (this.halted !== undefined) return this.halted;
    const at = this.now();
    if (this.seen === undefined || at - this.seen.at >= FRESH_MS)
      this.seen = { at, view: viewSwarm(this.look(), at, this.options) };
    return this.seen.view;
  }

  /** Like `view.reachesQuorum`, but true may be up to QUORUM_FRESH_MS old, because every call checks it. */
  get reachesQuorum(): boolean {
    const { seen } = this;
    return (seen?.view.reachesQuorum === true && this.now() - seen.at < QUORUM_FRESH_MS) || this.view.reachesQuorum;
  }

  /** Like `view.health`, but `healthy` may be up to QUORUM_FRESH_MS old, because every HTTP response reports it. */
  get health(): SwarmView['health'] {
    const { seen } = this;
    return seen?.view.health === 'healthy' && this.now() - seen.at < QUORUM_FRESH_MS ? 'healthy' : this.view.health;
  }

  /** Freezes the status of a member that exchanges no more messages. */
  halt(): void {
    const alone = viewSwarm({ ...this.state(), peers: [], split: undefined }, this.now(), this.options);
    // A swarm's only member would still be a quorum.
    this.halted = { ...alone, health: 'halted', healthy: 0, reachesQuorum: false, consensusPossible: false };
    this.seen = undefined;
  }

  /** The peers for the SwarmWatch of the next epoch, including earlier ones: an epoch can end between two heartbeats. */
  get observed(): Earlier {
    return { committee: this.options.committee, peers: this.look().peers };
  }

  /**
   * Returns the replica's state, plus peers known from earlier epochs, so that a recently active peer does not
   * appear unreachable just because an epoch began.
   */
  private look(): ReplicaState {
    const state = this.state();
    if (this.earlier.length === 0) return state;
    const observed = new Set(state.peers.map(({ member }) => member));
    return { ...state, peers: [...state.peers, ...this.earlier.filter(({ member }) => !observed.has(member))] };
  }
}

/**
 * Returns the peers that are also members of the next epoch, with all member indexes translated to the next member
 * table.
 */
function moved({ committee, peers }: Earlier, next: Committee): PeerState[] {
  const translate = (old: MemberIndex): readonly MemberIndex[] => {
    const node = committee.member(old)?.nodeId;
    const member = node === undefined ? undefined : next.indexOf(node);
    return member === undefined ? [] : [member];
  };
  return peers.flatMap((peer) =>
    translate(peer.member).map((member) => ({ ...peer, member, unheard: peer.unheard.flatMap(translate) })),
  );
}
