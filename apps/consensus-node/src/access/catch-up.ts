import { type StatusPort } from '../member/member-port';
import { ownView } from '../member/unready';

/** Tracks whether a member may have missed revocations while it was stopped or far behind. */
export class CatchUp {
  /** The sequence that the swarm had reached when this member made contact, or was last far behind. */
  private target = Infinity;

  constructor(private readonly member: StatusPort) {}

  /** Losing the quorum later changes nothing: the member then has no data that is newer than a missed revocation. */
  isComplete(): boolean {
    const swarm = this.member.swarm();
    const own = ownView(swarm, this.member.nodeId);
    const executed = own?.executed ?? this.member.state().executed;
    if (this.target === Infinity ? swarm.reachesQuorum : own?.state === 'behind') this.target = executed + swarm.behind;
    return executed >= this.target;
  }
}
