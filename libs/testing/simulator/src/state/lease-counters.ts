import { sharedStateModule } from '@concordat/modules';
import { OBSERVER, hadFeature, type View } from '@concordat/protocol';
import { LeaseVoter, type Renewal, type StateOperation, type VoterInput } from '@concordat/shared-state';
import type { Cluster } from '../world/cluster';
import { nodeName } from '../world/epoch-history';
import type { SimulatedMember } from '../world/member';
import type { StateHandler } from './state-handler';

/** The interval at which a Byzantine member reports all leases as expired. */
const LIAR_REPEAT_MS = 150;

/** Returns true if Byzantine members try to prolong this unordered lease. They try to end all other leases early. */
export const isProlonged = (lease: number): boolean => lease % 2 === 1;

interface Process {
  readonly life: number;
  readonly voter: LeaseVoter;
  /** The time at which the process first saw f + 1 expiry votes, by lease, renewal count and epoch. */
  votedSinceMs: ReadonlyMap<string, number>;
}

/**
 * Simulates the members' lease timers. Each process uses the production LeaseVoter and submits its requests. Byzantine
 * members vote without waiting, or never.
 */
export class LeaseCounters {
  private readonly processes = new Map<number, Process>();
  private readonly liesAgainAt = new Map<number, number>();

  constructor(
    private readonly cluster: Cluster,
    private readonly handler: StateHandler,
  ) {}

  tick(member: SimulatedMember): void {
    const { cluster, handler } = this;
    const { runtime, index } = member;
    if (runtime === undefined || cluster.isPaused(index)) return;
    const { committee, replica, self } = runtime;
    const input = { view: replica.moduleView(sharedStateModule), committee, nowMs: handler.nowMs };
    const requests = handler.liars.includes(index) ? this.lie(index, input) : this.look(member, input);
    const key = cluster.keys[index]?.in(committee);
    if (self === OBSERVER || key === undefined) return;
    const signer = { kind: 'gateway', nodeId: nodeName(index), acceptedView: 0 as View } as const;
    for (const request of requests) cluster.submit(index, handler.sign(signer, request, key));
  }

  /** Returns the state of a member's current process. */
  processOf({ index, life }: SimulatedMember): Process {
    const known = this.processes.get(index);
    if (known?.life === life) return known;
    const voter = new LeaseVoter(nodeName(index), String(life).padStart(16, '0'));
    const process = { life, voter, votedSinceMs: new Map<string, number>() };
    this.processes.set(index, process);
    return process;
  }

  /** Also checks the bound on the time to expiry: a member's timer ends within one ttl after f + 1 votes. */
  private look(member: SimulatedMember, input: VoterInput): StateOperation[] {
    const { view, committee, nowMs } = input;
    const process = this.processOf(member);
    const requests = process.voter.look(input);
    const votedSinceMs = new Map<string, number>();
    for (const lease of view.leases.values()) {
      const voters = lease.expiredBy.flatMap((node) => committee.indexOf(node) ?? []);
      if (lease.epoch !== committee.epoch || !committee.hasHonest(voters)) continue;
      const period = `${lease.id} ${lease.renewals} ${lease.epoch}`;
      const sinceMs = process.votedSinceMs.get(period) ?? nowMs;
      votedSinceMs.set(period, sinceMs);
      // `leftMs` rounds up to whole milliseconds.
      if (process.voter.clock.leftMs(lease, sinceMs + lease.ttlMs + 1) > 0)
        this.cluster.blame('lease-outlives', member.index, `lease ${lease.id} was prolonged after f + 1 expiry votes`);
    }
    process.votedSinceMs = votedSinceMs;
    return requests;
  }

  /**
   * Returns the false expiry vote of a Byzantine member. The vote lists every lease twice, in an attempt to count as
   * the votes of two members.
   */
  private lie(index: number, { view, committee, nowMs }: VoterInput): StateOperation[] {
    const all = [...view.leases.values()]
      .filter(({ id, renewer }) => renewer === undefined || !isProlonged(id))
      .map(({ id, renewals }): Renewal => [id, renewals]);
    if (all.length === 0 || nowMs < (this.liesAgainAt.get(index) ?? 0)) return [];
    this.liesAgainAt.set(index, nowMs + LIAR_REPEAT_MS);
    return [
      {
        op: 'expire',
        leases: [...all, ...all],
        ...(hadFeature(committee.table, 'keepAlives') && { epoch: committee.epoch }),
      },
    ];
  }
}
