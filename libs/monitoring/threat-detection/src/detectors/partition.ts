import type { Detector, Sign } from '../detector';
import type { SwarmModel } from '../swarm-model';
import type { DetectionSettings } from '../settings';

/**
 * A member counts as online if it sent a message within this time. Any other member is down or unreachable, so its
 * reports about its peers are outdated.
 */
const ONLINE_WITHIN_MS = 1_500;
/** The time that a new member has to start and catch up before it is reported as down. */
const JOINING_MS = 60_000;

/**
 * Detects network partitions from the peers that each member reports as unreachable in its STATUS (Spec §10.1). A
 * member that neither its peers nor the monitor can reach may simply be down, and is reported as "down or unreachable".
 */
export class Partition implements Detector {
  /** The start of the current condition. The time for which a member was merely down does not count for a split. */
  private apart: { readonly sinceMs: number; readonly isSplit: boolean } | undefined;
  private knownNames: readonly string[] | undefined;
  /** The time at which each member joined, until it is first online. */
  private readonly joining = new Map<string, number>();

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly settings: DetectionSettings,
  ) {}

  interrupt(): void {
    this.apart = undefined;
  }

  look(atMs: number): Sign[] {
    const { swarmModel, settings } = this;
    const online = swarmModel.recentSenders(atMs, ONLINE_WITHIN_MS * swarmModel.slowness);
    this.trackJoining(online, atMs);
    const gone = swarmModel.names.filter(
      (name) => !online.includes(name) && swarmModel.hasHonest(swarmModel.unreachableFrom(name)),
    );
    const groups = this.groupsOf(online);
    const decides = groups.some((group) => swarmModel.isQuorum(group));
    const missing = gone.filter((name) => !decides || !this.joining.has(name));
    if (groups.length + missing.length < 2) {
      this.apart = undefined;
      return [];
    }
    const isSplit = !decides || groups.some((group) => this.isShutOut(group, atMs));
    if (this.apart?.isSplit !== isSplit) this.apart = { sinceMs: atMs, isSplit };
    const measured = (atMs - this.apart.sinceMs) / (settings.apartMs * swarmModel.slowness);
    // If a quorum is connected and the other members are down, the threat does not get worse over time.
    const ratio = isSplit ? measured : Math.min(1, measured);
    const sides = [...groups.map((group) => group.join(', ')), ...gone.map((name) => `${name} (down or cut off)`)];
    const reason = `members cannot reach each other: ${sides.join(' | ')}${decides ? '' : '; no group has a quorum'}`;
    const sign = { kind: 'network-partition', about: 'swarm', ratio, members: [], seems: [], reason } as const;
    return [{ ...sign, stopsTheSwarm: !decides, mayBeBenign: !isSplit }];
  }

  /**
   * Returns true if a minority is sending, and more than f members do not receive it. A member that has just stopped
   * sends nothing. An overloaded member reports its peers as unreachable, but they still receive its messages.
   */
  private isShutOut(group: readonly string[], atMs: number): boolean {
    const { swarmModel } = this;
    if (swarmModel.isQuorum(group)) return false;
    const sending = swarmModel.recentSenders(atMs, swarmModel.settlingMs / 2);
    return group.some((name) => sending.includes(name) && swarmModel.hasHonest(swarmModel.unreachableFrom(name)));
  }

  private trackJoining(online: readonly string[], atMs: number): void {
    const { names } = this.swarmModel;
    for (const name of names) if (this.knownNames?.includes(name) === false) this.joining.set(name, atMs);
    this.knownNames = names;
    for (const [name, joinedMs] of this.joining)
      if (online.includes(name) || atMs - joinedMs > JOINING_MS) this.joining.delete(name);
  }

  /** Groups the members into connected components. */
  private groupsOf(names: readonly string[]): readonly (readonly string[])[] {
    const groups: string[][] = [];
    const left = new Set(names);
    for (const first of names) {
      if (!left.delete(first)) continue;
      const group = [first];
      // Breadth-first search: `group` grows during the iteration.
      for (const member of group)
        for (const other of [...left])
          if (this.areLinked(member, other)) {
            left.delete(other);
            group.push(other);
          }
      groups.push(group);
    }
    return groups;
  }

  private areLinked(a: string, b: string): boolean {
    return !this.swarmModel.unreachableFrom(a).includes(b) && !this.swarmModel.unreachableFrom(b).includes(a);
  }
}
