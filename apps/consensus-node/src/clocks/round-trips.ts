import { type Committee, type MemberIndex, type NodeId } from '@concordat/protocol';

/** A member's round trip is the shortest of this many measurements, so that a pause does not count as distance. */
const SAMPLES = 3;
/** A round trip up to this length raises no default timeout. */
const NEAR_MS = 40;
/** Measurements agree if the longest is at most this multiple of the shortest. */
const SPREAD_MAX = 1.25;

/** The measured round trips to the other members, from which the timeouts follow (Spec §3.5, ADR 50). */
export class RoundTrips {
  private readonly samples = new Map<NodeId, readonly number[]>();
  private readonly shortest = new Map<NodeId, number>();
  /** The engine requests the result for every timer that it starts. */
  private cached: { readonly committee: Committee; readonly ms: number } | undefined;

  add(node: NodeId, ms: number): void {
    this.samples.set(node, [...(this.samples.get(node) ?? []), ms].slice(-SAMPLES));
    this.shortest.set(node, Math.min(ms, this.shortest.get(node) ?? Infinity));
    this.cached = undefined;
  }

  /**
   * Returns the shortest round trip to a member since this process started, or 0 without a measurement. A member that
   * becomes faulty cannot raise it.
   */
  shortestMs(node: NodeId | undefined): number {
    return (node === undefined ? undefined : this.shortest.get(node)) ?? 0;
  }

  keepOnly(nodes: readonly NodeId[]): void {
    for (const measured of [this.samples, this.shortest])
      for (const node of measured.keys()) if (!nodes.includes(node)) measured.delete(node);
  }

  /** Returns true if there are enough measurements. The first responses of a process that has just started are slow. */
  isMeasured(node: NodeId): boolean {
    return this.samples.get(node)?.length === SAMPLES;
  }

  /** Returns true if the last round trip to the member was long, and earlier measurements do not confirm it. */
  isUncertain(node: NodeId): boolean {
    const samples = this.samples.get(node) ?? [];
    if ((samples.at(-1) ?? 0) <= NEAR_MS) return false;
    return !this.isMeasured(node) || Math.max(...samples) > SPREAD_MAX * Math.min(...samples);
  }

  /**
   * Returns the time within which the nearest quorum responds. The honest members form a quorum, so the result never
   * exceeds the round trip to an honest member. This member, and any member with too few measurements, count as 0.
   */
  toQuorumMs(committee: Committee): number {
    if (this.cached?.committee !== committee) this.cached = { committee, ms: this.nearestQuorumMs(committee) };
    return this.cached.ms;
  }

  private nearestQuorumMs(committee: Committee): number {
    const times = committee.table.members.map(({ nodeId }) =>
      this.isMeasured(nodeId) ? Math.min(...(this.samples.get(nodeId) ?? [])) : 0,
    );
    const within = (ms: number): MemberIndex[] => committee.voters.filter((member) => (times[member] ?? 0) <= ms);
    return times.toSorted((a, b) => a - b).find((ms) => committee.isQuorum(within(ms))) ?? 0;
  }
}
