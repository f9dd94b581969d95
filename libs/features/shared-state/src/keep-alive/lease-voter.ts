import type { Committee } from '@concordat/protocol';
import { hasEnoughExpiryVotes } from '../expiry';
import { LeaseClock, REPEAT_MS, type Elapsed } from '../lease-clock';
import type { Lease } from '../leases';
import type { StateOperation } from '../requests';
import type { StateView } from '../state-view';
import type { VerifiedKeepAlive } from './keep-alive';

/** What a member knows at one moment. `nowMs` is from a monotonic clock. */
export interface VoterInput {
  readonly view: Pick<StateView, 'leases' | 'voteGeneration' | 'clients'>;
  readonly committee: Committee;
  readonly nowMs: number;
}

/** If two epochs have equal values, each renewal quorum of one shares an honest member with each quorum of the other. */
const quorumSystemOf = ({ table, f }: Committee): string =>
  [f, table.weightedVoting, ...table.members.map(({ publicKey }) => publicKey.toHex())].join();

/** Decides when one member votes to expire a lease, and which keep-alives it acknowledges (Spec §14.5, §14.12). */
export class LeaseVoter {
  readonly clock: LeaseClock;
  private committee: Committee | undefined;
  private beginAtMs = -Infinity;

  /** `runId` must differ in each run of the member's process. */
  constructor(
    private readonly nodeId: string,
    private readonly runId: string,
    restored: readonly Elapsed[] = [],
  ) {
    this.clock = new LeaseClock(nodeId, restored);
  }

  /** Updates the timers, and returns the requests that this member's gateway should submit now. */
  look({ view, committee, nowMs }: VoterInput): StateOperation[] {
    this.follow(committee);
    const { epoch } = committee;
    const generation = this.generationIn(view);
    const isVoter = this.isVoterIn(committee);
    const leases = this.clock.look(view.leases, epoch, nowMs, -Infinity, isVoter && generation !== undefined);
    const requests: StateOperation[] = [];
    if (leases.length > 0)
      requests.push({ op: 'expire', leases, ...(generation !== undefined && { epoch, generation }) });
    if (isVoter && generation === undefined && nowMs >= this.beginAtMs && hasUnordered(view.leases)) {
      this.beginAtMs = nowMs + REPEAT_MS;
      requests.push({ op: 'begin_votes', run_id: this.runId });
    }
    return requests;
  }

  /**
   * Restarts the timers that a keep-alive may restart. Returns true if the member may acknowledge it. Call this only
   * after the read barrier. `clockMs` is the swarm's time (Spec §6.3).
   */
  accept({ view, committee, nowMs }: VoterInput, { keepAlive, signer }: VerifiedKeepAlive, clockMs: number): boolean {
    this.follow(committee);
    const { leases, counter, expires_at: expiresAt } = keepAlive;
    if (expiresAt < clockMs || expiresAt > clockMs + committee.table.requestLifetimeMaxMs) return false;
    const extended = leases.filter((id) => {
      const lease = view.leases.get(id);
      if (lease?.renewer !== signer) return false;
      // Keep-alives are not executed, and any member can relay them, so each member checks the owner here.
      if (!view.clients.mayRenew(lease, clockMs)) return false;
      // A vote of an earlier run counts if it was ordered before this run's generation began.
      if (lease.epoch === committee.epoch && lease.expiredBy.includes(this.nodeId)) return false;
      // Otherwise, a Byzantine member could use withheld keep-alives to keep one honest member from voting.
      if (hasEnoughExpiryVotes(committee, lease)) return false;
      return this.clock.extend(lease, counter, nowMs);
    });
    return extended.length === leases.length && this.generationIn(view) !== undefined;
  }

  /** Returns this run's vote generation, or undefined if votes of an earlier run may still be counted. */
  private generationIn(view: VoterInput['view']): number | undefined {
    const stored = view.voteGeneration(this.nodeId);
    return stored?.runId === this.runId ? stored.generation : undefined;
  }

  private isVoterIn(committee: Committee): boolean {
    const self = committee.indexOf(this.nodeId);
    return self !== undefined && committee.isVoter(self);
  }

  /**
   * Restarts the timers in a new epoch, whose quorums may miss all honest members that acknowledged a keep-alive. An
   * epoch with the same members keeps the timers, so that frequent reputation updates do not prolong abandoned leases.
   */
  private follow(next: Committee): void {
    const previous = this.committee;
    this.committee = next;
    if (previous === undefined || previous.epoch === next.epoch) return;
    const hasSameQuorums = next.epoch === previous.epoch + 1 && quorumSystemOf(previous) === quorumSystemOf(next);
    // A member that was not a voter has received no keep-alives.
    if (!hasSameQuorums || !this.isVoterIn(previous)) this.clock.restartUnordered();
  }
}

function hasUnordered(leases: ReadonlyMap<number, Lease>): boolean {
  for (const { renewer } of leases.values()) if (renewer !== undefined) return true;
  return false;
}
